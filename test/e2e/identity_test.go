package e2e

// Proves: identity mutators/principal_builder*.go principal/src/main charts/sluice/templates/identity.yaml

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/yaml"
)

// identityPorts are the ports for which the test installation creates EnvoyFilters.
var identityPorts = []int{9092, 9093, 9094}

// The tests' service accounts: the nodes' own, one with ACLs and one without.
const (
	nodes = "kafka"
	alice = "alice"
	bob   = "bob"
	// This account's pod has no sidecar.
	outsider = "outsider"
)

// A securedCluster has an authorizer and client pods.
type securedCluster struct {
	// servicePerPod is true if each pod has a Service of its name, instead of a headless one for all.
	servicePerPod             bool
	namespace                 string
	accounts, pods, bootstrap []string
	// pairs are the accounts' client certificates, signed by authority. Without them, clients use
	// plaintext.
	pairs     map[string]string
	authority string
	// clientPods overrides the pod that an account connects from, by default ACCOUNT-client.
	clientPods map[string]types.NamespacedName
	// tunnels carry the connections of accounts that act as ambient clients.
	tunnels map[string]*tunnel
}

// A layout describes the nodes of a test cluster.
type layout struct {
	title    string
	separate bool
	brokers  int
	// bare adds mesh identity listeners on ports without an EnvoyFilter.
	bare bool
	// written puts mesh identity in the manifest with sluice inject.
	written bool
	// watched enables JMX inside the pod, and makes User:ANONYMOUS a super user.
	watched bool
	// certified adds an mTLS listener that uses the Secret with this name.
	certified bool
	// version is the Kafka version; empty means the newest.
	version  string
	accounts []string
	// failure describes the failure without Sluice, and says is the log line that shows it.
	failure, logLine string
}

var layouts = []layout{
	{
		title: "three combined nodes", brokers: 3, accounts: []string{nodes, alice, bob},
		// Votes are denied until the ACLs are loaded, and the ACLs cannot load without a leader.
		failure: "no quorum: the nodes see each other as ANONYMOUS, and log `Failed to complete initial ACL load process`",
		logLine: `Failed to complete initial ACL load process`,
	},
	{
		title: "two brokers and a separate controller", separate: true, brokers: 2, accounts: []string{nodes, alice, bob},
		failure: "brokers cannot register: `Principal = User:ANONYMOUS is Denied`",
		logLine: `Principal = User:ANONYMOUS is Denied operation`,
	},
}

// haveSecret creates the identity Secret in a namespace.
func haveSecret(t *testing.T, namespace string) {
	t.Helper()
	secret, err := sluice(t.Context(), "identity", "secret", "--namespace", namespace)
	if err != nil {
		t.Fatal(err)
	}
	object := &corev1.Secret{}
	if err := yaml.Unmarshal([]byte(secret), object); err != nil {
		t.Fatal(err)
	}
	create(t, object)
}

func (l layout) apply(t *testing.T, namespace string) *securedCluster {
	t.Helper()
	haveSecret(t, namespace)
	g := &securedCluster{namespace: namespace, accounts: l.accounts}
	apply(t, namespace, "kafka-client.yaml", map[string]any{"Version": kafkaNewest, "Accounts": l.accounts})
	var voters []string
	for i := range l.brokers {
		pod := fmt.Sprintf("kafka-%d", i)
		g.pods, g.bootstrap = append(g.pods, pod), append(g.bootstrap, g.address(pod, 9092))
		voters = append(voters, fmt.Sprintf("%d@%s", i, g.address(pod, 9093)))
	}
	if l.separate {
		g.pods = append(g.pods, "controller-0")
		voters = []string{"100@" + g.address("controller-0", 9093)}
	}
	objects := render(t, namespace, "kafka-identity.yaml", map[string]any{
		"Version": cmp.Or(l.version, kafkaNewest), "Brokers": l.brokers, "Separate": l.separate, "Bare": l.bare, "Watched": l.watched, "Certified": l.certified,
		"Voters": strings.Join(voters, ","),
	})
	if l.written {
		objects = withIdentity(t, namespace, objects)
	}
	for _, object := range objects {
		create(t, object)
	}
	return g
}

