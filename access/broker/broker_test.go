package broker

import (
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/kafka/kafkatest"
)

func TestQueries(t *testing.T) {
	address := kafkatest.Start(t, func(_ kmsg.Request, response kmsg.Response) bool {
		switch response := response.(type) {
		case *kmsg.DescribeACLsResponse:
			response.Resources = []kmsg.DescribeACLsResponseResource{{
				ResourceType: kmsg.ACLResourceTypeTopic, ResourceName: "ord", ResourcePatternType: kmsg.ACLResourcePatternTypePrefixed,
				ACLs: []kmsg.DescribeACLsResponseResourceACL{{Principal: "User:alice", Host: "*", Operation: kmsg.ACLOperationRead, PermissionType: kmsg.ACLPermissionTypeDeny}},
			}}
		case *kmsg.MetadataResponse:
			response.AuthorizedOperations = int32(access.Alter | access.Describe)
		case *kmsg.DescribeConfigsResponse:
			response.Resources = []kmsg.DescribeConfigsResponseResource{{Configs: []kmsg.DescribeConfigsResponseResourceConfig{{Name: "super.users"}}}}
		}
		return true
	})
	want := access.Binding{Pattern: access.Pattern{Resource: access.Topic, Name: "ord", Prefixed: true}, Principal: "User:alice", Host: "*", Operation: access.Read, Deny: true}
	if got, err := ACLs(t.Context(), address); err != nil || !slices.Equal(got, []access.Binding{want}) {
		t.Errorf("ACLs: %v, %v", got, err)
	}
	if got, err := Own(t.Context(), address, ""); err != nil || got != access.Alter|access.Describe {
		t.Errorf("Own: %s, %v", got, err)
	}
	if got, err := Set(t.Context(), address, "super.users", "other"); err != nil || !slices.Equal(got, []string{"super.users"}) {
		t.Errorf("Set: %q, %v", got, err)
	}
}
