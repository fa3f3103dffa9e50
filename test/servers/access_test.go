package servers

import (
	"bytes"
	"flag"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/access"
)

var (
	decisions = flag.Int("decisions", 10_000, "how many random decisions to compare with Kafka's own")
	seed      = flag.Uint64("seed", 1, "the seed of these")
)

// perCluster is the number of queries per random ACL set.
const perCluster = 250

func TestDecisionsMatchStandardAuthorizer(t *testing.T) {
	for _, r := range pluginReleases {
		t.Run(r.Version, func(t *testing.T) {
			g := &generator{Rand: rand.New(rand.NewPCG(*seed, 0)), major: r.Version[:1], ranges: r.Version >= "4.4"}
			for len(g.asked) < *decisions {
				g.cluster()
			}
			allowed := 0
			for i, answer := range kafkaDecides(t, r, &g.text) {
				if answer != g.answers[i] {
					t.Fatalf("Kafka says %t, and access %t:\n%s%s", answer, g.answers[i], g.asked[i].cluster, g.asked[i].text)
				}
				if answer {
					allowed++
				}
			}
			t.Logf("%d decisions are equal, %d of them yes", len(g.asked), allowed)
			if allowed == 0 || allowed == len(g.asked) {
				t.Error("all answers are the same: nothing was compared")
			}
		})
	}
}

// kafkaDecides returns StandardAuthorizer's decisions.
func kafkaDecides(t *testing.T, r Release, questions *bytes.Buffer) (answers []bool) {
	t.Helper()
	jars, err := r.jars(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	command := exec.CommandContext(t.Context(), "java", "-Xmx1g", "-cp", jars+"/*", "testdata/Decisions.java")
	var said bytes.Buffer
	command.Stdin, command.Stderr = questions, &said
	out, err := command.Output()
	if err != nil {
		t.Fatalf("%v\n%s", err, said.String())
	}
	for line := range strings.Lines(string(out)) {
		answers = append(answers, line == "true\n")
	}
	return answers
}

// generator creates random ACL sets and queries. It uses few principals and short names, so that
// ACLs often overlap.
type generator struct {
	*rand.Rand
	major   string
	ranges  bool
	text    bytes.Buffer
	asked   []question
	answers []bool
}

// question is one query, with the lines of its ACL set.
type question struct{ cluster, text string }

var (
	principals = []string{"User:alice", "User:CN=bob,O=x", "User:spiffe://cluster.local/ns/a/sa/b", "Group:alice", access.Everybody}
	hosts      = []string{"10.0.0.1", "127.0.0.6", access.Anywhere, access.Anywhere, access.Anywhere}
	resources  = []access.Resource{access.Topic, access.Topic, access.Group, access.TransactionalID}
)

func pick[T any](g *generator, from []T) T { return from[g.IntN(len(from))] }

// name returns a valid topic name.
func (g *generator) name() string {
	name := make([]byte, 1+g.IntN(4))
	for i := range name {
		name[i] = pick(g, []byte("aab.-_Z0"))
	}
	return string(name)
}

func (g *generator) operation(from access.Operations) access.Operations {
	if g.major == "3" {
		from &^= access.TwoPhaseCommit // added in Kafka 4.0
	}
	return pick(g, slices.Collect(from.Each()))
}

func (g *generator) binding() access.Binding {
	b := access.Binding{Principal: pick(g, principals), Host: pick(g, hosts), Operation: g.operation(^access.Operations(0)), Deny: g.IntN(5) == 0}
	if g.ranges && g.IntN(3) == 0 {
		b.Host = pick(g, []string{"10.0.0.0/8", "10.0.0.3/31", "010.0.0.1/32", "0.0.0.0/0", "127.0.0.0/30", "fd00::/8", "fd00:0:0:0:0:0:0:00/127", "::/0"})
	}
	b.Resource, b.Name, b.Prefixed = pick(g, resources), g.name(), g.IntN(2) == 0
	if !b.Prefixed && g.IntN(3) == 0 {
		b.Name = access.Anything
	}
	return b
}

// columns formats an ACL for the programs in testdata.
func columns(b access.Binding) string {
	return fmt.Sprintf("%s\t%s\t%s\t%s\t%s\t%s\t%s\n", b.Resource, b.Name, map[bool]string{true: "PREFIXED", false: "LITERAL"}[b.Prefixed],
		b.Principal, b.Host, b.Operation, map[bool]string{true: "Deny", false: "Allow"}[b.Deny])
}

func (g *generator) cluster() {
	super := pick(g, []string{"", "User:alice", "Group:alice; User:nobody"})
	users, _ := access.SuperUsers(super)
	config := access.Config{SuperUsers: users, AllowIfNone: g.IntN(3) == 0}
	bindings := make([]access.Binding, g.IntN(pick(g, []int{2, 12, 60, 200})))
	var lines strings.Builder
	fmt.Fprintf(&lines, "C\t%s\t%t\n", super, config.AllowIfNone)
	for i := range bindings {
		bindings[i] = g.binding()
	}
	index := access.New(bindings, config)
	for _, b := range index.Bindings() {
		lines.WriteString("A\t" + columns(b))
	}
	cluster := lines.String()
	g.text.WriteString(cluster)
	for range perCluster {
		resource, name := pick(g, resources), g.name()
		if len(bindings) > 0 && g.IntN(2) == 0 {
			if near := pick(g, bindings); near.Name != access.Anything {
				name = near.Name + pick(g, []string{"", "", "a", ".b"})
			}
		}
		who := access.Requester{Principal: pick(g, append(principals[:4:4], "User:nobody")), Host: pick(g, []string{"10.0.0.1", "127.0.0.6", "10.0.0.2", "fd00:0:0:0:0:0:0:1"})}
		operation := g.operation(resource.Operations())
		text := fmt.Sprintf("Q\t%s\t%s\t%s\t%s\t%s\n", who.Principal, who.Host, operation, resource, name)
		answer := index.Decide(who, operation, resource, name).Allowed
		if rights := index.Rights(who, resource, name); answer != (rights&operation != 0) {
			panic(fmt.Sprintf("Decide says %t, and Rights %s:\n%s%s", answer, rights, cluster, text))
		}
		g.text.WriteString(text)
		g.asked, g.answers = append(g.asked, question{cluster, text}), append(g.answers, answer)
	}
}