// ready waits until the brokers serve requests and the client pods are running.
func (g *securedCluster) ready(t *testing.T) {
	t.Helper()
	for _, account := range g.accounts {
		if account != outsider {
			meshed(t, g.namespace, account+"-client")
		}
		running(t, g.namespace, account+"-client", "client")
	}
	for _, pod := range g.pods {
		meshed(t, g.namespace, pod)
		if strings.HasPrefix(pod, "kafka-") {
			waitForLog(t, g.namespace, pod, "kafka", kraftStarted)
		}
	}
}

func (g *securedCluster) address(pod string, port int) string {
	if g.servicePerPod {
		return fmt.Sprintf("%s.%s.svc.cluster.local:%d", pod, g.namespace, port)
	}
	return fmt.Sprintf("%s.%s.%s.svc.cluster.local:%d", pod, pod[:strings.LastIndexByte(pod, '-')], g.namespace, port)
}

// principal returns the Kafka principal of an account in the namespace.
func (g *securedCluster) principal(account string) string {
	return "User:spiffe://cluster.local/ns/" + g.namespace + "/sa/" + account
}

// connect opens a connection as an account.
func (g *securedCluster) connect(account, address string) (net.Conn, error) {
	if through := g.tunnels[account]; through != nil {
		return through.dial(address)
	}
	from := cmp.Or(g.clientPods[account], types.NamespacedName{Namespace: g.namespace, Name: account + "-client"})
	return dial(from.Namespace, from.Name, "client", address)
}

