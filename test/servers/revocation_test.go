package servers

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/go-logr/logr"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/wait/target"
)

var revocationSteps = flag.Int("revocation-steps", 8, "number of random changes that each team makes in the revocation tests")

// teams are namespaces. Each is delegated the names that start with its own and a dot.
var teams = []string{"red", "green", "blue"}

// TestEveryRevocationTakesEffect runs the controller against a real API server and broker, while teams
// write random Roles, valid and invalid, and bindings and delegations are deleted.
func TestEveryRevocationTakesEffect(t *testing.T) {
	var users []string
	for i := range (*revocationSteps + 3) * len(teams) {
		users = append(users, fmt.Sprint("u", i))
	}
	old := KafkaReleases[0]
	t.Run(old.Version+" with ZooKeeper", func(t *testing.T) {
		zooKeeper := newEnsemble(t, ZooKeeperReleases[len(ZooKeeperReleases)-1], 1)
		zooKeeper.start(t, 0)
		answers(t, target.ZooKeeper, zooKeeper.client[0])
		revokeAtRandom(t, configure(t, old, "info", users, "zookeeper.connect=127.0.0.1:%d\nbroker.id=1\nlisteners=CLIENT_LISTENERS\n"+
			"authorizer.class.name=kafka.security.authorizer.AclAuthorizer\n", zooKeeper.client[0]), true)
	})
	for _, r := range matrix(KafkaReleases) {
		t.Run(r.Version, func(t *testing.T) { revokeAtRandom(t, prepare(t, r, "info", users...), r.Version == old.Version) })
	}
}

// tenancy is the state that the teams have declared. Each binding has a user of its own, so that an ACL
// shows which one it came from.
type tenancy struct {
	*guarded
	*generator
	t          *testing.T
	api        client.Client
	kubeconfig string
	admin      *kafka.Client
	delegated  map[string]bool
	// teamOf maps each user that has had a binding to its team, and bound lists those that still do.
	teamOf map[string]string
	bound  []string
}

// rejects is true for a broker that must reject an ACL of the first Role.
func revokeAtRandom(t *testing.T, g *guarded, rejects bool) {
	t.Helper()
	g.start(t, quickStart)
	w := &tenancy{guarded: g, generator: &generator{Rand: rand.New(rand.NewPCG(*seed, 53))}, t: t, delegated: map[string]bool{}, teamOf: map[string]string{}}
	w.startAPI()
	w.admin = w.prepareTopics(g)
	stop := w.runController("100ms", g.address())
	for _, team := range teams {
		w.toggleDelegation(team)
	}
	// In ZooKeeper mode, these also make a node that has a child, and one that would be too large.
	parent := w.bind("red", kafkaRule("groups", "red.a", "read"))
	first := w.bind("red", kafkaRule("transactionalids", "red.tx", "twophasecommit"), kafkaRule("groups", "red./*", "read"), kafkaRule("groups", "red.a/b", "read"))
	w.crowd("green")
	w.settle()
	w.unbind(parent)
	w.settle()
	if rejects {
		w.awaitEvent("red", first, "RejectedByKafka")
	}
	revoked := 0
	for range *revocationSteps {
		for _, team := range teams {
			w.bind(team, w.rule(team), w.rule(team), w.rule(team))
		}
		if w.IntN(6) == 0 {
			w.toggleDelegation(pick(w.generator, teams))
		}
		w.settle()
		for range min(1+w.IntN(4), len(w.bound)) {
			user := pick(w.generator, w.bound)
			topic := w.teamOf[user] + ".orders"
			w.writes(t, user, map[string]bool{topic: w.delegated[w.teamOf[user]]})
			w.unbind(user)
			w.settle()
			w.writes(t, user, map[string]bool{topic: false})
			revoked++
		}
	}
	if strings.Contains(stop(), "the ACLs differ") {
		t.Error("a Role has made a round fail, so the alert on stale ACLs would fire")
	}
	t.Logf("%d Roles, %d revocations", len(w.teamOf), revoked)
}

