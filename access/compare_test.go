package access

import (
	"fmt"
	"math/rand/v2"
	"slices"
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
	creates := allow("User:a", Create, Cluster, ClusterName)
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
		{"Create on the cluster", nil, []Binding{creates}, "User:a {[] []} all topics +[Create] -[] but []\nUser:a {[] []} the cluster +[Create] -[] but []\n"},
		{"a Deny that the cluster overrides", []Binding{creates}, []Binding{creates, allow("User:a", Create, Topic, "x").denied()}, ""},
		{"a receipt", []Binding{read("x")}, []Binding{read("x"), read("x").Receipt("ci")}, ""},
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
		if r.IntN(3) == 0 {
			b.Name, b.Prefixed = randomName(r)[:1]+[]string{"#1", "#1", "#2", "#12", "#", "#01", " b"}[r.IntN(7)], r.IntN(6) == 0
			b.Operation = []Operations{Read, Write, Describe, All}[r.IntN(4)]
		}
		if r.IntN(5) == 0 {
			b.Host = "10.0.0.1"
		}
		switch r.IntN(12) {
		case 0:
			b.Pattern, b.Operation = theCluster, []Operations{All, Create, Delete, Alter}[r.IntN(4)]
		case 1:
			b = b.Receipt("owner")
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

// predicted returns the change for a name according to the longest matching pattern. listed is
// false if no Change names the principal.
func predicted(changes []Change, who Requester, name string) (gained, lost Operations, listed bool) {
	for _, change := range changes {
		if !slices.Contains(change.Principals, who.Principal) {
			continue
		}
		if listed = true; !change.From.has(who.Host) {
			continue
		}
		if change.Inherits {
			gained, lost, _ = predicted(changes, Requester{Everybody, who.Host}, name)
		}
		longest := -1
		take := func(p Pattern, g, l Operations) {
			if specific := specificity(p, name); specific > longest {
				longest, gained, lost = specific, g, l
			}
		}
		for _, right := range change.Rights {
			take(right.On, withDeletion(right.Gained, right.Deletes), withDeletion(right.Lost, right.Deletes))
			for _, but := range right.But {
				take(but, 0, 0)
			}
		}
	}
	return gained, lost, listed
}

// specificity ranks the patterns that match a topic. It is -1 for others.
func specificity(p Pattern, topic string) int {
	switch {
	case p.Resource != Topic:
		return -1
	case p.everything():
		return 0
	case !p.Prefixed && strings.HasPrefix(topic, p.Name+PartitionSeparator):
		return 2*len(p.Name) + 1
	case p.Prefixed && strings.HasPrefix(topic, p.Name):
		return 2 * len(p.Name)
	case !p.Prefixed && p.Name == topic:
		return 2*len(p.Name) + 1
	default:
		return -1
	}
}

func withDeletion(operations Operations, kind Deletion) Operations {
	switch {
	case operations&Delete == 0 || kind == DeletesRecords:
		return operations
	case kind == DeletesTopic:
		return operations&^Delete | deleteTopic
	default:
		return operations | deleteTopic
	}
}

// onTopic returns what brokers let a requester do with a topic, from single decisions.
func onTopic(x *Index, who Requester, name string) Operations {
	rights := x.Rights(who, Topic, name)
	if x.Decide(who, Create, Cluster, ClusterName).Allowed {
		rights |= Create
	}
	if rights&Delete != 0 || x.Decide(who, Delete, Cluster, ClusterName).Allowed {
		rights |= deleteTopic
	}
	return rights
}

func (a Addresses) has(host string) bool {
	if a.Only != nil {
		return slices.Contains(a.Only, host)
	}
	return !slices.Contains(a.But, host)
}

func randomConfig(r *rand.Rand) Config {
	config := Config{AllowIfNone: r.IntN(3) == 0}
	if r.IntN(10) == 0 {
		config.SuperUsers = []string{"User:a"}
	}
	return config
}

func TestCompareMatchesRightsForRandomACLs(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for round := range 6000 {
		shared := random(r)
		before, after := New(append(random(r), shared...), randomConfig(r)), New(append(random(r), shared...), randomConfig(r))
		if round%3 == 0 {
			before, after = New(shared, before.config), New(append(random(r), shared[len(shared)/4:]...), before.config)
		}
		if r.IntN(4) > 0 {
			before = before.WithPartitionACLs()
		}
		if r.IntN(4) > 0 {
			after = after.WithPartitionACLs()
		}
		changes := compare(before, after, []int{0, maxRepeated}[round%2])
		if strings.Contains(formatChanges(changes), receiptType) {
			t.Fatalf("a receipt is listed:\n%s", formatChanges(changes))
		}
		for range 40 {
			who, name := Requester{[]string{"User:a", "User:b", "User:c"}[r.IntN(3)], []string{"10.0.0.1", "10.0.0.2"}[r.IntN(2)]}, randomName(r)
			relevant := every
			if r.IntN(2) == 0 {
				name, relevant = name[:1]+[]string{"#1", "#2", "#12", "#3"}[r.IntN(4)], PartitionOperations
			}
			is, was := onTopic(after, who, name)&relevant, onTopic(before, who, name)&relevant
			gained, lost, listed := predicted(changes, who, name)
			gained, lost = gained&relevant, lost&relevant
			right := gained == is&^was && lost == was&^is
			if !listed {
				gained, lost, _ = predicted(changes, Requester{Everybody, who.Host}, name)
				gained, lost = gained&relevant, lost&relevant
				right = is&^was&^gained == 0 && gained&^is == 0 && lost == was&^is
			}
			if !right {
				t.Fatalf("%v on %s gains %b and loses %b, but Compare reports %b and %b:\n%sbefore %v\n%safter %v\n%s", who, name, is&^was, was&^is, gained, lost,
					formatChanges(changes), before.config, WriteList(before.Bindings()), after.config, WriteList(after.Bindings()))
			}
		}
	}
}

// fleet returns ten ACLs with receipts for each of many clients, some of them for Everybody.
func fleet(clients int, operation Operations) (all []Binding) {
	for client := range clients {
		for topic := range 10 {
			b := allow(fmt.Sprint("User:app-", client), operation, Topic, fmt.Sprint("team-", client, ".", topic))
			if topic == 0 {
				b.Principal = Everybody
			}
			all = append(all, b, b.Receipt("ci"))
		}
	}
	return all
}

func TestCompareWorkAndResultGrowLinearly(t *testing.T) {
	const clients = 1000
	for _, open := range []bool{false, true} {
		for name, old := range map[string][]Binding{"from nothing": nil, "all edited": fleet(clients, Write), "unchanged": fleet(clients, Read)} {
			before, after := New(old, Config{AllowIfNone: open}), New(fleet(clients, Read), Config{AllowIfNone: open})
			c, compared, listed := newComparison(before, after), 0, 0
			for _, principal := range c.principals() {
				compared += len(c.patternsOf(principal, principal))
			}
			for _, change := range Compare(before, after) {
				for _, right := range change.Rights {
					listed += 1 + len(right.But)
				}
			}
			if compared > 30*clients || listed > 30*clients || (listed == 0) != (name == "unchanged") {
				t.Errorf("%s, open %t: %d patterns compared and %d listed for %d clients", name, open, compared, listed, clients)
			}
		}
	}
}

func BenchmarkCompareOpenCluster(b *testing.B) {
	before, after := New(nil, Config{AllowIfNone: true}), New(fleet(1000, Read), Config{AllowIfNone: true})
	for b.Loop() {
		Compare(before, after)
	}
}
