package e2e

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// operatedNodes is how many nodes an operator makes.
const operatedNodes = 3

// operated is how an operator makes brokers of its resource. It decides what they read, so that only the resource can
// bring them the identity. Its own clients know nothing of it, and go on.
type operated struct {
	// resource is the manifest that a person writes, and pods that of what becomes of it.
	resource, pods string
	// port is that on which nodes, and the operator's own clients, speak TLS with each other.
	port int
	// configure writes what a node reads.
	configure func(t *testing.T, c *configuration, resource *unstructured.Unstructured)
	// migrate takes the resource through the earlier migration phases, if there are any.
	migrate func(t *testing.T, namespace string, resource *unstructured.Unstructured) *unstructured.Unstructured
}

// proves compares clients in the mesh, and the operator's own, with the resource as it is written and with what
// sluice inject makes of it.
func (o operated) proves(t *testing.T, c *claim) {
	t.Helper()
	c.ran("Kafka " + kafkaNewest)
	c.half(t, without, "whoever comes by the mesh is ANONYMOUS: an account may not write, although an ACL allows it", func(t *testing.T, namespace string) {
		clients, operator := o.operate(t, namespace, render(t, namespace, o.resource, nil)[0])
		operator.grant(t, operatedNodes)
		if err := produce(t.Context(), t, clients, alice); !errors.Is(err, kerr.TopicAuthorizationFailed) {
			t.Errorf("%s got %v", alice, err)
		}
	})
	c.half(t, with, "with what `sluice inject` makes of the resource, one account may write, read, join its group, run transactions and create a topic, another may do none of it",
		func(t *testing.T, namespace string) {
			resources := render(t, namespace, o.resource, nil)
			if o.migrate != nil {
				resources[0] = o.migrate(t, namespace, resources[0])
			}
			clients, operator := o.operate(t, namespace, withIdentity(t, namespace, resources)[0])
			operator.grant(t, operatedNodes)
			clients.allowsAndDenies(t)
			if err := produce(t.Context(), t, operator, nodes); err != nil {
				t.Errorf("the operator's own client got %v", err)
			}
		})
}

// operate makes of a resource what the operator does, and returns the cluster as clients in the mesh see it,
// and as the operator's own do.
func (o operated) operate(t *testing.T, namespace string, resource *unstructured.Unstructured) (clients, operator *guarded) {
	t.Helper()
	haveSecret(t, namespace)
	authority, pairs := signed(t, server)
	create(t, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "certificates"}, StringData: map[string]string{"ca.pem": authority, "pair.pem": pairs[server]},
	})
	clients = &guarded{namespace: namespace, accounts: []string{nodes, alice, bob}}
	apply(t, namespace, "kafka-client.yaml", map[string]any{"Version": kafkaNewest, "Accounts": clients.accounts})
	for i := range operatedNodes {
		clients.pods = append(clients.pods, fmt.Sprintf("kafka-%d", i))
	}
	operator = &guarded{namespace: namespace, accounts: clients.accounts, pods: clients.pods, authority: authority, pairs: pairs}
	var made []map[string]any
	for i, pod := range clients.pods {
		clients.bootstrap = append(clients.bootstrap, clients.address(pod, 9092))
		operator.bootstrap = append(operator.bootstrap, operator.address(pod, o.port))
		c := &configuration{cluster: operator, node: i}
		o.configure(t, c, resource)
		made = append(made, map[string]any{"Name": pod, "Number": i, "Configuration": c.text()})
	}
	apply(t, namespace, o.pods, map[string]any{"Version": kafkaNewest, "Nodes": made})
	clients.ready(t)
	return clients, operator
}

// configuration is what a node reads, in the making. An operator's certificates have the names of their pods, these
// have one for all.
type configuration struct {
	cluster                                 *guarded
	node                                    int
	lines, listeners, advertised, protocols []string
}

func (c *configuration) add(format string, values ...any) {
	c.lines = append(c.lines, fmt.Sprintf(format, values...))
}

func (c *configuration) listen(name string, port int, protocol string) {
	name = strings.ToUpper(name)
	c.listeners = append(c.listeners, fmt.Sprintf("%s://0.0.0.0:%d", name, port))
	c.advertised = append(c.advertised, name+"://"+c.cluster.address(c.cluster.pods[c.node], port))
	c.protocols = append(c.protocols, name+":"+protocol)
}

// present gives a listener a key store, which the one for the mesh does not read.
func (c *configuration) present(listener string) {
	c.add("listener.name.%s.ssl.keystore.type=PEM", listener)
	c.add("listener.name.%s.ssl.keystore.location=/certificates/pair.pem", listener)
}

// demand makes a listener know its clients by certificates.
func (c *configuration) demand(listener string) {
	c.add("listener.name.%s.ssl.truststore.type=PEM", listener)
	c.add("listener.name.%s.ssl.truststore.location=/certificates/ca.pem", listener)
	c.add("listener.name.%s.ssl.client.auth=required", listener)
}

// among names the listeners over which controllers and brokers reach each other.
func (c *configuration) among(controllers string, port int, brokers string) {
	var voters []string
	for i, pod := range c.cluster.pods {
		voters = append(voters, fmt.Sprintf("%d@%s", i, c.cluster.address(pod, port)))
	}
	c.add("controller.listener.names=%s", strings.ToUpper(controllers))
	c.add("controller.quorum.voters=%s", strings.Join(voters, ","))
	c.add("inter.broker.listener.name=%s", strings.ToUpper(brokers))
}

func (c *configuration) text() string {
	c.add("node.id=%d", c.node)
	c.add("process.roles=broker,controller")
	c.add("listeners=%s", strings.Join(c.listeners, ","))
	c.add("advertised.listeners=%s", strings.Join(c.advertised, ","))
	c.add("listener.security.protocol.map=%s", strings.Join(c.protocols, ","))
	c.add("ssl.endpoint.identification.algorithm=")
	c.add("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer")
	c.add("super.users=User:CN=%s", server)
	c.add("log.dirs=/tmp/data")
	// A node that finds no quorum within a minute ends. On a slow machine they would miss each other for ever.
	c.add("initial.broker.registration.timeout.ms=600000")
	c.add("offsets.topic.replication.factor=%d", operatedNodes)
	c.add("offsets.topic.num.partitions=2")
	c.add("transaction.state.log.replication.factor=%d", operatedNodes)
	c.add("transaction.state.log.num.partitions=2")
	c.add("transaction.state.log.min.isr=1")
	c.add("group.initial.rebalance.delay.ms=0")
	return strings.Join(c.lines, "\n") + "\n"
}

// numberIn reads a field of a resource: JSON has no integers.
func numberIn(t *testing.T, fields map[string]any, name string) (number int) {
	t.Helper()
	if _, err := fmt.Sscan(fmt.Sprint(fields[name]), &number); err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return number
}