// startAPI runs the API server, with a namespace for Kafka and for each team.
func (w *tenancy) startAPI() {
	t := w.t
	if os.Getenv("KUBEBUILDER_ASSETS") == "" {
		t.Skip("it needs an API server; run make test-servers")
	}
	ctrllog.SetLogger(logr.Discard())
	environment := &envtest.Environment{ControlPlaneStartTimeout: patience}
	config, err := environment.Start()
	w.check(err)
	t.Cleanup(func() { _ = environment.Stop() })
	w.api, err = client.New(config, client.Options{})
	w.check(err)
	w.kubeconfig = write(t, t.TempDir(), "kubeconfig", "%s", environment.KubeConfig)
	for _, name := range append([]string{"bus"}, teams...) {
		w.check(w.api.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}))
	}
}

// prepareTopics creates a topic for each team, and returns an administrator's client.
func (w *tenancy) prepareTopics(g *guarded) *kafka.Client {
	admin, err := kafka.Connect(kafka.Options{Bootstrap: []string{g.address()}, SASL: plain.Auth{User: "admin", Pass: "a"}.AsMechanism()})
	w.check(err)
	w.t.Cleanup(admin.Close)
	producer := g.client(w.t, "admin")
	defer producer.Close()
	for _, team := range teams {
		fill(w.t, producer, team+".orders")
	}
	return admin
}

// runController manages a Kafka cluster at each address. stop ends it, and returns the end of its log.
func (w *tenancy) runController(removalDelay string, addresses ...string) (stop func() string) {
	t, directory := w.t, w.t.TempDir()
	log, err := os.Create(filepath.Join(directory, "log"))
	w.check(err)
	var clusters []string
	for i, address := range addresses {
		clusters = append(clusters, fmt.Sprintf("{namespace: bus, name: k%d, bootstrap: %q, commandConfig: %q}", i, address, write(t, directory, "admin.properties", "%s", login("admin"))))
	}
	arguments := []string{
		"rbac-sync", "--namespace=bus", "--metrics=", "--health=", "--log-format=text", "--kubeconfig", w.kubeconfig,
		"--config", write(t, directory, "config.yaml", "{trustDomain: td, removalDelay: %s, clusters: [%s]}", removalDelay, strings.Join(clusters, ",")),
	}
	ctx, cancel := context.WithCancel(t.Context())
	stopped := make(chan int)
	go func() { stopped <- cli.Run(ctx, arguments, strings.NewReader(""), log, log) }()
	stop = sync.OnceValue(func() string {
		cancel()
		code := <-stopped
		text, _ := os.ReadFile(log.Name())
		_ = log.Close()
		return fmt.Sprintf("%s\nexit code %d", text, code)
	})
	t.Cleanup(func() {
		if text := stop(); t.Failed() {
			t.Logf("the controller logged:\n%s", text[max(0, len(text)-8<<10):])
		}
	})
	return stop
}

