package access

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// A test in test/servers compares these results with real requests.
func TestChecksFollowTheBroker(t *testing.T) {
	const a = "User:a"
	one := func(operation Operations) Request { return Request{Needs: needed(operation, literals(Topic, "t")...)} }
	client := func(operation Operations) Request {
		return Request{Needs: one(operation).Needs, Client: true, Idempotent: operation == Write}
	}
	admin, blind := allow(a, All, Cluster, ClusterName), allow(a, Describe, Topic, Anything).denied()
	for _, test := range []struct {
		name    string
		acls    []Binding
		open    bool
		request Request
		want    string
	}{
		{"the cluster overrides a Deny on the topic", []Binding{admin, allow(a, All, Topic, "t").denied()}, false, one(Delete), "Delete topic t true"},
		{"a Deny on the cluster leaves the topic", []Binding{admin.denied(), allow(a, Create, Topic, "t")}, false, one(Create), "Create topic t true"},
		{"a cluster without ACLs is open", []Binding{allow("User:b", Read, Topic, "t")}, true, one(Create), "Create topic t true"},
		{"the cluster does not cover records", []Binding{admin}, false, client(Delete), "Delete topic t false"},
		{"the cluster does not cover partitions", []Binding{admin}, false, one(Alter), "Alter topic t false"},
		{"deleting by name takes Describe", []Binding{allow(a, Delete, Topic, "t"), blind}, false, one(Delete), "Delete topic t true, Describe topic t false"},
		{"but not through the cluster", []Binding{admin, allow(a, Delete, Topic, "t"), blind}, false, one(Delete), "Delete topic t true"},
		{"a producer takes Describe", []Binding{allow(a, Write, Topic, "t"), blind}, false, client(Write), "Write topic t true, Describe topic t false"},
		{"a Produce request does not", []Binding{allow(a, Write, Topic, "t"), blind}, false, one(Write), "Write topic t true"},
		{"Write on a topic gives a producer ID", []Binding{allow(a, Write, Topic, "t")}, false, Request{Needs: []Requirement{idempotentWrite}}, "IdempotentWrite the cluster true"},
		{
			"an open topic does not always", []Binding{allow("User:b", Read, Topic, "h").prefixed(), allow("User:b", Alter, Cluster, ClusterName)}, true, client(Write),
			"Write topic t true, IdempotentWrite the cluster false",
		},
	} {
		var got []string
		for _, check := range New(test.acls, Config{AllowIfNone: test.open}).Checks(Requester{Principal: a}, test.request) {
			got = append(got, fmt.Sprint(check.Requirement, " ", check.Allowed))
		}
		if strings.Join(got, ", ") != test.want {
			t.Errorf("%s: got %q, want %s", test.name, got, test.want)
		}
	}
}

func TestFixMakesRandomRequestsSucceed(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 8))
	for range 3000 {
		x, who := New(random(r), Config{AllowIfNone: r.IntN(2) == 0}), Requester{"User:a", "10.0.0.1"}
		request := Request{Needs: needed(Read|Create|Delete, Pattern{Topic, randomName(r), true}, Pattern{Topic, randomName(r), false}), Client: r.IntN(2) == 0}
		add, remove := x.Fix(who, request)
		kept := slices.DeleteFunc(slices.Clone(x.Bindings()), func(b Binding) bool { return slices.Contains(remove, b) })
		if !Allowed(New(append(kept, add...), x.config).Checks(who, request)) || slices.ContainsFunc(remove, Binding.IsReceipt) {
			t.Fatalf("adding %v and removing %v does not allow %v:\n%s", add, remove, request, WriteList(x.Bindings()))
		}
		if Allowed(x.Checks(who, request)) && len(add)+len(remove) > 0 {
			t.Fatalf("%v is allowed, but the fix adds %v and removes %v", request, add, remove)
		}
	}
}

func TestHoldersIncludeTheClusterButNoReceipts(t *testing.T) {
	owned := allow("User:a", Read, Topic, "t")
	x := New([]Binding{
		owned, owned.Receipt("ci"),
		allow("User:ops", All, Cluster, ClusterName).from("10.0.0.1"),
		allow("User:monitor", Describe, Cluster, ClusterName),
	}, Config{SuperUsers: []string{Everybody}})
	var got []string
	for _, h := range x.Holders(Requirement{Delete, Pattern{Resource: Topic, Name: "t"}}) {
		got = append(got, fmt.Sprint(h.Principal, " ", h.Allowed, " ", h.From))
	}
	if want := []string{"User:ops true {[10.0.0.1] []}", "User:* false {[] []}", "User:a false {[] []}"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestReceiptClosesItsResource(t *testing.T) {
	open := Config{AllowIfNone: true}
	changes := Compare(New(nil, open), New([]Binding{allow("User:a", Read, Group, "g").Receipt("ci")}, open))
	if got, want := formatChanges(changes), "User:* {[] []} group g +[] -["+Group.Operations().String()+"] but []\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
