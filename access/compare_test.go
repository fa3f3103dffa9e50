package access

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

// formatChanges formats changes, one per line.
func formatChanges(changes []Change) string {
	var out strings.Builder
	for _, change := range changes {
		if len(change.Rights) == 0 {
			fmt.Fprintf(&out, "%s nothing\n", strings.Join(change.Principals, " "))
		}
		for _, r := range change.Rights {
			fmt.Fprintf(&out, "%s %s %s +[%s] -[%s] but %v\n", strings.Join(change.Principals, " "), change.From, r.On, r.Gained, r.Lost, r.But)
		}
	}
	return out.String()
}

func TestCompareEffectivePermissions(t *testing.T) {
	read := func(name string) Binding { return allow("User:a", Read, Topic, name) }
	for _, test := range []struct {
		name          string
		before, after []Binding
		want          string
	}{
		{"the same in another order", []Binding{read("x"), read("y")}, []Binding{read("y"), read("x")}, ""},
		{"an implied operation", []Binding{read("x")}, []Binding{read("x"), allow("User:a", Describe, Topic, "x")}, ""},
		{"a name within a prefix", []Binding{read("x").prefixed()}, []Binding{read("x").prefixed(), read("xy")}, ""},
		{"a new permission", nil, []Binding{read("x")}, "User:a {[] []} topic x +[Read, Describe] -[] but []\n"},
		{"a prefix instead of a name", []Binding{read("pay")}, []Binding{read("pay").prefixed()}, "User:a {[] []} topics pay* +[Read, Describe] -[] but [topic pay]\n"},
		{"a deny", []Binding{read("*")}, []Binding{read("*"), read("x").denied()}, "User:a {[] []} topic x +[] -[Read] but []\n"},
		{"for one address", nil, []Binding{read("x").from("10.0.0.1")}, "User:a {[10.0.0.1] []} topic x +[Read, Describe] -[] but []\n"},
		{"for all but one", nil, []Binding{read("x"), allow("User:a", All, Topic, "x").denied().from("10.0.0.1")}, "User:a {[] [10.0.0.1]} topic x +[Read, Describe] -[] but []\n"},
		{"wildcard added, one principal already had it", []Binding{read("x")}, []Binding{read("x"), allow(Everybody, Read, Topic, "x")}, "User:* {[] []} topic x +[Read, Describe] -[] but []\n"},
		{"wildcard removed, one principal keeps it", []Binding{read("x"), allow(Everybody, Read, Topic, "x")}, []Binding{read("x")}, "User:* {[] []} topic x +[] -[Read, Describe] but []\nUser:a nothing\n"},
		{"two principals with the same change", nil, []Binding{allow("User:b", Alter, Cluster, ClusterName), allow("User:a", Alter, Cluster, "*")}, "User:a User:b {[] []} the cluster +[Alter, Describe] -[] but []\n"},
	} {
		t.Run(test.name, func(t *testing.T) {
			if got := formatChanges(Compare(New(test.before, Config{}), New(test.after, Config{}))); got != test.want {
				t.Errorf("got\n%swant\n%s", got, test.want)
			}
		})
	}
}

// random generates ACLs with few principals and short names, so that many overlap.
func random(r *rand.Rand) []Binding {
	bindings := make([]Binding, r.IntN(12))
	for i := range bindings {
		b := allow([]string{"User:a", "User:b", Everybody}[r.IntN(3)], Read<<r.IntN(9), Topic, randomName(r))
		b.Prefixed, b.Deny = r.IntN(2) == 0, r.IntN(4) == 0
		if !b.Prefixed && r.IntN(4) == 0 {
			b.Name = Anything
		}
		if r.IntN(5) == 0 {
			b.Host = "10.0.0.1"
		}
		bindings[i] = b
	}
	return bindings
}

func randomName(r *rand.Rand) string {
	name := make([]byte, 1+r.IntN(4))
	for i := range name {
		name[i] = "abc"[r.IntN(3)]
	}
	return string(name)
}

// predicted returns the change for a name according to the longest matching pattern.
func predicted(changes []Change, principal, host, name string) (gained, lost Operations) {
	for _, change := range changes {
		if !strings.Contains(strings.Join(change.Principals, " ")+" ", principal+" ") || !change.From.has(host) {
			continue
		}
		longest := -1
		take := func(p Pattern, g, l Operations) {
			specific := len(p.Name) * 2
			switch {
			case p.Resource != Topic:
				return
			case p.everything():
				specific = 0
			case !p.Prefixed && p.Name != name, p.Prefixed && !strings.HasPrefix(name, p.Name):
				return
			case !p.Prefixed:
				specific++
			}
			if specific > longest {
				longest, gained, lost = specific, g, l
			}
		}
		for _, right := range change.Rights {
			take(right.On, right.Gained, right.Lost)
			for _, but := range right.But {
				take(but, 0, 0)
			}
		}
	}
	return gained, lost
}

func (a Addresses) has(host string) bool {
	if a.Only != nil {
		return strings.Contains(fmt.Sprint(a.Only), host)
	}
	return !strings.Contains(fmt.Sprint(a.But), host)
}

func TestCompareMatchesRightsForRandomACLs(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for range 600 {
		before, after := New(random(r), Config{AllowIfNone: r.IntN(4) == 0}), New(random(r), Config{AllowIfNone: r.IntN(4) == 0})
		changes := Compare(before, after)
		for range 50 {
			requester, name := Requester{[]string{"User:a", "User:b"}[r.IntN(2)], []string{"10.0.0.1", "10.0.0.2"}[r.IntN(2)]}, randomName(r)
			is, was := after.Rights(requester, Topic, name), before.Rights(requester, Topic, name)
			gained, lost := predicted(changes, requester.Principal, requester.Host, name)
			right := gained == is&^was && lost == was&^is
			if !strings.Contains(formatChanges(changes), requester.Principal+" ") {
				gained, lost = predicted(changes, Everybody, requester.Host, name)
				right = is&^was&^gained == 0 && gained&^is == 0 && lost == was&^is
			}
			if !right {
				t.Fatalf("%v on %s gains [%s] and loses [%s], but Compare reports [%s] and [%s]:\n%sbefore\n%safter\n%s", requester, name, is&^was, was&^is, gained, lost,
					formatChanges(changes), WriteList(before.Bindings()), WriteList(after.Bindings()))
			}
		}
	}
}