// client returns a Kafka client that connects through an account's pod.
func (g *securedCluster) client(t *testing.T, account string, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	c, err := kgo.NewClient(append([]kgo.Opt{
		kgo.SeedBrokers(g.bootstrap...), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()), kgo.MetadataMinAge(200 * time.Millisecond),
		kgo.Dialer(func(ctx context.Context, _, address string) (net.Conn, error) {
			connection, err := g.connect(account, address)
			if err != nil || g.pairs == nil {
				return connection, err
			}
			return g.login(ctx, account, connection)
		}),
	}, options...)...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// Behind a sidecar every connection has the same address and no principal, so an authorizer can
// only allow all or none. That includes the other nodes.
func TestMeshIdentityACLs(t *testing.T) {
	for _, l := range layouts {
		t.Run(l.title, func(t *testing.T) {
			claim := prove(t, identities, "ACLs apply to service accounts: "+l.title)
			claim.ran("Kafka " + kafkaNewest)
			claim.half(t, without, l.failure, func(t *testing.T, namespace string) {
				g := l.apply(t, namespace)
				waitForLog(t, namespace, g.pods[len(g.pods)-1], "kafka", l.logLine)
			})
			claim.half(t, with, "one account can write, read, join its group, run transactions and create a topic, and another can do none of these; no request is ANONYMOUS",
				func(t *testing.T, namespace string) {
					g := l.apply(t, namespace)
					g.ready(t)
					g.grant(t, l.brokers)
					g.allowsAndDenies(t)
					if !l.separate {
						g.endures(t)
					}
					g.assertNoAnonymous(t)
				})
		})
	}
}

// grant creates a topic and gives alice access. bob gets only Describe, so that each of that
// account's other operations is denied on its own ACL.
func (g *securedCluster) grant(t *testing.T, replicas int) {
	t.Helper()
	admin := kadm.NewClient(g.client(t, nodes))
	// The first request waits until all brokers have registered.
	eventually(t, "the topic", func(ctx context.Context) error {
		created, err := admin.CreateTopic(ctx, 2, int16(replicas), nil, "orders")
		if errors.Is(created.Err, kerr.TopicAlreadyExists) {
			return nil
		}
		return errors.Join(err, created.Err)
	})
	alices, bobs := g.principal(alice), g.principal(bob)
	for _, acl := range []*kadm.ACLBuilder{
		kadm.NewACLs().Topics("orders").Groups("alice").TransactionalIDs("alice").
			Operations(kadm.OpWrite, kadm.OpRead, kadm.OpDescribe).Allow(alices),
		kadm.NewACLs().Topics("alice-").ResourcePatternType(kadm.ACLPatternPrefixed).Operations(kadm.OpCreate).Allow(alices),
		kadm.NewACLs().Topics("orders").Groups("alice").TransactionalIDs("alice").Operations(kadm.OpDescribe).Allow(bobs),
	} {
		results, err := admin.CreateACLs(t.Context(), acl.AllowHosts("*"))
		if err != nil {
			t.Fatal(err)
		}
		for _, result := range results {
			if result.Err != nil {
				t.Fatalf("an ACL for %s: %v", result.Principal, result.Err)
			}
		}
	}
}

// acts are the operations under test, each with the error that Kafka returns when it is denied.
var acts = []struct {
	name string
	do   func(ctx context.Context, t *testing.T, g *securedCluster, account string) error
	deny error
}{
	{"produce", produce, kerr.TopicAuthorizationFailed},
	{"consume", consume, kerr.TopicAuthorizationFailed},
	{"join a group", join, kerr.GroupAuthorizationFailed},
	{"run a transaction", transact, kerr.TransactionalIDAuthorizationFailed},
	// Brokers forward this request to the controller, with the client's principal.
	{"create a topic", createTopic, kerr.TopicAuthorizationFailed},
}

func (g *securedCluster) allowsAndDenies(t *testing.T) {
	t.Helper()
	for _, act := range acts {
		eventually(t, alice+" may "+act.name, func(ctx context.Context) error { return act.do(ctx, t, g, alice) })
		if err := act.do(t.Context(), t, g, bob); !errors.Is(err, act.deny) {
			t.Errorf("%s may not %s, and got %v", bob, act.name, err)
		}
	}
}

func produce(ctx context.Context, t *testing.T, g *securedCluster, account string) error {
	c := g.client(t, account, kgo.DefaultProduceTopic("orders"), kgo.DisableIdempotentWrite())
	defer c.Close()
	return c.ProduceSync(ctx, kgo.StringRecord("of "+account)).FirstErr()
}

func consume(ctx context.Context, t *testing.T, g *securedCluster, account string) error {
	return read(ctx, g.client(t, account, kgo.ConsumeTopics("orders")))
}

func join(ctx context.Context, t *testing.T, g *securedCluster, account string) error {
	return read(ctx, g.client(t, account, kgo.ConsumeTopics("orders"), kgo.ConsumerGroup("alice")))
}

// read waits for a record or an error.
func read(ctx context.Context, c *kgo.Client) error {
	defer c.Close()
	fetches := c.PollRecords(ctx, 1)
	if fetches.NumRecords() > 0 {
		return nil
	}
	return errors.Join(fetches.Err(), errors.New("there was no record"))
}

func transact(ctx context.Context, t *testing.T, g *securedCluster, account string) error {
	c := g.client(t, account, kgo.DefaultProduceTopic("orders"), kgo.TransactionalID("alice"))
	defer c.Close()
	if err := c.BeginTransaction(); err != nil {
		return err
	}
	if err := c.ProduceSync(ctx, kgo.StringRecord("of "+account)).FirstErr(); err != nil {
		return err
	}
	return c.EndTransaction(ctx, kgo.TryCommit)
}

func createTopic(ctx context.Context, t *testing.T, g *securedCluster, account string) error {
	c := g.client(t, account)
	defer c.Close()
	created, err := kadm.NewClient(c).CreateTopic(ctx, 1, 1, nil, "alice-topic")
	if errors.Is(created.Err, kerr.TopicAlreadyExists) && account == alice {
		return nil
	}
	return errors.Join(err, created.Err)
}

// assertNoAnonymous checks the authorizer logs of all nodes for User:ANONYMOUS.
func (g *securedCluster) assertNoAnonymous(t *testing.T) {
	t.Helper()
	decisions := 0
	for _, pod := range g.pods {
		text, err := logs(t.Context(), g.namespace, pod, "kafka")
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(text) {
			if strings.Contains(line, "Principal = User:spiffe://") {
				decisions++
			}
			if strings.Contains(line, "User:ANONYMOUS") {
				t.Errorf("%s: %s", pod, line)
			}
		}
	}
	if decisions == 0 {
		t.Error("the authorizers have decided nothing")
	}
}
