package live

import (
	"crypto/tls"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"k8s.io/client-go/rest"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/internal/kafka/kafkatest"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// brokerPod returns a pod of the StatefulSet NAMESPACE/NAME, with properties as NAME=VALUE.
func brokerPod(t *testing.T, set, labels string, properties ...string) *Broker {
	t.Helper()
	namespace, name, _ := strings.Cut(set, "/")
	var env strings.Builder
	for _, property := range append(properties, "process.roles=broker", "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer") {
		name, value, _ := strings.Cut(property, "=")
		fmt.Fprintf(&env, "{name: KAFKA_%s, value: %q}, ", strings.ToUpper(strings.ReplaceAll(name, ".", "_")), value)
	}
	root := documenttest.Parse(t, fmt.Sprintf(`apiVersion: v1
kind: Pod
metadata: {name: %[2]s-0, namespace: %[1]s, labels: {%[3]s}, ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: %[2]s, controller: true}]}
spec:
  serviceAccountName: nodes
  subdomain: headless
  containers: [{name: kafka, image: "apache/kafka:4.1.0", env: [%[4]s]}]
`, namespace, name, labels, env.String()))
	return withPods(nil, inventoryOf(t, &Broker{Workload: &workload.Workload{Root: root}}).Clusters[0]).Pods[0]
}

func inventoryOf(t *testing.T, brokers ...*Broker) *inventory.Inventory {
	t.Helper()
	running := system.Live{Settings: settings.Default(), State: surroundings.None{}}
	for _, one := range brokers {
		running.Pods = append(running.Pods, pipeline.Request{Root: one.Root, SkipMutators: true})
	}
	return system.Load(running.OnlyPods()).Inventory(t.Context())
}

func TestChoosingACluster(t *testing.T) {
	const shared, local = "controller.quorum.voters=1@controller:9093", "controller.quorum.voters=1@localhost:9093"
	all := inventoryOf(t,
		brokerPod(t, "events/hot", "", shared), brokerPod(t, "events/cold", "", shared), brokerPod(t, "logs/hot", "", shared),
		brokerPod(t, "test/one", "", local), brokerPod(t, "test/two", "", local),
	)
	inTest := func(c *inventory.Cluster) bool { return c.Namespace == "test" }
	for _, test := range []struct {
		choice Choice
		want   string
	}{
		{Choice{}, "several Kafka clusters (events/cold, logs/hot, test/one, test/two)"},
		{Choice{Name: "events/hot"}, "chose events/cold"},
		{Choice{Name: "hot"}, "several Kafka clusters (events/cold, logs/hot)"},
		{Choice{Name: "hot", Namespace: "logs"}, "chose logs/hot"},
		{Choice{Name: "two", Namespace: "shop"}, "chose test/two"},
		{Choice{Namespace: "logs", Preferred: inTest}, "several Kafka clusters (test/one, test/two)"},
		{Choice{Name: "cold", Preferred: inTest}, "chose events/cold"},
		{Choice{Name: "logs/logs"}, "chose logs/hot"},
		{Choice{Name: "test/test"}, "several Kafka clusters (test/one, test/two)"},
		{Choice{Name: "shop/shop"}, "shop/shop has no broker pods"},
		{Choice{Name: "logs/cold"}, "logs/cold has no broker pods"},
	} {
		chosen, err := test.choice.among(all)
		if got := fmt.Sprint("chose ", chosen, err); !strings.Contains(got, test.want) {
			t.Errorf("%+v: %s", test.choice, got)
		}
	}
}

// securityOf returns the options of a client with a password, if the protocol has SASL.
func securityOf(protocol string) (options kafka.Options) {
	if strings.HasSuffix(protocol, "SSL") {
		options.TLS = &tls.Config{}
	}
	if strings.HasPrefix(protocol, "SASL") {
		options.SASL = plain.Auth{}.AsMechanism()
	}
	return options
}

func TestATokenIsOnlyRequestedInTheBrokersNamespace(t *testing.T) {
	for superUsers, want := range map[string]string{
		"User:system:serviceaccount:kube-system:admin;User:system:serviceaccount:events:ops": "User:system:serviceaccount:events:ops",
		"User:system:serviceaccount:kube-system:admin":                                       "",
	} {
		b := brokerPod(t, "events/kafka", "", "super.users="+superUsers, "listeners=USERS://:9092,TOKENS://:9093", "listener.security.protocol.map=USERS:SASL_SSL,TOKENS:SASL_SSL",
			"listener.name.tokens.sasl.enabled.mechanisms=OAUTHBEARER", "sasl.oauthbearer.expected.issuer=https://kubernetes.default.svc",
			"listener.name.tokens.oauthbearer.sasl.server.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler")
		chosen, err := b.chooseListener("", kafka.Options{TLS: &tls.Config{}, NeedsToken: true})
		if err != nil || chosen.Name != "TOKENS" {
			t.Fatalf("chose %s, with the error %v", chosen, err)
		}
		if principal, _, err := b.tokenSource(&rest.Config{}, chosen); principal != want || (err != nil) != (want == "") {
			t.Errorf("%s: acts as %q, with the error %v", superUsers, principal, err)
		}
	}
}

func TestChoosingAListener(t *testing.T) {
	b := brokerPod(t, "events/kafka", "sluice.dev/identity-9090: mesh, sluice.dev/identity-9095: mesh",
		"listeners=CONTROLLER://:9090,REPLICATION://:9091,OPEN://:9092,TLS://:9093,MESH://:9095", "advertised.listeners=TLS://tls.example.org:443",
		"listener.security.protocol.map=CONTROLLER:SSL,REPLICATION:SSL,OPEN:PLAINTEXT,TLS:SSL,MESH:SSL",
		"controller.listener.names=CONTROLLER", "inter.broker.listener.name=REPLICATION")
	for _, test := range []struct{ wanted, protocol, want string }{
		{"", "PLAINTEXT", "MESH:9095 (mesh identity)"},
		{"open", "PLAINTEXT", "OPEN:9092 (PLAINTEXT)"},
		{"", "SSL", "TLS:9093 (SSL) as tls.example.org"},
		{"9091", "SSL", "REPLICATION:9091 (SSL) as kafka-0.headless.events.svc.cluster.local"},
		{"tls", "PLAINTEXT", "pass the client properties with --command-config"},
		{"controller", "PLAINTEXT", "has no client listener controller"},
		// Credentials are never replaced by the super user's, or sent without the TLS that they ask for.
		{"", "SASL_SSL", "sets security.protocol=SASL_SSL, but"},
		{"mesh", "SSL", "sets security.protocol=SSL, but"},
	} {
		chosen, err := b.chooseListener(test.wanted, securityOf(test.protocol))
		got := chosen.String() + " as " + b.serverName(chosen)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, test.want) {
			t.Errorf("%+v: %s", test, got)
		}
	}
}

