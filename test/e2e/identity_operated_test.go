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

// operatedNodes is the number of nodes that the simulated operator creates.
const operatedNodes = 3

// operated simulates an operator. The operator generates the broker config, so mesh identity must
// come from its resource. The operator's own clients must keep working.
type operated struct {
	// resource is the user's manifest, and pods is the manifest of the objects that the operator
	// would create.
	resource, pods string
	// port is the TLS port of the nodes and the operator's own clients.
	port int
	// servicePerPod is as in securedCluster.
	servicePerPod bool
	// settled checks the pods that run with the output of sluice inject, if it is not nil.
	settled func(t *testing.T, namespace string, pods []string)
	// configure generates a node's broker config.
	configure func(t *testing.T, c *configuration, resource *unstructured.Unstructured)
	// migrate takes the resource through the earlier migration phases, if there are any.
	migrate func(t *testing.T, namespace string, resource *unstructured.Unstructured) *unstructured.Unstructured
}

// proves checks mesh clients and the operator's clients, with the original resource and with the
// output of sluice inject.
func (o operated) proves(t *testing.T, c *claim) {
	t.Helper()
	c.ran("Kafka " + kafkaNewest)
	c.half(t, without, "every mesh client is ANONYMOUS, so an account cannot write despite its ACL", func(t *testing.T, namespace string) {
		clients, operator := o.operate(t, namespace, render(t, namespace, o.resource, nil)[0])
		operator.grant(t, operatedNodes)
		if err := produce(t.Context(), t, clients, alice); !errors.Is(err, kerr.TopicAuthorizationFailed) {
			t.Errorf("%s got %v", alice, err)
		}
	})
	c.half(t, with, "after `sluice inject`, one account can write, read, join its group, run transactions and create a topic, and another can do none of these",
		func(t *testing.T, namespace string) {
			resources := render(t, namespace, o.resource, nil)
			if o.migrate != nil {
				resources[0] = o.migrate(t, namespace, resources[0])
			}
			clients, operator := o.operate(t, namespace, withIdentity(t, namespace, resources)[0])
			if o.settled != nil {
				o.settled(t, namespace, clients.pods)
			}
			operator.grant(t, operatedNodes)
			clients.allowsAndDenies(t)
			if err := produce(t.Context(), t, operator, nodes); err != nil {
				t.Errorf("the operator's own client got %v", err)
			}
		})
}

// operate creates the objects that the operator would, and returns the cluster for mesh clients and
// for the operator's clients.
func (o operated) operate(t *testing.T, namespace string, resource *unstructured.Unstructured) (clients, operator *securedCluster) {
	t.Helper()
	haveSecret(t, namespace)
	authority, pairs := signed(t, server)
	create(t, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "certificates"}, StringData: map[string]string{"ca.pem": authority, "pair.pem": pairs[server]},
	})
	clients = &securedCluster{namespace: namespace, accounts: []string{nodes, alice, bob}, servicePerPod: o.servicePerPod}
	apply(t, namespace, "kafka-client.yaml", map[string]any{"Version": kafkaNewest, "Accounts": clients.accounts})
	for i := range operatedNodes {
		clients.pods = append(clients.pods, fmt.Sprintf("kafka-%d", i))
	}
	operator = &securedCluster{namespace: namespace, accounts: clients.accounts, pods: clients.pods, authority: authority, pairs: pairs, servicePerPod: o.servicePerPod}
	var made []map[string]any
	for i, pod := range clients.pods {
		clients.bootstrap = append(clients.bootstrap, clients.address(pod, 9092))
		operator.bootstrap = append(operator.bootstrap, operator.address(pod, o.port))
		c := &configuration{cluster: operator, node: i}
		o.configure(t, c, resource)
		made = append(made, map[string]any{"Name": pod, "Number": i, "Configuration": c.text()})
	}
	apply(t, namespace, o.pods, map[string]any{"Version": kafkaNewest, "Nodes": made, "Resource": resource.Object})
	clients.ready(t)
	return clients, operator
}

// configuration builds a node's broker config. Unlike with a real operator, all nodes share one
// certificate.
type configuration struct {
	cluster                                 *securedCluster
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

// present gives a listener a keystore, which the mesh listener ignores.
func (c *configuration) present(listener string) {
	c.add("listener.name.%s.ssl.keystore.type=PEM", listener)
	c.add("listener.name.%s.ssl.keystore.location=/certificates/pair.pem", listener)
}

// demand makes a listener require client certificates.
func (c *configuration) demand(listener string) {
	c.add("listener.name.%s.ssl.truststore.type=PEM", listener)
	c.add("listener.name.%s.ssl.truststore.location=/certificates/ca.pem", listener)
	c.add("listener.name.%s.ssl.client.auth=required", listener)
}

// among sets the controller and inter-broker listeners.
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
	// By default a node exits after a minute without a quorum. On a slow machine the nodes would
	// never be up together.
	c.add("initial.broker.registration.timeout.ms=600000")
	c.add("offsets.topic.replication.factor=%d", operatedNodes)
	c.add("offsets.topic.num.partitions=2")
	c.add("transaction.state.log.replication.factor=%d", operatedNodes)
	c.add("transaction.state.log.num.partitions=2")
	c.add("transaction.state.log.min.isr=1")
	c.add("group.initial.rebalance.delay.ms=0")
	return strings.Join(c.lines, "\n") + "\n"
}

// numberIn reads an integer field, which JSON decodes as a float.
func numberIn(t *testing.T, fields map[string]any, name string) (number int) {
	t.Helper()
	if _, err := fmt.Sscan(fmt.Sprint(fields[name]), &number); err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return number
}
