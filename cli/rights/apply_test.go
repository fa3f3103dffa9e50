package rights_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/internal/kafka/kafkatest"
)

// store is a broker that keeps ACLs, and rejects those on names that end in a slash. test/servers has
// the same cases against real brokers.
type store struct {
	sync.Mutex
	acls []kmsg.CreateACLsRequestCreation
	// listener is its inter.broker.listener.name.
	listener string
	isolated bool
}

func (s *store) handle(request kmsg.Request, response kmsg.Response) bool {
	s.Lock()
	defer s.Unlock()
	switch response := response.(type) {
	case *kmsg.MetadataResponse:
		response.Brokers = []kmsg.MetadataResponseBroker{{Host: "127.0.0.1"}}
	case *kmsg.DescribeQuorumResponse:
		if s.isolated {
			response.ErrorCode = kerr.RequestTimedOut.Code
		}
	case *kmsg.DescribeConfigsResponse:
		response.Resources = []kmsg.DescribeConfigsResponseResource{{ResourceName: "0", Configs: []kmsg.DescribeConfigsResponseResourceConfig{{Name: "inter.broker.listener.name", Value: new(s.listener)}}}}
	case *kmsg.DescribeACLsResponse:
		for _, b := range s.acls {
			response.Resources = append(response.Resources, kmsg.DescribeACLsResponseResource{
				ResourceType: b.ResourceType, ResourceName: b.ResourceName, ResourcePatternType: b.ResourcePatternType,
				ACLs: []kmsg.DescribeACLsResponseResourceACL{{Principal: b.Principal, Host: b.Host, Operation: b.Operation, PermissionType: b.PermissionType}},
			})
		}
	case *kmsg.CreateACLsResponse:
		for _, b := range request.(*kmsg.CreateACLsRequest).Creations {
			var result kmsg.CreateACLsResponseResult
			if strings.HasSuffix(b.ResourceName, "/") {
				result.ErrorCode = kerr.InvalidRequest.Code
			} else {
				s.acls = append(s.acls, b)
			}
			response.Results = append(response.Results, result)
		}
	case *kmsg.DeleteACLsResponse:
		for _, filter := range request.(*kmsg.DeleteACLsRequest).Filters {
			s.acls = slices.DeleteFunc(s.acls, func(b kmsg.CreateACLsRequestCreation) bool {
				return b.ResourceType == filter.ResourceType && b.ResourceName == *filter.ResourceName && b.Principal == *filter.Principal && b.Operation == filter.Operation
			})
			response.Results = append(response.Results, kmsg.DeleteACLsResponseResult{})
		}
	}
	return true
}

