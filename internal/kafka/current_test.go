package kafka

import (
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/kafka/kafkatest"
)

func TestCurrentACLsComeFromABrokerThatReachesTheControllers(t *testing.T) {
	// Each broker lists one ACL, on a topic that is named after it.
	broker := func(name string, quorum *kerr.Error) string {
		return kafkatest.Start(t, func(_ kmsg.Request, response kmsg.Response) bool {
			switch response := response.(type) {
			case *kmsg.DescribeQuorumResponse:
				if quorum != nil {
					response.ErrorCode = quorum.Code
				}
			case *kmsg.DescribeACLsResponse:
				response.Resources = []kmsg.DescribeACLsResponseResource{{
					ResourceType: kmsg.ACLResourceTypeTopic, ResourceName: name, ResourcePatternType: kmsg.ACLResourcePatternTypeLiteral,
					ACLs: []kmsg.DescribeACLsResponseResourceACL{{Operation: kmsg.ACLOperationRead, PermissionType: kmsg.ACLPermissionTypeAllow}},
				}}
			}
			return true
		})
	}
	isolated, healthy, hosted := broker("isolated", kerr.RequestTimedOut), broker("healthy", nil), broker("hosted", kerr.ClusterAuthorizationFailed)
	for want, bootstrap := range map[string][]string{"healthy": {isolated, healthy}, "isolated": {isolated}, "hosted": {hosted, healthy}} {
		acls, err := connect(t, Options{Bootstrap: bootstrap}).CurrentACLs(t.Context())
		if len(acls) != 1 || acls[0].Name != want || errors.Is(err, ErrIsolated) != (want == "isolated") {
			t.Errorf("got %v and %v, want the ACLs of the %s broker", acls, err, want)
		}
	}
}

func TestOnlyPermanentErrorsAreRejections(t *testing.T) {
	acls := []access.Binding{topicACL("a", access.Read), topicACL("b", access.Read), topicACL("c", access.Read)}
	for code, want := range map[*kerr.Error]int{kerr.UnknownServerError: 2, kerr.NotController: 0, kerr.ClusterAuthorizationFailed: 0} {
		err := answering(t, func(r *kmsg.CreateACLsResponse) {
			r.Results = []kmsg.CreateACLsResponseResult{{ErrorCode: kerr.InvalidRequest.Code}, {}, {ErrorCode: code.Code}}
		}).CreateACLs(t.Context(), acls)
		if rejected, ok := errors.AsType[*RejectedError](err); err == nil || ok != (want > 0) || ok && (len(rejected.Reasons) != want || rejected.Reasons[acls[1]] != nil) {
			t.Errorf("%s: got %v", code.Message, err)
		}
	}
}
