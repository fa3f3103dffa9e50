package kafkaroles

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
)

func restAPI(resources string) *restapi.API {
	return &restapi.API{Resources: resources, Ports: []int{8080}, TrustDomain: "example.org", Unrestricted: []string{"kafka/server"}, Format: restapi.CurrentFormat}
}

// restRoles reads lines of the form NAMESPACE SUBJECT VERBS RESOURCE NAMES.
func restRoles(lines ...string) *Objects {
	objects := &Objects{}
	for i, line := range lines {
		words := strings.Fields(line)
		name, subject := fmt.Sprint("r", i), access.RoleSubject{Kind: "Group", Name: words[1]}
		if strings.HasPrefix(words[1], "User:") {
			subject.Kind = "User"
		} else if namespace, account, ok := strings.Cut(words[1], "/"); ok {
			subject = access.RoleSubject{Kind: "ServiceAccount", Namespace: namespace, Name: account}
		}
		objects.Roles = append(objects.Roles, &Role{Object: Object{Kind: "Role", Namespace: words[0], Name: name}, Rules: []Rule{
			{RoleRule: access.RoleRule{Verbs: strings.Split(words[2], ","), Resources: strings.Split(words[3], ","), Names: words[4:]}},
		}})
		objects.Bindings = append(objects.Bindings, &Binding{
			Object: Object{Kind: "RoleBinding", Namespace: words[0], Name: name}, RoleKind: "Role", Role: name, Subjects: []Subject{{RoleSubject: subject}},
		})
	}
	return objects
}

func compiled(objects *Objects, api *restapi.API) (*RESTResult, *restapi.Policy) {
	return compiledOver(nil, objects, api)
}

func compiledOver(stored *restapi.Policy, objects *Objects, api *restapi.API) (*RESTResult, *restapi.Policy) {
	result := objects.ResolveREST(Target{Namespace: "kafka"}, api, Stored{Policy: stored})
	return result, &restapi.Policy{API: *api, Rules: result.Rules}
}

