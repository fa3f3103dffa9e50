package pipeline_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/network/migration"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
	"github.com/sluice-dev/sluice/workload"
)

// runningPods returns a pod for each letter of modes: s has a sidecar, n has none, and a is in ambient mode.
func runningPods(kind, owner, service, labels, modes, container string) string {
	var text strings.Builder
	for i, mode := range modes {
		sidecar, annotations := "", ""
		switch mode {
		case 's':
			sidecar = ", {name: istio-proxy, image: 'proxyv2:1.30.0'}"
		case 'a':
			annotations = mesh.RedirectionAnnotation + ": enabled"
		}
		name := fmt.Sprint(owner, "-", i)
		fmt.Fprintf(&text, `---
{apiVersion: v1, kind: Pod, status: {podIP: 10.%d.%d.%d}, spec: {hostname: %s, subdomain: %s, containers: [%s%s]},
 metadata: {name: %[4]s, namespace: data, labels: {%[8]s}, annotations: {%s}, ownerReferences: [{kind: %s, name: %s, controller: true}]}}
`, owner[0], len(owner), i+1, name, service, strings.ReplaceAll(container, "POD", name), sidecar, labels, annotations, kind, owner)
	}
	return text.String()
}

func serviceOf(name, app, clusterIP string, ports ...int) string {
	var list []string
	for _, port := range ports {
		list = append(list, fmt.Sprintf("{name: tcp-%d, port: %[1]d}", port))
	}
	return fmt.Sprintf("---\n{apiVersion: v1, kind: Service, metadata: {name: %s, namespace: data}, spec: {clusterIP: %s, selector: {app: %s}, ports: [%s]}}\n",
		name, clusterIP, app, strings.Join(list, ", "))
}

func kraftPods(name, modes string) string {
	return serviceOf(name, name, "None", 9092, 9093, 9094) + runningPods("StatefulSet", name, name, "app: "+name, modes, fmt.Sprintf(`{name: kafka, image: "apache/kafka:4.1.0", env: [
  {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}, {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: RAFT}, {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: PEERS},
  {name: KAFKA_LISTENERS, value: "PEERS://:9092,RAFT://:9093,APPS://:9094"}, {name: KAFKA_ADVERTISED_LISTENERS, value: "PEERS://POD.%s:9092,APPS://POD.%[1]s:9094"},
  {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "PEERS:PLAINTEXT,RAFT:PLAINTEXT,APPS:PLAINTEXT"},
  {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@%[1]s-0.%[1]s:9093,1@%[1]s-1.%[1]s:9093,2@%[1]s-2.%[1]s:9093"}]}`, name))
}

// onZooKeeper has brokers that advertise no address in their config, and reach ZooKeeper by a cluster IP.
func onZooKeeper(brokers, keepers string) string {
	return serviceOf("log", "log", "None", 9092) + serviceOf("zk", "zk", "None", 2888, 3888) + serviceOf("keeper", "zk", "10.96.0.9", 2181) +
		runningPods("StatefulSet", "log", "log", "app: log", brokers, `{name: kafka, image: "apache/kafka:3.9.1", env: [
  {name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092"}, {name: KAFKA_ZOOKEEPER_CONNECT, value: "keeper:2181"}]}`) +
		runningPods("StatefulSet", "zk", "zk", "app: zk", keepers, `{name: zk, image: "zookeeper:3.9.3", env: [
  {name: ZOO_SERVERS, value: "server.1=zk-0.zk:2888:3888;2181 server.2=zk-1.zk:2888:3888;2181 server.3=zk-2.zk:2888:3888;2181"}]}`)
}

func strimziPods(modes string) string {
	const labels = "strimzi.io/cluster: bus, strimzi.io/kind: Kafka, strimzi.io/name: bus-kafka, strimzi.io/pool-name: all, strimzi.io/broker-role: 'true', strimzi.io/controller-role: 'true', app: bus"
	return `---
{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: bus, namespace: data}, spec: {kafka: {listeners: [{name: plain, port: 9092, type: internal, tls: false}]}}}
---
{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: all, namespace: data, labels: {strimzi.io/cluster: bus}}, spec: {replicas: 3, roles: [broker, controller]}, status: {nodeIds: [0, 1, 2]}}
` + serviceOf("bus-kafka-brokers", "bus", "None", 8443, 9090, 9091, 9092) +
		runningPods("StrimziPodSet", "bus-all", "bus-kafka-brokers", labels, modes, `{name: kafka, image: "quay.io/strimzi/kafka:1.2.0-kafka-4.3.1", args: [/opt/kafka/kafka_run.sh]}`)
}

