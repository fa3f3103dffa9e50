package kafkaroles

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/access"
)

func topics(namespace, object, name, verbs, subject string) []string {
	return []string{role(namespace, object, fmt.Sprintf("resources: [topics], resourceNames: [%q], verbs: [%s]", name, verbs)), binding(namespace, object, subject)}
}

func delegate(team, name, verbs string) []string {
	return topics("bus", team, name, verbs, "kind: Group, name: 'system:serviceaccounts:"+team+"'")
}

// outcomeIn returns the outcome of the only binding in a namespace.
func outcomeIn(t *testing.T, namespace string, manifests ...[]string) *Outcome {
	t.Helper()
	all := parse(t, slices.Concat(manifests...)...).Resolve(target).Outcomes
	return all[slices.IndexFunc(all, func(o *Outcome) bool { return o.Object.Namespace == namespace })]
}

func TestADelegationCanBeLimitedToSomeVerbs(t *testing.T) {
	for _, test := range []struct{ delegated, name, verbs, granted, problem string }{
		{"grant-read", "pay.a", "read, describe", "Read, Describe", ""},
		{"grant-read", "pay.a", "read, delete", "Read", "topic pay.a (Delete), because its delegation is limited to Read, Describe"},
		{"grant-read, grant-write", "pay.*", "'*'", "Read, Write, Describe", "Create, Delete, Alter"},
		{"grant-read", "pay.a#1", "'*'", "Read", "(Write)"},
		{"grant-alterconfigs", "pay.a", "describeconfigs", "DescribeConfigs", ""},
		{"grant-raed", "pay.a", "read", "", "not delegated"},
		{"grant-all", "pay.a", "read", "", "not delegated"},
		{"grant, grant-read", "pay.a", "'*'", "All", ""},
		{"grant, read", "pay.a", "delete", "Delete", ""},
	} {
		outcome := outcomeIn(t, "pay", delegate("pay", "pay.*", test.delegated), topics("pay", "r", test.name, test.verbs, till))
		var granted access.Operations
		for _, b := range outcome.ACLs {
			granted |= b.Operation
		}
		if granted.String() != test.granted || (len(outcome.Problems) == 0) != (test.problem == "") || !strings.Contains(fmt.Sprint(outcome.Problems), test.problem) {
			t.Errorf("%+v: got %q with %v", test, granted, outcome.Problems)
		}
	}
	if got := outcomeIn(t, "bus", delegate("pay", "pay.*", "grant-raed")).Problems; len(got) != 1 || got[0].Reason != Invalid {
		t.Errorf("a misspelled verb has the problems %v", got)
	}
}

func TestABindingForAnotherTeamsNameIsARequest(t *testing.T) {
	teams := slices.Concat(delegate("shop", "shop.*", "grant"), delegate("platform", "*", "grant"), delegate("audit", "shop.events.*", "grant-read"))
	request := topics("pay", "r", "shop.events.*", "read", till)
	const requester = till + ", namespace: pay"
	for name, test := range map[string]struct {
		answer   []string
		approved bool
	}{
		"no answer":           {nil, false},
		"the same":            {topics("shop", "a", "shop.events.*", "read", requester), true},
		"more":                {topics("shop", "a", "shop.*", "'*'", requester), true},
		"one of the topics":   {topics("shop", "a", "shop.events.a", "read", requester), false},
		"another verb":        {topics("shop", "a", "shop.events.*", "write", requester), false},
		"another account":     {topics("shop", "a", "shop.events.*", "read", till), false},
		"by an unrelated one": {topics("web", "a", "shop.events.*", "read", requester), false},
	} {
		got := outcomeIn(t, "pay", teams, request, test.answer)
		if len(got.ACLs) > 0 || len(got.Requests) != 1 || got.Requests[0].Owner != "shop" || got.Requests[0].Approved != test.approved ||
			slices.ContainsFunc(got.Problems, (*Problem).IsRequest) == test.approved {
			t.Errorf("%s: got %+v", name, got)
		}
	}
	for _, subject := range []string{till + ", namespace: web", "kind: Group, name: 'system:authenticated'", "kind: User, name: 'User:CN=a'"} {
		if got := outcomeIn(t, "pay", teams, topics("pay", "r", "shop.a", "read", subject)); len(got.Requests) > 0 || len(got.Problems) != 1 || got.Problems[0].IsRequest() {
			t.Errorf("%s: got %+v", subject, got)
		}
	}
}

func TestATeamGetsWhatItBothAsksForAndWasDelegated(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	rights := func(o *Outcome, topic string) access.Operations {
		return access.New(o.ACLs, access.Config{}).Rights(access.Requester{Principal: "User:pay/till"}, access.Topic, topic)
	}
	for range 300 {
		names, verbs := []string{"*", "a*", "ab*", "ab", "b"}, []string{"read", "write", "delete", "describe", "alterconfigs"}
		own, limit, name, verb := pick(names...), pick(verbs...), pick(names...), pick(append(verbs, "'*'")...)
		got := outcomeIn(t, "pay", delegate("pay", own, "grant-"+limit), delegate("shop", pick(names...), "grant"), topics("pay", "r", name, verb, till))
		ceiling, asked := outcomeIn(t, "bus", topics("bus", "r", own, limit, till+", namespace: pay")), outcomeIn(t, "bus", topics("bus", "r", name, verb, till+", namespace: pay"))
		for _, topic := range []string{"a", "ab", "abc", "b", "c"} {
			has := rights(got, topic)
			if has&^(rights(ceiling, topic)&rights(asked, topic)) != 0 || len(got.Problems) == 0 && has != rights(asked, topic) {
				t.Fatalf("%s on %s under grant-%s on %s gives %s on %s, with %v", verb, name, limit, own, has, topic, got.Problems)
			}
		}
	}
}

func TestAnApprovalSatisfiesExactlyTheRequest(t *testing.T) {
	for _, delegated := range []string{"grant", "grant-read, grant-write"} {
		for _, name := range []string{"shop.a", "shop.a*", "shop.a#2"} {
			before := slices.Concat(delegate("shop", "shop.*", delegated), topics("pay", "r", name, "'*'", till))
			grant := Grant{Namespace: "shop", Subject: access.RoleSubject{Kind: "ServiceAccount", Namespace: "pay", Name: "till"}}
			var requested []access.Binding
			for _, one := range outcomeIn(t, "pay", before).Requests {
				requested, grant.Needs = append(requested, one.ACL), append(grant.Needs, access.Requirement{Operation: one.ACL.Operation, Pattern: one.ACL.Pattern})
			}
			manifest, err := grant.Manifest()
			if err != nil {
				t.Fatalf("%s under %s: %v", name, delegated, err)
			}
			approval := strings.Split(manifest, "---\n")
			if got := outcomeIn(t, "shop", before, approval).ACLs; !slices.Equal(got, requested) || slices.ContainsFunc(outcomeIn(t, "pay", before, approval).Problems, (*Problem).IsRequest) {
				t.Errorf("%s under %s: granted %v for %v", name, delegated, got, requested)
			}
		}
	}
}