func TestPolicyAllowsOnlyTheRequestsOfARole(t *testing.T) {
	const delegation = "kafka system:serviceaccounts:shop grant topics,subjects,connectors shop.*"
	for name, c := range map[string]struct {
		resources       string
		roles           []string
		allowed, denied string
	}{
		"no Role": {"subjects", nil, "", "GET /, GET /schemas/ids/1"},
		"a producer": {
			"subjects", []string{"kafka shop/a write topics orders"},
			"POST /subjects/orders-value/versions, POST /subjects/orders-key, GET /subjects/orders-key/versions/latest, GET /schemas/ids/7",
			"POST /subjects/orders/versions, POST /subjects/orders-value2/versions, DELETE /subjects/orders-value, PUT /config/orders-value, GET /subjects",
		},
		"a consumer of a prefix": {"subjects", []string{"kafka shop/a read topics shop.*"}, "POST /subjects/shop.x-value", "POST /subjects/shop.x-value/versions"},
		"a prefix that ends in a dash": {
			"subjects", []string{"kafka shop/a * topics shop-*"}, "POST /subjects/shop-x-value/versions",
			"POST /subjects/shop-value/versions, GET /subjects/shop-key/versions, POST /subjects/shop-Money/versions, DELETE /subjects/shop-x-value",
		},
		"one partition": {"subjects", []string{"kafka shop/a write topics orders#3"}, "POST /subjects/orders-value", "POST /subjects/orders-value/versions"},
		"an owner of subjects": {
			"subjects", []string{delegation, "shop shop/a * subjects shop.* billing.*"}, "DELETE /subjects/shop.Money, GET /config/shop.x",
			"PUT /config/shop.x, DELETE /subjects/billing.x, DELETE /subjects/shop.x/../billing.x, DELETE /subjects/shop.x%2Fy, PUT /mode/shop.x, HEAD /, GET /subjects//versions",
		},
		"an administrator": {
			"subjects", []string{"kafka shop/a * subjects"}, "PUT /config/x, GET /subjects, DELETE /subjects/x",
			"GET /contexts/c/subjects, DELETE /subjects/:.c:x, DELETE /subjects/%3A.c%3Ax, PUT /mode",
		},
		"Protobuf imports": {"subjects", []string{"kafka shop/a read subjects common/*"}, "GET /subjects/common%2Fmoney.proto/versions/1", "GET /subjects/common/versions"},
		"a team's connectors": {
			"connectors", []string{delegation, "shop shop/a write connectors shop.*"}, "PUT /connectors/shop.x/config, GET /connectors/shop.x, PUT /connectors/shop.x/pause",
			"POST /connectors, GET /connectors, GET /connectors/billing.x/status, DELETE /connectors/shop.x, POST /connectors/shop.x/tasks, PUT /admin/loggers/root",
		},
		"on call": {
			"connectors", []string{"kafka shop/a alter connectors"}, "POST /connectors/x/restart, GET /connectors/x/status",
			"GET /connectors/x/config, PUT /connectors/x/config, PUT /connector-plugins/x/config/validate",
		},
		"a limited delegation": {
			"connectors", []string{"kafka system:serviceaccounts:shop grant-read connectors shop.*", "shop shop/a * connectors shop.*"},
			"GET /connectors/shop.x", "PUT /connectors/shop.x/config",
		},
		"a final slash": {
			"connectors", []string{"kafka shop/a write connectors"}, "POST /connectors/, GET /connectors/, PUT /connectors/x/config/",
			"DELETE /connectors/x/, GET /connectors//, GET //connectors, GET /admin/loggers/",
		},
		"all verbs on all names": {"connectors", []string{"kafka shop/a * connectors,subjects,*"}, "DELETE /connectors/x", "GET /admin/loggers, GET /metrics, POST /connectors/x/tasks"},
		"a scraper":              {"connectors", []string{"kafka shop/a read adminpaths /metrics"}, "GET /metrics, HEAD /metrics/", "PUT /metrics, GET /metrics/x, GET /, GET /connectors/x/status"},
		"all administrative paths": {
			"connectors", []string{"kafka shop/a * adminpaths"}, "PUT /admin/loggers/root, GET /metrics",
			"GET /connectors, GET /connectors/x/config/, GET //connectors/x/config, GET /admin/../connectors, GET /connectors%2Fx",
		},
		"the config of a team's subjects":    {"subjects", []string{"kafka shop/a write adminpaths /config/shop.*"}, "PUT /config/shop.x", "PUT /config/billing.x, PUT /config"},
		"paths are not delegated with names": {"subjects", []string{delegation, "shop shop/a * adminpaths"}, "", "GET /mode"},
		"all of Kafka":                       {"connectors", []string{"kafka shop/a * *"}, "", "GET /connectors/x"},
		"another team names it by a wildcard or an alias": {
			"subjects", []string{delegation, "kafka shop/a read topics x", "shop shop/* read topics shop.x", "shop User:spiffe://cluster.local/ns/shop/sa/a read topics shop.x"},
			"POST /subjects/x-key", "POST /subjects/shop.x-key",
		},
	} {
		t.Run(name, func(t *testing.T) {
			api := restAPI(c.resources)
			_, policy := compiled(restRoles(c.roles...), api)
			for want, requests := range map[bool]string{true: c.allowed, false: c.denied} {
				for request := range strings.SplitSeq(requests, ", ") {
					method, path, ok := strings.Cut(request, " ")
					if ok && policy.Admits(api.Principal("shop", "a"), method, path) != want {
						t.Errorf("%s: allowed is not %t", request, want)
					}
					if !policy.Admits(api.Principal("kafka", "server"), method, path) || policy.Admits(api.Principal("other", "a"), method, path) || policy.Admits("", method, path) {
						t.Errorf("%s: it must be allowed to the server, and denied without a Role", request)
					}
				}
			}
			if slices.ContainsFunc(policy.Principals(), func(p string) bool { _, _, ok := api.Account(p); return !ok }) {
				t.Errorf("the policy names %q", policy.Principals())
			}
		})
	}
}