// cutsOf moves the pods of the named workloads to a mode, and returns what each restart cuts, as
// "WORKLOAD: ANSWER FROM>PORT", and the reasons.
func cutsOf(t *testing.T, text string, state surroundings.Surroundings, mode mesh.Mode, moved ...string) (cuts []string, reasons string) {
	t.Helper()
	var now, next []pipeline.Request
	for doc, err := range document.Read(document.NewFile("all.yaml", []byte(text))) {
		if err != nil {
			t.Fatal(err)
		}
		request := pipeline.Request{Root: doc.Root, SkipMutators: true}
		isPod := doc.Root.Get("kind").Text() == "Pod"
		if isPod {
			request.Replicas = workload.Replicas(request.Root)
		}
		now = append(now, request)
		if isPod && slices.Contains(moved, workload.OwnerOf(doc.Root).Name) {
			request.Root = migration.Replace(t.Context(), doc.Root, doc.Root, mode, state)
			request.Replicas = workload.Replicas(request.Root)
		}
		next = append(next, request)
	}
	build := func(requests []pipeline.Request) *pipeline.Network {
		network, err := pipeline.New(settings.Default(), state).Network(t.Context(), requests, nil, pipeline.Running)
		if err != nil {
			t.Fatal(err)
		}
		return network
	}
	var why []string
	after := build(next)
	after.MovesFrom(build(now), "")
	for _, member := range after.Members {
		for _, c := range after.DuringRestart(t.Context(), member) {
			cuts = append(cuts, fmt.Sprintf("%s: %s %s>%d", member.Object.Name, c.Answer, c.From.Object.Name, c.Port))
			why = append(why, c.Because+": "+c.Fix+"\n")
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(cuts))), strings.Join(why, "")
}

