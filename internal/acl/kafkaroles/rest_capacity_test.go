package kafkaroles

import (
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
)

func apicurioAPI(format int) *restapi.API {
	api := restAPI("subjects")
	api.BasePaths, api.Format = []string{"/apis/ccompat/v6", "/apis/ccompat/v7", "/apis/ccompat/v8"}, format
	return api
}

// producers returns lines for restRoles, with accounts that each write five topics whose names have a length.
func producers(count, length int) (lines []string) {
	for i := range count {
		words := []string{fmt.Sprintf("kafka team%03d/app write topics", i)}
		for topic := range 5 {
			words = append(words, fmt.Sprintf("team%03d.%0*d", i, length-len("team000."), topic))
		}
		lines = append(lines, strings.Join(words, " "))
	}
	return lines
}

func writes(p *restapi.Policy, account, subject string) bool {
	namespace, name, _ := strings.Cut(account, "/")
	return p.Allows(p.Principal(namespace, name), access.Requirement{Operation: access.Write, Pattern: access.Pattern{Resource: restapi.Subject, Name: subject}})
}

func refused(result *RESTResult) (names []string) {
	for binding, included := range result.Included {
		if !included {
			names = append(names, binding.Name)
		}
	}
	slices.Sort(names)
	return names
}

// docs/rest-apis.md states these figures.
func TestCapacityOfAPolicy(t *testing.T) {
	for length, accounts := range map[int]int{50: 400, 100: 280} {
		for _, api := range []*restapi.API{restAPI("subjects"), apicurioAPI(restapi.CurrentFormat)} {
			if result, _ := compiled(restRoles(producers(accounts, length)...), api); result.Fill >= 1 || result.Fill < 0.9 {
				t.Errorf("%d accounts with names of %d characters fill %.2f of a policy", accounts, length, result.Fill)
			}
		}
	}
}

// Istio's CRD rejects a policy with more than 512 rules, and with it every revocation.
func TestAPolicyNeverHasMoreRulesThanIstioAccepts(t *testing.T) {
	var shared, separate []string
	for i := range 600 {
		shared = append(shared, fmt.Sprintf("kafka shop/a%d read connectors shop.*", i))
		separate = append(separate, fmt.Sprintf("kafka shop/a%d read connectors shop.%[1]d", i))
	}
	api := restAPI("connectors")
	_, allInForce := compiled(restRoles(shared...), api)
	for stored, want := range map[*restapi.Policy]int{nil: 410, allInForce: 512} {
		if result, _ := compiledOver(stored, restRoles(separate...), api); len(result.Rules) != want {
			t.Errorf("the policy has %d rules, want %d", len(result.Rules), want)
		}
	}
}

// Accounts that stop sharing a rule take more room, although none of them gains anything.
func TestNarrowedRolesEvictNoOtherGrant(t *testing.T) {
	for _, from := range [][2]string{{"shop", "billing"}, {"kafka", "kafka"}} {
		roles := func(name func(i int) string) *Objects {
			lines := []string{"kafka system:serviceaccounts:shop grant subjects shop.*", "kafka system:serviceaccounts:billing grant subjects billing.*"}
			for i := range 220 {
				lines = append(lines, fmt.Sprintf("%s shop/a%d write subjects %s", from[0], i, name(i)))
			}
			for i := range 320 {
				lines = append(lines, fmt.Sprintf("%s billing/a%d write subjects billing.%[2]d", from[1], i))
			}
			return restRoles(lines...)
		}
		_, stored := compiled(roles(func(int) string { return "shop.*" }), restAPI("subjects"))
		_, policy := compiledOver(stored, roles(func(i int) string { return fmt.Sprint("shop.", i) }), restAPI("subjects"))
		for i := range 320 {
			if !writes(policy, fmt.Sprint("billing/a", i), fmt.Sprint("billing.", i)) {
				t.Fatalf("with Roles in %v, billing's account %d has lost its grant", from, i)
			}
		}
		if !writes(policy, "shop/a0", "shop.0") || writes(policy, "shop/a219", "shop.0") {
			t.Errorf("with Roles in %v, the narrowing has no effect", from)
		}
	}
}

