package kafkatest

import (
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// storedACL is a kmsg.CreateACLsRequestCreation that can be compared.
type storedACL struct {
	resource              kmsg.ACLResourceType
	pattern               kmsg.ACLResourcePatternType
	operation             kmsg.ACLOperation
	permission            kmsg.ACLPermissionType
	name, principal, host string
}

// StoreACLs returns a broker that stores ACLs and enforces none. It takes only exact filters for deleting.
func StoreACLs(clusterID string) Handler {
	var acls sync.Map
	return func(request kmsg.Request, response kmsg.Response) bool {
		switch response := response.(type) {
		case *kmsg.MetadataResponse:
			response.ClusterID = &clusterID
		case *kmsg.CreateACLsResponse:
			for _, c := range request.(*kmsg.CreateACLsRequest).Creations {
				acls.Store(storedACL{c.ResourceType, c.ResourcePatternType, c.Operation, c.PermissionType, c.ResourceName, c.Principal, c.Host}, true)
				response.Results = append(response.Results, kmsg.CreateACLsResponseResult{})
			}
		case *kmsg.DeleteACLsResponse:
			for _, f := range request.(*kmsg.DeleteACLsRequest).Filters {
				acls.Delete(storedACL{f.ResourceType, f.ResourcePatternType, f.Operation, f.PermissionType, *f.ResourceName, *f.Principal, *f.Host})
				response.Results = append(response.Results, kmsg.DeleteACLsResponseResult{})
			}
		case *kmsg.DescribeACLsResponse:
			for key := range acls.Range {
				a := key.(storedACL)
				response.Resources = append(response.Resources, kmsg.DescribeACLsResponseResource{
					ResourceType: a.resource, ResourcePatternType: a.pattern, ResourceName: a.name,
					ACLs: []kmsg.DescribeACLsResponseResourceACL{{Principal: a.principal, Host: a.host, Operation: a.operation, PermissionType: a.permission}},
				})
			}
		}
		return true
	}
}
