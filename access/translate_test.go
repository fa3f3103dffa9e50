package access

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestTranslatePreservesPermissions(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	for range 2000 {
		x := New(random(r), Config{AllowIfNone: r.IntN(4) == 0})
		added, changes := x.Translate(map[string]string{"User:a": "User:new"})
		after := New(append(slices.Clone(x.Bindings()), added...), x.config)
		if len(changes) > 0 {
			t.Fatalf("the translation differs by\n%sfor\n%s", formatChanges(changes), WriteList(x.Bindings()))
		}
		for range 20 {
			name, host := randomName(r), []string{"10.0.0.1", "10.0.0.2"}[r.IntN(2)]
			if was, is := x.Rights(Requester{"User:a", host}, Topic, name), after.Rights(Requester{"User:new", host}, Topic, name); was != is {
				t.Fatalf("on %s the new principal has [%s], but the old one [%s]:\n%s", name, is, was, WriteList(x.Bindings()))
			}
			if was, is := x.Rights(Requester{"User:b", host}, Topic, name), after.Rights(Requester{"User:b", host}, Topic, name); was != is {
				t.Fatalf("another principal has [%s] on %s, but had [%s]", is, name, was)
			}
		}
		if back, _ := after.Translate(map[string]string{"User:new": "User:a"}); len(back) > 0 {
			t.Fatalf("the reverse translation adds %v", back)
		}
	}
}

func TestTranslateReportsDifferences(t *testing.T) {
	x := New([]Binding{
		allow("User:a", Read, Topic, "orders"),
		allow("User:new", Read, Topic, "orders").denied(),
	}, Config{SuperUsers: []string{"User:root"}})
	if _, changes := x.Translate(map[string]string{"User:a": "User:new"}); formatChanges(changes) != "User:new {[] []} topic orders +[] -[Read] but []\n" {
		t.Errorf("new principal with a Deny ACL: got %q", formatChanges(changes))
	}
	if _, changes := x.Translate(map[string]string{"User:root": "User:other"}); len(changes) == 0 {
		t.Error("translating a super user reported no differences")
	}
}