func TestAFullPolicyKeepsTheGrantsInForce(t *testing.T) {
	for format, count := range map[int]int{0: 40, restapi.CurrentFormat: 230} {
		api, lines := apicurioAPI(format), producers(count, 200)
		full, stored := compiled(restRoles(lines...), api)
		fit := count - len(refused(full))
		topic := func(i int) string { return strings.Fields(lines[i])[4] }
		holds := func(p *restapi.Policy, i int) bool {
			return writes(p, fmt.Sprintf("team%03d/app", i), topic(i)+"-value")
		}
		if fit == count || fit < count/4 || !holds(stored, fit-1) || holds(stored, fit) || full.Fill != 1 {
			t.Fatalf("format %d: want the oldest of %d bindings, got all but %v", format, count, refused(full))
		}
		var topics, names strings.Builder
		for i := range 30 {
			fmt.Fprintf(&topics, " new.%0200d", i)
			fmt.Fprintf(&names, " %s%d", topic(0), i)
		}
		more, subjects := topics.String(), names.String()
		for name, change := range map[string]struct {
			edit  func(*Objects)
			first string
			// added is a subject that the first account asks for.
			added   string
			granted bool
		}{
			"nothing changes":             {first: lines[0]},
			"the newest are listed first": {first: lines[0], edit: func(o *Objects) { slices.Reverse(o.Bindings) }},
			"the oldest Role grows":       {first: lines[0] + more, added: fmt.Sprintf("new.%0200d-key", 0)},
			"a prefix replaces its names": {first: "kafka team000/app write topics team000.*", added: "team000.x-key", granted: true, edit: func(o *Objects) { slices.Reverse(o.Bindings) }},
			"it gets all verbs":           {first: "kafka team000/app * subjects " + topic(0) + "-value" + subjects + more},
			"the oldest binding grows": {first: lines[0], edit: func(o *Objects) {
				for i := range 200 {
					o.Bindings[0].Subjects = append(o.Bindings[0].Subjects, Subject{RoleSubject: access.RoleSubject{Kind: "ServiceAccount", Namespace: "team000", Name: fmt.Sprint("app", i)}})
				}
			}},
		} {
			t.Run(fmt.Sprint(name, " in format ", format), func(t *testing.T) {
				objects := restRoles(append([]string{change.first}, lines[1:]...)...)
				if change.edit != nil {
					change.edit(objects)
				}
				_, policy := compiledOver(stored, objects, api)
				for i := range fit {
					if !holds(policy, i) {
						t.Fatalf("account %d has lost its grant", i)
					}
				}
				if change.added != "" && writes(policy, "team000/app", change.added) != change.granted {
					t.Errorf("want granted=%t for the new subject", change.granted)
				}
				if _, again := compiledOver(policy, objects, api); !reflect.DeepEqual(again, policy) {
					t.Error("the next round changes the policy")
				}
			})
		}
		_, policy := compiledOver(stored, restRoles(lines[1:]...), api)
		if holds(policy, 0) || !holds(policy, fit) || holds(policy, fit+1) {
			t.Errorf("format %d: a revocation must make room for the oldest binding that waits", format)
		}
	}
}

func TestAFullPolicyTakesDenyACLs(t *testing.T) {
	api, lines := restAPI("subjects"), append([]string{"kafka shop/a write topics shop.*"}, producers(230, 200)...)
	objects := restRoles(lines...)
	before, stored := compiled(objects, api)
	var denies []access.Binding
	for i := range 20 {
		denies = append(denies, access.Binding{
			Pattern: access.Pattern{Resource: access.Topic, Name: fmt.Sprintf("shop.%0200d", i)}, Principal: access.Everybody, Host: access.Anywhere, Operation: access.Write, Deny: true,
		})
	}
	objects.Roles[0].Listed = access.WriteList(denies)
	after, policy := compiledOver(stored, objects, api)
	if writes(policy, "shop/a", denies[0].Name+"-value") || !writes(policy, "shop/a", "shop.x-value") || !slices.Equal(refused(before), refused(after)) || after.Fill <= 1 {
		t.Errorf("the policy is %.2f full, and refuses %v", after.Fill, refused(after))
	}
}

func TestOneLargeBindingBlocksNoOther(t *testing.T) {
	var names []string
	for i := range 4000 {
		names = append(names, fmt.Sprintf("shop.%0100d", i))
	}
	delegations := []string{"kafka system:serviceaccounts:shop grant connectors shop.*", "kafka system:serviceaccounts:billing grant connectors billing.*"}
	large, billing, api := "shop shop/b write connectors "+strings.Join(names, " "), "billing billing/a write connectors billing.*", restAPI("connectors")
	// In the second case all its names are in force, and still exceed what a policy can store.
	_, withPrefix := compiled(restRoles(append(delegations, "shop shop/b write connectors shop.*", billing)...), api)
	for _, stored := range []*restapi.Policy{nil, withPrefix} {
		result, _ := compiledOver(stored, restRoles(append(delegations, "shop shop/a write connectors shop.x", large, billing)...), api)
		if got := refused(result); !slices.Equal(got, []string{"r3"}) {
			t.Errorf("the refused bindings are %v", got)
		}
	}
}

func TestAnUpgradeLeavesAPolicyOf03AsItIs(t *testing.T) {
	text, err := os.ReadFile("testdata/rest-policy-0.3.yaml")
	if err == nil {
		text, err = yaml.YAMLToJSON(text)
	}
	if err != nil {
		t.Fatal(err)
	}
	stored, err := restapi.ReadPolicy(text)
	if err != nil {
		t.Fatal(err)
	}
	objects := restRoles("kafka shop/a write topics orders shop-*", "kafka shop/b read subjects common/*", "kafka ops/admin * subjects", "kafka ops/admin * adminpaths")
	if _, policy := compiledOver(stored, objects, &stored.API); !reflect.DeepEqual(policy.Rules, stored.Rules) {
		t.Errorf("the rules are now %v", policy.Rules)
	}
}
