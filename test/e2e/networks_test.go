package e2e

// Proves: companions/across_networks.go workload/across_networks.go internal/network/advertise internal/network/multicluster docs/multicluster.md

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

var provesNetworks = flag.Bool("networks", false, "enables TestClientOnAnotherNetwork")

// networkSteps run in this order. Their names and outcomes go into the proof.
var networkSteps = []struct {
	name    string
	run     func(*twoNetworks, *testing.T)
	outcome string
}{
	{"Write from the other network", (*twoNetworks).writesToEachBroker, "each of the three brokers acknowledges a record, under an ACL for the client's own service account and the enforced AuthorizationPolicy"},
	{"Read the proxies' statistics", (*twoNetworks).passesGateway, "the client's only endpoint for each broker is the gateway, which counts connections to each broker's pod"},
	{"Write as another account", (*twoNetworks).deniesOthers, "each broker returns `TOPIC_AUTHORIZATION_FAILED`"},
	{"Ask `can-connect`", (*twoNetworks).agrees, "yes with the client's principal, from the cluster and from the guide's files"},
	{"Use a pod's name", (*twoNetworks).lacksPodNames, "istiod's name table has it on the brokers' network only, and `can-connect` says no"},
	{"Narrow the Gateway's hosts", (*twoNetworks).needsCoveringGateway, "connections fail, and `can-connect` says no"},
	{"Admit the client but not the gateway in a NetworkPolicy", (*twoNetworks).needsGatewayIngress, "connections fail, and `can-connect` says no"},
	{"Create the copies in the brokers' cluster", (*twoNetworks).rejectsCopies, "it fails, and the Services keep their selectors; in another namespace the API server accepts them"},
	{"Audit both contexts", (*twoNetworks).auditsOnce, "the audit recognizes one cluster, and reports no collision"},
}

const networksHeading = "\n## Other networks\n"

const networksSection = networksHeading + `
` + "`make e2e-networks`" + ` writes this section when [TestClientOnAnotherNetwork](../test/e2e/networks_test.go) passes. It ran the commands of [the guide](../docs/multicluster.md) with
%s, and Kafka ` + kafkaNewest + `.

| step | outcome |
|---|---|
%s
One Kubernetes cluster stands in for two: brokers and clients have different ` + "`topology.istio.io/network`" + ` labels, so istiod routes between them as it does between clusters.
The gateway is a real Istio gateway on stock Envoy, and its cluster IP stands in for a load balancer's address. The client resolves the real Services, not the copies.
`

func TestClientOnAnotherNetwork(t *testing.T) {
	if !*provesNetworks {
		t.Skip("run it with make e2e-networks")
	}
	n := startTwoNetworks(t)
	var rows strings.Builder
	for _, step := range networkSteps {
		t.Run(step.name, func(t *testing.T) {
			step.run(n, t)
			fmt.Fprintf(&rows, "| %s | %s |\n", step.name, step.outcome)
		})
	}
	if t.Failed() || *proofFile == "" || strings.Count(rows.String(), "\n") < len(networkSteps) {
		return
	}
	versions, err := versionsOfCluster(t.Context())
	if err == nil {
		err = writeSection(networksHeading, fmt.Sprintf(networksSection, versions, rows.String()))
	}
	if err != nil {
		t.Fatal(err)
	}
}

// twoNetworks is examples/identity with the brokers on network north and the clients on south.
type twoNetworks struct {
	*securedCluster
	// directory has the copy of the example, gateway is the gateway's namespace, and address its IP.
	directory, gateway, address string
}

// labelNetworks copies the example, and makes a kubeconfig with two contexts for the one cluster.
const labelNetworks = `cp *.yaml %[1]s
kubectl config view --raw --minify --flatten > %[1]s/kubeconfig
cd %[1]s
for name in north south; do
  kubectl --kubeconfig kubeconfig config set-context $name \
    --cluster "$(kubectl config view --minify -o 'jsonpath={.clusters[0].name}')" --user "$(kubectl config view --minify -o 'jsonpath={.users[0].name}')"
done
sed -i -E 's|^(      labels: \{app: [a-z]+)\}|\1, topology.istio.io/network: north}|' kafka.yaml
sed -i -E 's|^(      labels: \{app: [a-z]+)\}|\1, topology.istio.io/network: south}|' clients.yaml`