func TestAdministratorIsASuperUser(t *testing.T) {
	const domains, own, admin = "sluice.identity.trust.domains=corp", "spiffe://corp/ns/events/sa/nodes", "spiffe://corp/ns/ops/sa/admin"
	for _, test := range []struct {
		properties    []string
		id, principal string
	}{
		{[]string{domains, "sluice.identity.self=" + own, "super.users=User:" + admin + ";User:" + own}, own, own},
		{[]string{domains, "super.users=User:CN=operator;User:spiffe://other/ns/a/sa/b;User:" + admin}, admin, admin},
		{[]string{domains, "sluice.identity.principal.name={namespace}/{service-account}", "super.users=User:CN=operator;User:ops/admin"}, admin, "ops/admin"},
		{[]string{domains, "super.users=User:CN=operator"}, own, own},
	} {
		b := brokerPod(t, "events/kafka", "", test.properties...)
		if id, principal := b.administrator(); id.String() != test.id || principal != "User:"+test.principal {
			t.Errorf("%q: %s as %s", test.properties, id, principal)
		}
		if got := (&Cluster{Pods: []*Broker{b}}).Naming()("ops", "admin"); got != "User:"+admin && got != "User:"+test.principal {
			t.Errorf("%q: an account is named %s", test.properties, got)
		}
	}
}

func TestADenialNamesItsRemedy(t *testing.T) {
	const admin, other = "User:spiffe://corp/ns/ops/sa/admin", "User:spiffe://corp/ns/events/sa/nodes"
	b := brokerPod(t, "events/kafka", "", "super.users="+admin)
	for _, test := range []struct {
		operated        bool
		principal, want string
	}{
		{true, other, "sluice inject --super-user"},
		{false, other, "add " + other + " to super.users"},
		{true, admin, "wait until all brokers and controllers have restarted"},
		{true, "", "--command-config"},
	} {
		b.Authorization.Operated = test.operated
		connection := &Connection{remedy: b.remedyFor(test.principal)}
		if err := connection.Explain(kafka.ErrPermissionDenied); !errors.Is(err, kafka.ErrPermissionDenied) || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%+v: %v", test, err)
		}
		if err := connection.Explain(kafka.ErrNoAuthorizer); err.Error() != kafka.ErrNoAuthorizer.Error() {
			t.Errorf("another error got a remedy: %v", err)
		}
	}
}

func TestPropertiesThatOnlyTheRunningBrokerSetsAreOutdated(t *testing.T) {
	address := kafkatest.Start(t, func(_ kmsg.Request, response kmsg.Response) bool {
		if response, is := response.(*kmsg.DescribeConfigsResponse); is {
			response.Resources = []kmsg.DescribeConfigsResponseResource{{
				Configs: []kmsg.DescribeConfigsResponseResourceConfig{{Name: kafka.SuperUsersProperty}, {Name: kafka.AllowIfNoneProperty}},
			}}
		}
		return true
	})
	client, err := kafka.Connect(kafka.Options{Bootstrap: []string{address}})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	cluster := &Cluster{Pods: []*Broker{brokerPod(t, "events/kafka", "", "super.users=User:admin")}}
	if got := cluster.Outdated(t.Context(), client); len(got) != 1 || got[0] != kafka.AllowIfNoneProperty {
		t.Errorf("got %q", got)
	}
}