func TestRestartInAnotherModeIsTracedInEveryMixedState(t *testing.T) {
	peers := func(namespace, spec string) string {
		return object("security.istio.io/v1", "PeerAuthentication", namespace, spec)
	}
	strictOn := func(app string, port int) string {
		return peers("data", fmt.Sprintf(`{selector: {matchLabels: {app: %s}}, mtls: {mode: PERMISSIVE}, portLevelMtls: {"%d": {mode: STRICT}}}`, app, port))
	}
	strict := peers("data", "{mtls: {mode: STRICT}}")
	mutual := object("networking.istio.io/v1", "DestinationRule", "data", "{host: log, trafficPolicy: {tls: {mode: ISTIO_MUTUAL}}}")
	identities := object("security.istio.io/v1", "AuthorizationPolicy", "data", `{action: DENY, rules: [{from: [{source: {notPrincipals: ["*"]}}], to: [{operation: {ports: ["9093"]}}]}]}`)
	dryRun := strings.Replace(identities, "name: x", `name: x, annotations: {istio.io/dry-run: "true"}`, 1)
	client := runningPods("Job", "cart", "none", "app: cart", "s", `{name: app, image: cart, env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "log:9094"}]}`)
	const in, out, both = mesh.SidecarMode, mesh.NoMesh, "log: no log>9092, log: no log>9093"
	for _, test := range []struct {
		name, objects        string
		mode                 mesh.Mode
		moved, want, because string
	}{
		{"in, without policies", kraftPods("log", "nnn") + client, in, "log", "", ""},
		{"out, under PERMISSIVE", kraftPods("log", "sss") + client + peers("data", "{mtls: {mode: PERMISSIVE}}"), out, "log", "", ""},
		{"in, under STRICT", kraftPods("log", "nnn") + strict, in, "log", both, "PeerAuthentication data/x: STRICT: set these ports to PERMISSIVE"},
		{"out, under the mesh's STRICT", kraftPods("log", "sss") + peers("istio-system", "{mtls: {mode: STRICT}}"), out, "log", both, "istio-system/x"},
		{"to ambient mode", kraftPods("log", "sss") + strict, mesh.AmbientMode, "log", both, "STRICT"},
		{"from ambient mode, under PERMISSIVE", kraftPods("log", "aaa"), in, "log", "", ""},
		{"one strict port", kraftPods("log", "nnn") + strictOn("log", 9093), in, "log", "log: no log>9093", ""},
		{"a strict port for clients, with none", kraftPods("log", "nnn") + strictOn("log", 9094), in, "log", "", ""},
		{"a strict port for a client with a sidecar", kraftPods("log", "nnn") + client + strictOn("log", 9094), in, "log", "log: no cart>9094", "share one TLS mode"},
		{"a client that leaves", kraftPods("log", "sss") + client + strict, out, "cart", "cart: no cart>9094", ""},
		{"a DestinationRule", kraftPods("log", "nnn") + mutual, in, "log", both, "DestinationRule data/x: ISTIO_MUTUAL"},
		{"a policy on identities", kraftPods("log", "sss") + identities, out, "log", "log: no log>9093", "AuthorizationPolicy data/x"},
		{"that policy as a dry run", kraftPods("log", "sss") + dryRun, out, "log", "", ""},
		{"a second pod follows the first", kraftPods("log", "nns") + strict, in, "log", both, ""},
		{"the first pod goes back", kraftPods("log", "nns") + strict, out, "log", "", ""},
		{"two pods go back", kraftPods("log", "nss") + strict, out, "log", "", ""},
		{"the last pod follows", kraftPods("log", "nss") + strict, in, "log", "", ""},
		{"a single node", kraftPods("log", "n") + strict, in, "log", "", ""},
		{"two clusters", kraftPods("log", "nnn") + kraftPods("audit", "nnn") + strictOn("audit", 9093), in, "log audit", "audit: no audit>9093", ""},
		{"ZooKeeper's quorum", onZooKeeper("sss", "nnn") + strictOn("zk", 3888), in, "zk", "zk: no zk>3888", ""},
		{"ZooKeeper before its brokers", onZooKeeper("nnn", "nnn") + strictOn("zk", 2181), in, "log zk", "zk: no log>2181", ""},
		{"the last ZooKeeper server that brokers reach", onZooKeeper("nnn", "nss") + strictOn("zk", 2181), in, "zk", "zk: no log>2181", ""},
		{"ZooKeeper after its brokers", onZooKeeper("sss", "nnn") + strictOn("zk", 2181), in, "zk", "", ""},
		{"brokers leave ZooKeeper behind", onZooKeeper("sss", "sss") + strictOn("zk", 2181), out, "log", "log: no log>2181", ""},
		{"brokers with the default address", onZooKeeper("nnn", "sss") + strictOn("log", 9092), in, "log", "log: no log>9092", ""},
		{"Strimzi under STRICT", strimziPods("nnn") + strict, in, "bus-all", "bus-all: no bus-all>9090, bus-all: no bus-all>9091", "STRICT"},
		{"Strimzi without policies", strimziPods("sss"), out, "bus-all", "", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			text := meshNamespaces + strings.TrimPrefix(test.objects, "---\n")
			cuts, reasons := cutsOf(t, text, surroundingstest.Files(t, text), test.mode, strings.Fields(test.moved)...)
			if got := strings.Join(cuts, ", "); got != test.want || !strings.Contains(reasons, test.because) {
				t.Errorf("got %q, want %q\n%s", got, test.want, reasons)
			}
		})
	}
}

func TestRestartInAnotherModeIsUnknownWithoutThePolicies(t *testing.T) {
	text := meshNamespaces + strings.TrimPrefix(kraftPods("log", "nnn"), "---\n")
	for _, kind := range []surroundings.Kind{surroundings.PeerAuthentication, surroundings.AuthorizationPolicy, surroundings.DestinationRule} {
		state := surroundings.WithGaps(surroundingstest.Files(t, text), map[surroundings.Kind]surroundings.Gap{kind: {Message: "ask for permission"}})
		cuts, reasons := cutsOf(t, text, state, mesh.SidecarMode, "log")
		if !slices.Equal(cuts, []string{"log: unknown log>9092", "log: unknown log>9093"}) || !strings.Contains(reasons, "ask for permission") {
			t.Errorf("without %s: %q\n%s", kind.Name, cuts, reasons)
		}
	}
}
