package access

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestANewNameHasTheRightsOfTheOldOne(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	for range 2000 {
		x := New(random(r), Config{AllowIfNone: r.IntN(4) == 0})
		added, changes := x.Translate(map[string]string{"User:a": "User:new"})
		after := New(append(slices.Clone(x.Bindings()), added...), x.config)
		if len(changes) > 0 {
			t.Fatalf("a translation changes\n%sof\n%s", explicit(changes), WriteList(x.Bindings()))
		}
		for range 20 {
			name, host := randomName(r), []string{"10.0.0.1", "10.0.0.2"}[r.IntN(2)]
			if was, is := x.Rights(Requester{"User:a", host}, Topic, name), after.Rights(Requester{"User:new", host}, Topic, name); was != is {
				t.Fatalf("with %s the new name may [%s], and the old one [%s]:\n%s", name, is, was, WriteList(x.Bindings()))
			}
			if was, is := x.Rights(Requester{"User:b", host}, Topic, name), after.Rights(Requester{"User:b", host}, Topic, name); was != is {
				t.Fatalf("somebody else may [%s] with %s, and might [%s]", is, name, was)
			}
		}
		if back, _ := after.Translate(map[string]string{"User:new": "User:a"}); len(back) > 0 {
			t.Fatalf("the way back adds %v", back)
		}
	}
}

func TestATranslationSaysWhatItCannotGive(t *testing.T) {
	x := New([]Binding{
		allow("User:a", Read, Topic, "orders"),
		allow("User:new", Read, Topic, "orders").denied(),
	}, Config{SuperUsers: []string{"User:root"}})
	if _, changes := x.Translate(map[string]string{"User:a": "User:new"}); explicit(changes) != "User:new {[] []} topic orders +[] -[Read] but []\n" {
		t.Errorf("of a new name with a deny it says %q", explicit(changes))
	}
	if _, changes := x.Translate(map[string]string{"User:root": "User:other"}); len(changes) == 0 {
		t.Error("a super user is taken for somebody with ACLs")
	}
}
