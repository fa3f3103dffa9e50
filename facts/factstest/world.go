// Package factstest provides manifests and fake cluster state for testing facts and rules.
package factstest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// World is fake cluster state in which every namespace has the given Labels. If Labels is nil, all
// namespaces are unknown.
type World struct {
	surroundings.None
	Labels   map[string]string
	delivery surroundings.Delivery
}

// Namespace returns a namespace with the World's labels.
func (w World) Namespace(context.Context, string) (surroundings.Namespace, surroundings.Knowledge) {
	if w.Labels == nil {
		return surroundings.Namespace{}, surroundings.Unknown
	}
	return surroundings.Namespace{Labels: w.Labels}, surroundings.Found
}

// Mesh returns a mesh config with the World's inbound forwarding mode.
func (w World) Mesh(context.Context) surroundings.Mesh {
	return surroundings.Mesh{Delivery: w.delivery}
}

var (
	// Modern has sidecar injection enabled and forwards to the pod IP, like current Istio.
	Modern = World{surroundings.None{}, map[string]string{"istio-injection": "enabled"}, surroundings.DeliveryPodIP}
	// Old has sidecar injection enabled and forwards to localhost.
	Old = World{surroundings.None{}, map[string]string{"istio-injection": "enabled"}, surroundings.DeliveryLocalhost}
	// Outside has sidecar injection disabled.
	Outside = World{surroundings.None{}, map[string]string{}, surroundings.DeliveryLocalhost}
	// Unknown has no cluster state, like an offline check.
	Unknown = World{surroundings.None{}, nil, surroundings.DeliveryUnknown}
)

// Read parses the first document of a manifest.
func Read(t testing.TB, manifest string) *document.Document {
	t.Helper()
	for doc, err := range document.Read(document.NewFile("pod.yaml", []byte(manifest))) {
		if err != nil {
			t.Fatal(err)
		}
		return doc
	}
	t.Fatal("the manifest is empty")
	return nil
}

// Recognised parses a manifest and recognizes its workload in the namespace kafka. It fails the
// test if there is none.
func Recognised(t testing.TB, manifest string) (*workload.Workload, *document.Document) {
	t.Helper()
	doc := Read(t, manifest)
	w := workload.Recognise(context.Background(), doc.Root, "kafka", surroundings.None{})
	if w == nil {
		t.Fatal("the manifest has no recognized workload")
	}
	return w, doc
}

// Described returns cluster state built from manifests, with kafka as the default namespace.
func Described(t testing.TB, manifests string) *surroundings.Files {
	t.Helper()
	state := surroundings.NewFiles("istio-system", "kafka")
	for doc, err := range document.Read(document.NewFile("around.yaml", []byte(manifests))) {
		if err != nil {
			t.Fatal(err)
		}
		if err := state.Add(doc); err != nil {
			t.Fatal(err)
		}
	}
	return state
}

// PodOf returns a Pod manifest with the given annotations and spec fields, and with service links
// disabled.
func PodOf(annotations, spec string) string {
	return fmt.Sprintf("apiVersion: v1\nkind: Pod\nmetadata: {name: p, labels: {app: kafka}, annotations: {%s}}\nspec: {enableServiceLinks: false, %s}\n", annotations, spec)
}

// Held is the annotation that orders startup and shutdown with the sidecar. Kafka is a minimal
// broker container.
const (
	Held  = `proxy.istio.io/config: '{"holdApplicationUntilProxyStarts": true, "proxyMetadata": {"EXIT_ON_ZERO_ACTIVE_CONNECTIONS": "true"}}'`
	Kafka = `{name: kafka, image: "apache/kafka:4.1.0"}`
)

// ZooKeeper returns a containers field with one ZooKeeper container that has the given image and
// variables.
func ZooKeeper(image, env string) string {
	const purges = `{name: ZOO_AUTOPURGE_INTERVAL, value: "24"}, {name: ZOO_AUTOPURGE_PURGEINTERVAL, value: "24"}, {name: ZOOKEEPER_AUTOPURGE_PURGE_INTERVAL, value: "24"}`
	if env != "" {
		env += ", "
	}
	return fmt.Sprintf(`containers: [{name: zk, image: %q, env: [%s%s]}]`, image, env, purges)
}

// Surrounded has a headless Service that selects a PodOf pod, and a Service that does not.
const Surrounded = `
apiVersion: v1
kind: Service
metadata: {name: kafka-headless}
spec: {clusterIP: None, selector: {app: kafka}, ports: [{port: 9092}, {name: tcp-controller, port: 9093}]}
---
apiVersion: v1
kind: Service
metadata: {name: other}
spec: {selector: {app: other}, ports: [{port: 9092}]}
`