func startTwoNetworks(t *testing.T) *twoNetworks {
	t.Helper()
	n := &twoNetworks{directory: t.TempDir(), gateway: newNamespace(t, without)}
	succeeds(t, fmt.Sprintf(labelNetworks, n.directory))
	for _, name := range []string{"kafka", "shop"} {
		namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{halfLabel: string(with), "istio-injection": "enabled"}}}
		create(t, namespace)
		t.Cleanup(func() { deleteNamespace(t, namespace) })
	}
	haveSecret(t, "kafka")
	apply(t, n.gateway, "networks.yaml", map[string]any{"Version": kafkaNewest, "Networks": []string{"north", "south"}})
	n.address = succeeds(t, "kubectl get service gateway -o 'jsonpath={.spec.clusterIP}' -n "+n.gateway)
	succeeds(t, fmt.Sprintf(`kubectl patch service gateway -n %s --subresource status -p '{"status": {"loadBalancer": {"ingress": [{"ip": %q, "ipMode": "Proxy"}]}}}'`, n.gateway, n.address))

	succeeds(t, n.guide(t, "sluice companions"), "for the clients' cluster written to remote.yaml")
	succeeds(t, n.guide(t, "sluice inject"), "CLIENTS://POD-mesh.kafka.svc.cluster.local:9092")
	succeeds(t, n.guide(t, "north apply"), "service/kafka-2-mesh created", "authorizationpolicy")
	succeeds(t, n.script("kubectl apply -f clients.yaml"))
	succeeds(t, strings.Replace(fmt.Sprintf(adminPod, "kafka"), "{name: admin,", "{name: admin, labels: {topology.istio.io/network: north},", 1))
	succeeds(t, "kubectl rollout status -n kafka statefulset/kafka --timeout 6m")
	n.securedCluster = &securedCluster{
		namespace: "kafka", pods: []string{"kafka-0", "kafka-1", "kafka-2"}, bootstrap: []string{"bootstrap.kafka:9092"},
		clientPods: map[string]types.NamespacedName{alice: clientPod(t, "checkout"), bob: clientPod(t, "reports"), nodes: {Namespace: "kafka", Name: "admin"}},
	}
	meshed(t, n.gateway, "gateway")

	admin := kadm.NewClient(n.client(t, nodes))
	eventually(t, "a topic with a partition on each broker", func(ctx context.Context) error {
		if _, err := admin.CreateTopic(ctx, 3, 3, nil, "orders"); !errors.Is(err, kerr.TopicAlreadyExists) {
			return err
		}
		return nil
	})
	for _, acl := range []*kadm.ACLBuilder{
		kadm.NewACLs().Topics("orders").Operations(kadm.OpWrite).Allow(checkoutPrincipal),
		// Without Describe the client would never get as far as a broker.
		kadm.NewACLs().Topics("orders").Operations(kadm.OpDescribe).Allow(reportsPrincipal),
	} {
		if results, err := admin.CreateACLs(t.Context(), acl.AllowHosts("*").ResourcePatternType(kadm.ACLPatternLiteral)); err != nil || results[0].Err != nil {
			t.Fatal(results, err)
		}
	}
	return n
}

// script makes commands run in the copy of the example.
func (n *twoNetworks) script(commands string) string {
	return fmt.Sprintf("cd %s\nexport KUBECONFIG=$PWD/kubeconfig\n%s", n.directory, commands)
}

func (n *twoNetworks) guide(t *testing.T, text string) string {
	t.Helper()
	return n.script(documented(t, root+"/docs/multicluster.md", text))
}

// writeToLeaders writes to each partition until every broker has given the wanted answer.
func (n *twoNetworks) writeToLeaders(t *testing.T, account string, want error) {
	t.Helper()
	c := n.client(t, account, kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.DisableIdempotentWrite(), kgo.RecordDeliveryTimeout(30*time.Second))
	eventually(t, "an answer from each broker", func(ctx context.Context) error {
		metadata, err := kadm.NewClient(c).Metadata(ctx, "orders")
		if err != nil {
			return err
		}
		leaders := map[int32]bool{}
		for _, partition := range metadata.Topics["orders"].Partitions {
			switch err := c.ProduceSync(ctx, &kgo.Record{Topic: "orders", Partition: partition.Partition, Value: []byte(account)}).FirstErr(); {
			case errors.Is(err, want):
				leaders[partition.Leader] = true
			case err == nil:
				t.Fatalf("%s wrote to partition %d", account, partition.Partition)
			default:
				return err
			}
		}
		if len(leaders) < len(n.pods) {
			return errors.Join(fmt.Errorf("only the brokers %v lead a partition", leaders), metadata.Topics["orders"].Err)
		}
		return nil
	})
}

func (n *twoNetworks) writesToEachBroker(t *testing.T) { n.writeToLeaders(t, alice, nil) }

func (n *twoNetworks) deniesOthers(t *testing.T) {
	n.writeToLeaders(t, bob, kerr.TopicAuthorizationFailed)
}

// usedEndpoints returns the addresses of a proxy's cluster, and whether all have had a connection.
func usedEndpoints(t *testing.T, namespace, pod, cluster string) (addresses string, used bool) {
	t.Helper()
	text, err := run(t.Context(), namespace, pod, proxy, "pilot-agent", "request", "GET", "clusters")
	if err != nil {
		t.Fatal(err)
	}
	used = true
	for _, found := range regexp.MustCompile(regexp.QuoteMeta(cluster)+`::(\S+)::cx_total::(\d+)`).FindAllStringSubmatch(text, -1) {
		t.Logf("%s: %s", pod, found[0])
		addresses, used = addresses+found[1], used && found[2] != "0"
	}
	return addresses, used
}