// held lists the ACLs without receipts.
func (s *store) held() string {
	s.Lock()
	defer s.Unlock()
	var all []string
	for _, b := range s.acls {
		if strings.HasPrefix(b.Principal, "User:") {
			all = append(all, fmt.Sprint(b.Operation, " ", b.ResourceType, " ", b.ResourceName))
		}
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}

func roleWith(rules ...string) string {
	return `apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: r, namespace: mq}
rules: [{apiGroups: [kafka.sluice.dev], ` + strings.Join(rules, "}, {apiGroups: [kafka.sluice.dev], ") + `}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: r, namespace: mq}
roleRef: {kind: Role, name: r}
subjects: [{kind: ServiceAccount, name: app}]
`
}

func runWith(t *testing.T, input, arguments string, code int, want string) {
	t.Helper()
	var out bytes.Buffer
	if got := cli.Run(t.Context(), strings.Fields(arguments), strings.NewReader(input), &out, &out); got != code || !strings.Contains(out.String(), want) {
		t.Errorf("%s: got exit code %d, want %d and %q:\n%s", arguments, got, code, want, out.String())
	}
}

func strimziFile(t *testing.T, entityOperator string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "kafka.yaml")
	text := "{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: main, namespace: mq}, spec: {kafka: {authorization: {type: simple}}, entityOperator: {" + entityOperator + "}}}"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

const (
	userOperator = "userOperator: {}, template: {userOperatorContainer: {env: [{name: STRIMZI_IGNORED_USERS_PATTERN, value: 'spiffe://.*'}]}}"
	readOld      = "resources: [topics], resourceNames: [old], verbs: [read]"
	tokens       = "resources: [topics, delegationtokens], verbs: [describe]"
)

func TestApplyGoesAheadWithTheOtherACLs(t *testing.T) {
	const withTokens = "DESCRIBE DELEGATION_TOKEN *, DESCRIBE TOPIC *"
	for name, test := range map[string]struct {
		before, rule, listener, flags string
		code                          int
		output, held                  string
	}{
		"rejected by Kafka":        {readOld, "resources: [groups], resourceNames: [a, 'b/*'], verbs: [read]", "", "", 2, "may Read groups b/*: rejected by Kafka", "READ GROUP a"},
		"verb of another resource": {readOld, "resources: [groups], resourceNames: [a], verbs: [read, write]", "", "", 0, "the verb write does not apply to groups", "READ GROUP a"},
		"misspelled verb":          {readOld, "resources: [topics], resourceNames: [old], verbs: [reed]", "", "", 2, "unknown Kafka operation", "READ TOPIC old"},
		"plain brokers":            {readOld, tokens, "INTERNAL", "", 0, "2 ACLs added", withTokens},
		"Strimzi's brokers":        {tokens, tokens, "REPLICATION-9091", "", 0, "1 removed, 1 withheld", "DESCRIBE TOPIC *"},
		"User Operator":            {readOld, tokens, "", "--context-file " + strimziFile(t, userOperator), 0, "withheld 1 ACL", "DESCRIBE TOPIC *"},
		"no User Operator":         {readOld, tokens, "REPLICATION-9091", "--context-file " + strimziFile(t, "topicOperator: {}"), 0, "2 ACLs added", withTokens},
	} {
		t.Run(name, func(t *testing.T) {
			broker := &store{}
			apply := "acl apply - --cluster mq/main --owner ci --prune --bootstrap " + kafkatest.Start(t, broker.handle) + " "
			runWith(t, roleWith(test.before), apply, 0, "added")
			broker.Lock()
			broker.listener = test.listener
			broker.Unlock()
			if runWith(t, roleWith(test.rule), apply+test.flags, test.code, test.output); broker.held() != test.held {
				t.Errorf("the broker holds %s", broker.held())
			}
		})
	}
}

func TestQueriesAgreeWithWhatIsApplied(t *testing.T) {
	const as = " --principal User:spiffe://cluster.local/ns/mq/sa/app --cluster mq/main --acls - "
	mistaken := roleWith("resources: [topics], resourceNames: [a], verbs: [write, clusteraction]")
	runWith(t, mistaken, "can-i write topic a"+as, 0, "the verb clusteraction does not apply to topics")
	runWith(t, mistaken, "check -", 1, "the verb clusteraction does not apply to topics")
	runWith(t, roleWith(tokens), "can-i describe delegation-token a"+as, 0, "yes")
	runWith(t, roleWith(tokens), "can-i describe delegation-token a"+as+"--acls "+strimziFile(t, userOperator), 1, "Sluice withholds")
}

func TestAnIsolatedBrokerIsReported(t *testing.T) {
	address := kafkatest.Start(t, (&store{isolated: true}).handle)
	runWith(t, "", "acl convert --bootstrap "+address, 0, "warning: "+address+" cannot reach the KRaft controllers")
	runWith(t, "", "acl apply - --allow-empty --bootstrap "+address, 2, "error: "+address+" cannot reach the KRaft controllers")
}

func TestApplyTakesKubectlsDryRunAndTimeout(t *testing.T) {
	broker := &store{}
	apply := "acl apply - --cluster mq/main --bootstrap " + kafkatest.Start(t, broker.handle) + " "
	for _, flag := range []string{"--dry-run", "--dry-run=true", "--dry-run=client", "--dry-run=server"} {
		runWith(t, roleWith(readOld), apply+flag, 0, "1 ACL added, 0 removed (dry run)")
	}
	runWith(t, roleWith(readOld), apply+"--dry-run=sever", 2, "expected client, server or none")
	runWith(t, roleWith(readOld), apply+"--timeout 1ns", 2, "--timeout 1ns has passed")
	if broker.held() != "" {
		t.Errorf("the broker holds %s", broker.held())
	}
	if runWith(t, roleWith(readOld), apply+"--dry-run=none --timeout 5m", 0, "1 ACL added"); broker.held() != "READ TOPIC old" {
		t.Errorf("the broker holds %s", broker.held())
	}
}