// BrokerFilter is an EnvoyFilter that includes a filter missing from Istio's proxy.
const BrokerFilter = `
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata: {name: metrics}
spec:
  configPatches:
  - applyTo: NETWORK_FILTER
    patch: {operation: INSERT_BEFORE, value: {name: envoy.filters.network.kafka_broker}}
  - applyTo: NETWORK_FILTER
    patch: {operation: INSERT_BEFORE, value: {name: envoy.filters.network.zookeeper_proxy}}
  - applyTo: NETWORK_FILTER
    patch: {operation: MERGE, value: {name: envoy.filters.network.tcp_proxy}}
`

// ThreeServers is a variable that configures a three-server ZooKeeper quorum.
const ThreeServers = `{name: ZOO_SERVERS, value: "server.1=zk-0.zk:2888:3888;2181 server.2=zk-1.zk:2888:3888;2181 server.3=zk-2.zk:2888:3888;2181"}`

// SheetOf returns the fact values of the first sheet for subject that matches all of names, which
// have the form "fact=value". It fails the test if there is none.
func SheetOf(t *testing.T, sheets []facts.Sheet, subject facts.Subject, names ...string) map[string]any {
	t.Helper()
	for _, sheet := range sheets {
		if sheet.Subject != subject {
			continue
		}
		values := Named(sheet)
		found := true
		for _, name := range names {
			fact, value, _ := strings.Cut(name, "=")
			found = found && fmt.Sprint(values[fact]) == value
		}
		if found {
			return values
		}
	}
	t.Fatalf("no %s matches %v", subject, names)
	return nil
}

// QuorumOf returns a three-replica StatefulSet that runs the given container.
func QuorumOf(container string) string {
	return `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka}
spec:
  serviceName: kafka-headless
  replicas: 3
  template: {metadata: {labels: {app: kafka, tier: data}}, spec: {containers: [` + container + `]}}
`
}

// Combined is a combined KRaft node and Ensemble is a ZooKeeper server, for use with QuorumOf.
const (
	Combined = `{name: kafka, image: "apache/kafka:4.1.0", readinessProbe: {tcpSocket: {port: clients}}, ports: [{name: clients, containerPort: 9092}, {name: raft, containerPort: 9093}],
		env: [{name: KAFKA_PROCESS_ROLES, value: "broker,controller"}, {name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092,SECURE://:9094,CONTROLLER://:9093"},
		{name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "PLAINTEXT:PLAINTEXT,SECURE:SASL_SSL,CONTROLLER:PLAINTEXT"},
		{name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@kafka-0.kafka-headless.kafka.svc:9093,1@kafka-1.kafka-headless.kafka.svc:9093"}]}`
	Ensemble = `{name: zk, image: "zookeeper:3.9.4", readinessProbe: {exec: {command: [zkOk.sh]}},
		env: [{name: ZOO_SERVERS, value: "server.1=zk-0.kafka-headless:2888:3888;2181 server.2=zk-1.kafka-headless:2888:3888;2181"}]}`
)

// ServiceOf returns a Service manifest with the given spec fields.
func ServiceOf(name, spec string) string {
	return "---\napiVersion: v1\nkind: Service\nmetadata: {name: " + name + "}\nspec: {" + spec + "}\n"
}

// Named returns a sheet's fact values by name.
func Named(sheet facts.Sheet) map[string]any {
	values := make(map[string]any)
	for _, fact := range sheet.Facts {
		values[fact.Name] = fact.Value
	}
	return values
}

// PeerPolicy returns a PeerAuthentication that selects a PodOf pod.
func PeerPolicy(spec string) string {
	return "apiVersion: security.istio.io/v1\nkind: PeerAuthentication\nmetadata: {name: kafka}\nspec: {selector: {matchLabels: {app: kafka}}, " + spec + "}\n"
}

// KeepsToDefinitions checks that each fact in a sheet matches its definition and has a location.
func KeepsToDefinitions(t *testing.T, classes []facts.Class, name string, sheet facts.Sheet, doc *document.Document) {
	t.Helper()
	at := slices.IndexFunc(classes, func(c facts.Class) bool { return slices.Contains(c.Subjects, sheet.Subject) })
	for i, definition := range classes[at].Definitions() {
		fact := sheet.Facts[i]
		if fact.Name != definition.Name || KindOf(fact.Value) != definition.Kind {
			t.Errorf("%s: %+v does not match its definition %+v", name, fact, definition)
		}
		if text, ok := fact.Value.(string); ok && definition.Values != nil && !slices.Contains(definition.Values, text) {
			t.Errorf("%s: %s is %q, want one of %q", name, fact.Name, text, definition.Values)
		}
		if fact.Place.Node == nil || fact.Place.Position(cmp.Or(fact.In.Document, doc)).Line == 0 {
			t.Errorf("%s: %s has no location", name, fact.Name)
		}
	}
}

// KindOf returns the Kind of a value, or "" if it is not a scalar.
func KindOf(value any) facts.Kind {
	switch value.(type) {
	case bool:
		return facts.KindBoolean
	case int, json.Number:
		return facts.KindNumber
	case string:
		return facts.KindText
	default:
		return ""
	}
}