func (w *tenancy) check(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func kafkaRule(resource, name string, verbs ...string) rbacv1.PolicyRule {
	return rbacv1.PolicyRule{APIGroups: []string{access.RoleGroup}, Resources: []string{resource}, ResourceNames: []string{name}, Verbs: verbs}
}

// rule returns a random rule, mostly on the team's own names.
func (w *tenancy) rule(team string) rbacv1.PolicyRule {
	some := func(from ...string) (words []string) {
		for range 1 + w.IntN(3) {
			words = append(words, pick(w.generator, from))
		}
		return words
	}
	rule := rbacv1.PolicyRule{
		APIGroups: []string{access.RoleGroup},
		Resources: some("topics", "topics", "groups", "groups", "transactionalids", "transactionalids", "clusters", "users", "delegationtokens", "*", "queues"),
		Verbs:     some("read", "write", "describe", "delete", "alter", "*", "grant", "twophasecommit", "createtokens", "clusteraction", "produce"),
	}
	for _, end := range some("a", "a", "a/b", "a/b/c", "a/", "a//b", "a/..", "a*", "/*", "*", "**", "a#3", "a#x", "a:b", "é", "\U0001F600", "\ufff0", "a\n", strings.Repeat("n", 1100)) {
		rule.ResourceNames = append(rule.ResourceNames, pick(w.generator, []string{team + ".", team + ".", team + ".", team, pick(w.generator, teams) + ".", ""})+end)
	}
	if w.IntN(10) == 0 {
		rule.ResourceNames = nil
	}
	return rule
}

func (w *tenancy) create(namespace, name string, rules []rbacv1.PolicyRule, subjects ...rbacv1.Subject) {
	meta := metav1.ObjectMeta{Namespace: namespace, Name: name}
	w.check(client.IgnoreAlreadyExists(w.api.Create(w.t.Context(), &rbacv1.Role{ObjectMeta: meta, Rules: rules})))
	w.check(w.api.Create(w.t.Context(), &rbacv1.RoleBinding{ObjectMeta: meta, RoleRef: rbacv1.RoleRef{Kind: "Role", Name: name}, Subjects: subjects}))
}

func (w *tenancy) newUser(team string) string {
	user := fmt.Sprint("u", len(w.teamOf))
	w.teamOf[user], w.bound = team, append(w.bound, user)
	return user
}

// bind gives a new user the rules, and Write on the team's topic. It also tries to delegate to its team.
func (w *tenancy) bind(team string, rules ...rbacv1.PolicyRule) (user string) {
	user = w.newUser(team)
	w.create(team, user, append(rules, kafkaRule("topics", team+".orders", "write")),
		rbacv1.Subject{Kind: "User", Name: "User:" + user}, rbacv1.Subject{Kind: "Group", Name: "system:serviceaccounts:" + team})
	return user
}

// crowd binds more than 1 MiB of principals to one topic.
func (w *tenancy) crowd(team string) {
	subjects := make([]rbacv1.Subject, 600)
	for i := range subjects {
		subjects[i] = rbacv1.Subject{Kind: "User", Name: fmt.Sprintf("User:%s-%0950d", team, i)}
	}
	w.create(team, "crowd", []rbacv1.PolicyRule{kafkaRule("topics", team+".crowd", "read")}, subjects...)
}

func (w *tenancy) unbind(user string) {
	w.remove(pick(w.generator, []client.Object{&rbacv1.RoleBinding{}, &rbacv1.Role{}}), user)
}

// remove deletes a user's Role or binding.
func (w *tenancy) remove(object client.Object, user string) {
	object.SetNamespace(w.teamOf[user])
	object.SetName(user)
	w.check(w.api.Delete(w.t.Context(), object))
	w.bound = slices.DeleteFunc(w.bound, func(other string) bool { return other == user })
}

func (w *tenancy) toggleDelegation(team string) {
	if w.delegated[team] = !w.delegated[team]; w.delegated[team] {
		w.create("bus", team, []rbacv1.PolicyRule{kafkaRule("*", team+".*", "grant")}, rbacv1.Subject{Kind: "Group", Name: "system:serviceaccounts:" + team})
	} else {
		w.check(w.api.Delete(w.t.Context(), &rbacv1.RoleBinding{ObjectMeta: metav1.ObjectMeta{Namespace: "bus", Name: team}}))
	}
}

// settle waits until exactly the bound users of teams with a delegation have ACLs. It fails at once for
// an ACL beyond a team's names.
func (w *tenancy) settle() {
	w.t.Helper()
	eventually(w.t, "the ACLs to follow the bindings", func() error {
		acls, err := w.admin.ACLs(w.t.Context())
		writes := map[string]bool{}
		for _, b := range slices.DeleteFunc(acls, access.Binding.IsReceipt) {
			user := strings.TrimPrefix(b.Principal, "User:")
			team, _, inCrowd := strings.Cut(user, "-")
			if !inCrowd {
				team = w.teamOf[user]
			}
			if !strings.HasPrefix(b.Name, team+".") || b.Resource != access.Topic && b.Resource != access.Group && b.Resource != access.TransactionalID {
				w.t.Fatalf("team %q has gained the ACL %q", team, b)
			}
			if !w.delegated[team] || !inCrowd && !slices.Contains(w.bound, user) {
				err = fmt.Errorf("the ACL %q is not revoked", b)
			}
			writes[user] = writes[user] || b.Name == team+".orders"
		}
		for _, user := range w.bound {
			if w.delegated[w.teamOf[user]] && !writes[user] {
				err = fmt.Errorf("%s lacks the valid part of its Role", user)
			}
		}
		return err
	})
}

func (w *tenancy) awaitEvent(namespace, binding, reason string) {
	w.t.Helper()
	eventually(w.t, "an Event on "+binding, func() error {
		var events corev1.EventList
		w.check(w.api.List(w.t.Context(), &events, client.InNamespace(namespace), client.MatchingFields{"involvedObject.name": binding, "reason": reason}))
		if len(events.Items) == 0 {
			return fmt.Errorf("none has the reason %s", reason)
		}
		w.t.Log(events.Items[0].Message)
		return nil
	})
}