func TestSubjectsAndConnectorsNeverBecomeACLs(t *testing.T) {
	result := restRoles("kafka shop/a read topics,subjects,connectors x", "kafka User:CN=a read subjects x", "kafka shop/a read subjects {*}").
		Resolve(Target{Namespace: "kafka", Account: restAPI("subjects").Principal})
	if acls := result.ACLs(); len(acls) != 1 || acls[0].Resource != access.Topic || len(result.REST()) != 2 {
		t.Errorf("ACLs %v and permissions %v", acls, result.REST())
	}
	for _, outcome := range result.Outcomes[1:] {
		if len(outcome.Problems) != 1 {
			t.Errorf("%s has the problems %v, want one", outcome.Object, outcome.Problems)
		}
	}
}

func TestRoleNamespacesKeepOtherTeamsOffAServer(t *testing.T) {
	api := restAPI("connectors")
	api.RoleNamespaces = []string{"billing"}
	result, _ := compiled(restRoles("kafka system:serviceaccounts:shop grant connectors shop.*", "shop shop/a * connectors shop.*", "kafka ops/a read connectors"), api)
	if got := result.Principals(); !slices.Equal(got, []string{api.Principal("ops", "a")}) {
		t.Errorf("the principals are %q", got)
	}
}

func TestCompiledRulesAgreeWithRandomGrants(t *testing.T) {
	random := rand.New(rand.NewPCG(59, 1))
	pick := func(words ...string) string { return words[random.IntN(len(words))] }
	name := func() string { return pick("a", "ab", "a-", "a-v", "a-value", "a-b", "a-b-key", "b", "b/c") }
	allowed := 0
	for range 600 {
		api := restAPI(pick("subjects", "connectors"))
		api.BasePaths, api.Format = strings.Fields(pick("", "/v6 /v7")), random.IntN(2)*restapi.CurrentFormat
		var lines []string
		for range 5 {
			lines = append(lines, fmt.Sprintln("kafka", pick("n/a", "n/a", "n/b", "system:authenticated"), pick("read", "write", "delete", "alter", "*"),
				pick("topics", api.Resources), pick(name(), name(), name()+"*", name()+"*", "")))
		}
		objects := restRoles(lines...)
		deny := access.Binding{
			Pattern:   access.Pattern{Resource: access.Topic, Name: name(), Prefixed: random.IntN(2) == 0},
			Principal: access.Everybody, Host: access.Anywhere, Operation: access.Write, Deny: true,
		}
		objects.Roles[0].Listed = access.WriteList([]access.Binding{deny})
		result, policy := compiled(objects, api)
		kafka := access.New(objects.Resolve(Target{Namespace: "kafka", Account: api.Principal}).ACLs(), access.Config{})
		for range 20 {
			principal, topic := api.Principal("n", pick("a", "b", "c")), name()
			need := access.Requirement{Pattern: access.Pattern{Resource: api.Resource(), Name: topic + pick("", "-key", "-value")}}
			for need.Operation = range api.Resource().Operations().Each() {
				by := result.Allowing(principal, need)
				if policy.Allows(principal, need) != (by != nil) || policy.Allows("", need) {
					t.Fatalf("%s, %s: the rules disagree with %v, for %q and %s", principal, need, by, lines, deny)
				}
				if by != nil {
					allowed++
				}
				if need.Operation == access.Write && need.Resource == restapi.Subject && need.Name != topic && topic != "b/c" && (by == nil || !restapi.Is(*by)) &&
					kafka.Decide(access.Requester{Principal: principal}, access.Write, access.Topic, topic).Allowed != (by != nil) {
					t.Fatalf("%s, %s: %v disagrees with the topic's ACLs, for %q and %s", principal, need, by, lines, deny)
				}
			}
		}
	}
	if allowed < 1000 {
		t.Errorf("only %d requests were allowed", allowed)
	}
}
