package servers

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

// writers returns a Role that lets a user write to topics.
func writers(user string, topics ...string) string {
	return fmt.Sprintf(`---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: %[1]s, namespace: bus}
rules: [{apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: [%[2]s], verbs: [write]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: %[1]s, namespace: bus}
roleRef: {kind: Role, name: %[1]s}
subjects: [{kind: User, name: 'User:%[1]s'}]
`, user, strings.Join(topics, ", "))
}

// applying runs acl apply as a user, and checks its exit code and that it prints each text.
func (g *guarded) applying(t *testing.T, user, input, flags string, code int, texts ...string) {
	t.Helper()
	arguments := append([]string{
		"acl", "apply", "-", "--cluster", "bus/main", "--bootstrap", g.address(), "--command-config", write(t, t.TempDir(), "client.properties", "%s", login(user)),
	}, strings.Fields(flags)...)
	got, stdout, stderr := sluice(t, input, arguments...)
	for _, text := range texts {
		if got != code || !strings.Contains(stdout+stderr, text) {
			t.Fatalf("acl apply %s: got exit code %d, want %d and %q:\n%s%s", flags, got, code, text, stdout, stderr)
		}
	}
}

// writes checks which topics a user can produce to.
func (g *guarded) writes(t *testing.T, user string, want map[string]bool) {
	t.Helper()
	client := g.client(t, user, kgo.DisableIdempotentWrite())
	defer client.Close()
	for topic, may := range want {
		if err := client.ProduceSync(t.Context(), &kgo.Record{Topic: topic}).FirstErr(); (err == nil) != may || err != nil && !isDenial(err) {
			t.Fatalf("%s writing to %s: want success: %t, got %v", user, topic, may, err)
		}
	}
}

func TestApply(t *testing.T) {
	g := prepare(t, KafkaReleases[len(KafkaReleases)-1], "info", "till", "guest", "sync")
	g.start(t, quickStart+"allow.everyone.if.no.acl.found=false\n")
	admin := g.client(t, "admin")
	defer admin.Close()
	fill(t, admin, "sales", "refunds", "manual", "open")
	const blue, green = "--owner blue --prune", "--owner green --prune"

	// Only a client that is no super user can see that a hidden setting is false.
	g.applying(t, "admin", writers("till", "manual"), "", 2, "cannot be read", "--allow-closing", "nothing was changed")
	code, _, stderr := sluice(t, "", "acl", "allow-controller", "--principal", "User:sync", "--allow-closing",
		"--bootstrap", g.address(), "--command-config", write(t, t.TempDir(), "admin.properties", "%s", login("admin")))
	if code != 0 {
		t.Fatal(stderr)
	}
	g.applying(t, "guest", writers("guest", "sales"), "", 2, "permission denied")
	g.applying(t, "sync", writers("till", "manual"), "", 0, "1 ACL added")

	all := writers("till", "sales", "refunds", "manual")
	g.applying(t, "sync", all, blue+" --dry-run", 0, "+  Write, Describe  topic sales", "2 ACLs added, 0 removed (dry run)")
	g.writes(t, "till", map[string]bool{"sales": false, "manual": true})
	g.applying(t, "sync", all, blue, 0, "2 ACLs added", "pass --adopt")
	g.applying(t, "sync", all, blue, 0, "nothing to change")
	g.applying(t, "sync", writers("till", "refunds"), green, 0, "0 ACLs added, 0 removed, 1 adopted")
	g.applying(t, "sync", all+"---\n{apiVersion: [", blue, 2, "error:")
	g.applying(t, "sync", "", blue, 2, "--allow-empty")
	g.writes(t, "till", map[string]bool{"sales": true, "refunds": true})
	g.applying(t, "sync", "", blue+" --allow-empty", 0, "-  Write, Describe  topic sales", "another owner", "1 removed")
	g.writes(t, "till", map[string]bool{"sales": false, "refunds": true, "manual": true})

	// With their receipts, these exceed what KRaft accepts in one request.
	many := make([]string, 5100)
	for i := range many {
		many[i] = fmt.Sprint("t", i)
	}
	g.applying(t, "sync", writers("till", many...), blue, 0, "ACLs added")
	g.applying(t, "sync", writers("till", "manual"), blue+" --adopt", 0, "5100 removed, 1 adopted")

	g.process.Stop()
	g.start(t, "allow.everyone.if.no.acl.found=true\n")
	open := writers("till", "manual", "open")
	g.applying(t, "sync", open, blue, 2, "the first ACL on topic open locks out", "User:*")
	g.writes(t, "guest", map[string]bool{"open": true})
	g.applying(t, "sync", open, blue+" --allow-closing", 0, "1 ACL added")
	g.applying(t, "sync", writers("till", "manual"), blue, 2, "removing the last ACL on topic open")
	g.writes(t, "guest", map[string]bool{"open": false})
	g.applying(t, "sync", writers("till", "manual"), blue+" --allow-opening", 0, "1 removed")
	g.writes(t, "guest", map[string]bool{"open": true})
}