func (n *twoNetworks) passesGateway(t *testing.T) {
	for _, name := range n.pods {
		pod, err := getPod(t.Context(), "kafka", name)
		if err != nil {
			t.Fatal(err)
		}
		host := name + "-mesh.kafka.svc.cluster.local"
		if to, used := usedEndpoints(t, "shop", n.clientPods[alice].Name, "outbound|9092||"+host); to != n.address+":15443" || !used {
			t.Errorf("the client reaches %s at %q, used: %t", host, to, used)
		}
		if to, used := usedEndpoints(t, n.gateway, "gateway", "outbound_.9092_._."+host); to != pod.Status.PodIP+":9092" || !used {
			t.Errorf("the gateway reaches %s at %q, used: %t", host, to, used)
		}
	}
}

const askBootstrap = "sluice can-connect -n shop deploy/checkout bootstrap.kafka:9092"

func (n *twoNetworks) agrees(t *testing.T) {
	for _, script := range []string{askBootstrap, n.guide(t, "sluice can-connect")} {
		succeeds(t, script, "yes: checkout can connect as "+checkoutPrincipal, "through east-west gateway "+n.gateway+"/gateway at "+n.address+":15443")
	}
}

// CoreDNS knows every pod of the one cluster, so only the name table shows what another cluster lacks.
func (n *twoNetworks) lacksPodNames(t *testing.T) {
	for network, want := range map[string]bool{"north": true, "south": false} {
		meshed(t, n.gateway, "names-"+network)
		table, err := attemptScript(t.Context(), fmt.Sprintf("kubectl exec -n %s deploy/istiod -- pilot-discovery request GET '/debug/ndsz?proxyID=names-%s.%s'", meshNamespace, network, n.gateway))
		if err != nil || !strings.Contains(table, `"kafka-0-mesh.kafka.svc.cluster.local"`) || strings.Contains(table, `"kafka-0.kafka.kafka.svc.cluster.local"`) != want {
			t.Errorf("the name table on %s should have the pod's name: %t\n%s\n%v", network, want, table, err)
		}
	}
	fails(t, "sluice can-connect -n shop deploy/checkout kafka-0.kafka.kafka.svc:9092", "no: the names of headless Service kafka do not cross from network north to network south")
}

// connects waits until new connections from the other network succeed, or fail.
func (n *twoNetworks) connects(t *testing.T, want bool) {
	t.Helper()
	eventually(t, fmt.Sprintf("the client connects: %t", want), func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
		defer cancel()
		c := n.client(t, alice)
		defer c.Close()
		if err := c.Ping(ctx); (err == nil) != want {
			return errors.Join(fmt.Errorf("connected: %t", err == nil), err)
		}
		return nil
	})
}

// blockedBy checks that a change blocks the client for the reason that can-connect gives, until it is undone.
func (n *twoNetworks) blockedBy(t *testing.T, change, undo, reason string) {
	t.Helper()
	succeeds(t, change)
	n.connects(t, false)
	fails(t, askBootstrap, reason)
	succeeds(t, undo)
	n.connects(t, true)
}

func (n *twoNetworks) needsCoveringGateway(t *testing.T) {
	hosts := `kubectl patch gateway.networking.istio.io cross-network -n ` + n.gateway + ` --type json -p '[{"op": "replace", "path": "/spec/servers/0/hosts/0", "value": %q}]'`
	n.blockedBy(t, fmt.Sprintf(hosts, "*.shop.svc.cluster.local"), fmt.Sprintf(hosts, "*.local"), "has no AUTO_PASSTHROUGH server for bootstrap.kafka.svc.cluster.local")
}

func (n *twoNetworks) needsGatewayIngress(t *testing.T) {
	n.blockedBy(t, `kubectl apply -f - <<EOF
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: clients, namespace: kafka}
spec:
  podSelector: {}
  ingress:
    - from: [{namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: [kafka, shop]}]}}]
EOF`, "kubectl delete networkpolicy -n kafka clients", "no: NetworkPolicy kafka/clients does not allow ingress of kafka from east-west gateway")
}

func (n *twoNetworks) rejectsCopies(t *testing.T) {
	fails(t, n.guide(t, "south create"), `services "bootstrap" already exists`, `services "kafka-2-mesh" already exists`)
	succeeds(t, "kubectl get service -n kafka kafka-2-mesh -o 'jsonpath={.spec.selector}'", "kafka-2")
	succeeds(t, n.script("sed 's/namespace: kafka$/namespace: shop/; s/^  name: kafka$/  name: kafka-copies/' remote.yaml | kubectl create --dry-run=server -f -"),
		"namespace/kafka-copies created", "service/bootstrap created", "service/kafka-2-mesh created")
}

func (n *twoNetworks) auditsOnce(t *testing.T) {
	output, _ := attemptScript(t.Context(), n.guide(t, "sluice audit"))
	t.Log(output)
	if !strings.Contains(output, "contexts north and south are the same cluster") || strings.Contains(output, "audit/merged-service") || strings.Contains(output, "audit/shared-super-user") {
		t.Error("the audit compares the cluster with itself")
	}
}
