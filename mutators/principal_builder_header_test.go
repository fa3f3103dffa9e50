package mutators

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// node is a combined node as Istio leaves it, in a mesh in which each of its listeners gets a
// header with an identity.
const node = `
apiVersion: v1
kind: Pod
metadata:
  name: kafka-0
  namespace: streams
  labels: {app: kafka}
  annotations: {team: events}
spec:
  serviceAccountName: kafka
  subdomain: kafka
  initContainers:
  - {name: istio-init, image: "istio/proxyv2:1.31.0", args: [istio-iptables, -m, REDIRECT, -i, "*", -x, "", -b, "*", -d, "15090,15021"]}
  - {name: istio-proxy, image: "istio/proxyv2:1.31.0", restartPolicy: Always, env: [{name: ISTIO_META_INTERCEPTION_MODE, value: REDIRECT}]}
  containers:
  - name: kafka
    image: apache/kafka:4.1.0
    ports: [{name: clients, containerPort: 9092}]
    env:
    - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
    - {name: KAFKA_LISTENERS, value: "CLIENTS://:9092,CONTROLLER://:9093,REPLICATION://:9094"}
    - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT,REPLICATION:PLAINTEXT"}
    - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: REPLICATION}
    - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
    - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@kafka-0.kafka:9093"}
`

const world = `
apiVersion: v1
kind: Service
metadata: {name: kafka, namespace: streams}
spec: {clusterIP: None, selector: {app: kafka}, ports: [{name: tcp-clients, port: 19092, targetPort: clients}, {name: tcp-controller, port: 9093}, {name: tcp-replication, port: 9094}]}
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata: {name: default, namespace: streams}
spec: {mtls: {mode: PERMISSIVE}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: istio, namespace: istio-system}
data: {mesh: "rootNamespace: istio-system\ndefaultConfig: {interceptionMode: REDIRECT}\n"}
`

// listening are the ports of its listeners.
var listening = []int{9092, 9093, 9094}

func identifiedNode() settings.Settings {
	s := identified(9092)
	s.Identity.Ports = listening
	return s
}

// inWorld are the documents of the world, with the filters in a namespace.
func inWorld(t *testing.T, text, filters string) *surroundings.Files {
	t.Helper()
	all := []string{text}
	for _, port := range listening {
		filter, err := identity.Filter(port, filters)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, filter)
	}
	return documents(t, strings.Join(all, "---\n"))
}

// labelled are the ports on which a pod's proxy writes its header.
func labelled(pod *document.Node) (ports []int) {
	for _, port := range listening {
		if pod.At("metadata", "labels", identity.Label(port)).Text() == identity.LabelValue {
			ports = append(ports, port)
		}
	}
	return ports
}

// A broker that waits for a header which nobody writes, or for an identity which nobody
// proves, refuses everybody.
func TestAListenerTakesTheIdentityOnlyWhereAHeaderWithOneArrives(t *testing.T) {
	t.Parallel()
	const (
		annotation   = "team: events"
		traffic      = "traffic.sidecar.istio.io/"
		mode         = ", -m, REDIRECT"
		variable     = ", env: [{name: ISTIO_META_INTERCEPTION_MODE, value: REDIRECT}]"
		permissive   = "spec: {mtls: {mode: PERMISSIVE}}"
		disable      = "spec: {mtls: {mode: DISABLE}}"
		ownStrict    = "---\napiVersion: security.istio.io/v1\nkind: PeerAuthentication\nmetadata: {name: kafka, namespace: streams}\nspec: {selector: {matchLabels: {app: kafka}}, mtls: {mode: STRICT}}\n"
		dial         = "---\napiVersion: networking.istio.io/v1\nkind: DestinationRule\nmetadata: {name: kafka, namespace: streams}\nspec: {host: kafka.streams.svc.cluster.local, trafficPolicy: {tls: {mode: MODE}}}\n"
		elsewhere    = "rootNamespace: istio-config"
		noController = ", {name: tcp-controller, port: 9093}"
	)
	all, none := listening, []int(nil)
	type edits []string // pairs of what is replaced, and by what
	for _, test := range []struct {
		name       string
		pod, world edits
		filters    string
		ports      []int
		says       string
	}{
		{name: "as it should be", ports: all},
		{name: "a port is kept from the proxy", pod: edits{annotation, traffic + `excludeInboundPorts: "8080, 9092"`}, ports: []int{9093, 9094}, says: "-excluded-port"},
		{name: "others get to the proxy", pod: edits{annotation, traffic + `includeInboundPorts: "9093,9094"`}, ports: []int{9093, 9094}, says: "-excluded-port"},
		{name: "all get to the proxy", pod: edits{annotation, traffic + `includeInboundPorts: "*"`}, ports: all},
		{name: "the mesh keeps it from all proxies", pod: edits{"15090,15021", "15090,15021,9092"}, ports: []int{9093, 9094}, says: "-excluded-port"},
		{name: "what nodes send to controllers passes by", pod: edits{annotation, traffic + `excludeOutboundPorts: "9093"`}, ports: []int{9092, 9094}, says: "-excluded-port"},
		{name: "nodes send nothing to the port for clients", pod: edits{annotation, traffic + `excludeOutboundPorts: "9092"`}, ports: all},
		{name: "what they send to some addresses passes by", pod: edits{annotation, traffic + "excludeOutboundIPRanges: 10.0.0.0/8"}, ports: []int{9092}, says: "-excluded-port -excluded-port"},
		{name: "an address that is no pod's", pod: edits{annotation, traffic + "excludeOutboundIPRanges: 169.254.169.254/32"}, ports: all},
		{name: "only some addresses are redirected", pod: edits{annotation, traffic + "includeOutboundIPRanges: 10.96.0.0/12"}, ports: []int{9092}, says: "-excluded-port -excluded-port"},
		{name: "none is", pod: edits{annotation, traffic + `includeOutboundIPRanges: ""`}, ports: []int{9092}, says: "-excluded-port -excluded-port"},
		{name: "but the ports of nodes are", pod: edits{annotation, traffic + "includeOutboundIPRanges: 10.96.0.0/12, " + traffic + `includeOutboundPorts: "9093,9094"`}, ports: all},
		{name: "nothing is redirected", pod: edits{annotation, "sidecar.istio.io/interceptionMode: NONE"}, ports: none, says: "-redirection"},
		{name: "another way, as the proxy's variable says", pod: edits{"value: REDIRECT", "value: TPROXY"}, ports: none, says: "-redirection"},
		{name: "as the pod's share of the proxy's configuration says", pod: edits{annotation, `proxy.istio.io/config: "interceptionMode: 1"`, mode, "", variable, ""}, ports: none, says: "-redirection"},
		{name: "as the mesh says", pod: edits{mode, "", variable, ""}, world: edits{"interceptionMode: REDIRECT", "interceptionMode: TPROXY"}, ports: none, says: "-redirection"},
		{name: "the mesh's default is the usual one", pod: edits{mode, "", variable, ""}, ports: all},
		{name: "it runs as the proxy's user", pod: edits{"subdomain: kafka", "securityContext: {runAsUser: 1337}"}, ports: none, says: "-redirection"},
		{name: "no Service has a port", world: edits{noController, ""}, ports: []int{9092, 9094}, says: "-no-service"},
		{name: "mTLS is off", world: edits{permissive, disable}, ports: none, says: "-no-mtls -no-mtls -no-mtls"},
		{name: "on one port", world: edits{permissive, "spec: {selector: {matchLabels: {app: kafka}}, portLevelMtls: {9093: {mode: DISABLE}}}"}, ports: []int{9092, 9094}, says: "-no-mtls"},
		{name: "for those who dial", world: edits{permissive, disable + "\n" + ownStrict}, ports: none, says: "-no-mtls -no-mtls -no-mtls"},
		{name: "for all who are not told to use it", world: edits{"rootNamespace: istio-system", "enableAutoMtls: false"}, ports: none, says: "-no-mtls -no-mtls -no-mtls"},
		{name: "but they are told to use it", world: edits{permissive, disable + "\n" + ownStrict + strings.Replace(dial, "MODE", "ISTIO_MUTUAL", 1)}, ports: all},
		{name: "they are told not to", world: edits{permissive, permissive + "\n" + strings.Replace(dial, "MODE", "DISABLE", 1)}, ports: none, says: "-no-mtls -no-mtls -no-mtls"},
		{name: "the filters are not in the root namespace", world: edits{"rootNamespace: istio-system", elsewhere}, ports: none, says: "-no-filter -no-filter -no-filter"},
		{name: "they are in another one", world: edits{"rootNamespace: istio-system", elsewhere}, filters: "istio-config", ports: all},
		{name: "they are in the pod's", world: edits{"rootNamespace: istio-system", elsewhere}, filters: "streams", ports: all},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			if test.filters == "" {
				test.filters = "istio-system"
			}
			state := inWorld(t, strings.NewReplacer(test.world...).Replace(world), test.filters)
			review, pod := mutate(t, strings.NewReplacer(test.pod...).Replace(node), identifiedNode(), state)
			var skips []string
			for code := range strings.FieldsSeq(outcomes(review, "principal-builder")) {
				if strings.HasPrefix(code, "-") {
					skips = append(skips, code)
				}
			}
			if ports := labelled(pod); !slices.Equal(ports, test.ports) || strings.Join(skips, " ") != test.says {
				t.Errorf("it takes the identity on %d, and said %q", ports, skips)
			}
			for _, change := range review.Changes {
				if test.ports == nil && strings.HasPrefix(string(change.Reason), "principal-builder/") {
					t.Errorf("nothing is to be taken over, but: %s", change.Message)
				}
			}
			again, _ := mutate(t, string(pod.AppendJSON(nil)), identifiedNode(), state)
			if len(again.Changes) > 0 {
				t.Errorf("a second pass changed %q", again.Changes[0].Message)
			}
		})
	}
}

// A template has no proxy yet. What is certain to be in the way is said at once.
func TestATemplateSaysWhatNoProxyCanChange(t *testing.T) {
	t.Parallel()
	begin, end := strings.Index(node, "  initContainers:"), strings.Index(node, "  containers:")
	template := node[:begin] + node[end:]
	without := strings.Replace(world, "selector: {app: kafka}, ports", "selector: {app: kafka}, unread", 1)
	for _, test := range []struct{ name, world, says string }{
		{"nothing", world, "-no-proxy"},
		{"no Service has the ports", without, "-no-service -no-service -no-service"},
	} {
		review, _ := mutate(t, template, identifiedNode(), inWorld(t, test.world, "istio-system"))
		if said := outcomes(review, "principal-builder"); said != test.says {
			t.Errorf("%s: it said %s", test.name, said)
		}
	}
	// The settings of the server, and the filters by then, decide on other ports.
	unnamed := identifiedNode()
	unnamed.Identity = settings.Default().Identity
	review, _ := mutate(t, template, unnamed, inWorld(t, world, "istio-system"))
	if said := outcomes(review, "principal-builder"); said != "-no-proxy" {
		t.Errorf("without settings it said %s", said)
	}
}

// whole is a world of which all Services are known, as in a cluster.
type whole struct {
	*surroundings.Files
	// young are those that are not in memory yet.
	young bool
}

func (w whole) Objects(ctx context.Context, kind surroundings.Kind, namespace string) ([]surroundings.Object, bool) {
	if w.young && kind == surroundings.Service {
		return nil, true
	}
	objects, _ := w.Files.Objects(ctx, kind, namespace)
	return objects, true
}

func TestServicesAreMissedOnlyWhereAllAreKnown(t *testing.T) {
	t.Parallel()
	_, withoutService, _ := strings.Cut(world, "---")
	unknown, known := inWorld(t, withoutService, "istio-system"), inWorld(t, world, "istio-system")
	for _, test := range []struct {
		name               string
		state              surroundings.Surroundings
		complete, creating bool
		taken, doubts      bool
	}{
		{name: "files without any", state: unknown, taken: true, doubts: true},
		{name: "complete files without any", state: unknown, complete: true},
		{name: "files with it", state: known, taken: true},
		{name: "a cluster without any", state: whole{unknown, false}},
		{name: "a cluster that is creating them", state: whole{unknown, false}, creating: true, taken: true, doubts: true},
		{name: "a cluster with it", state: whole{known, false}, taken: true},
		{name: "a cluster with a young one", state: whole{known, true}, taken: true},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			for doc := range document.Read(document.NewFile("pod.yaml", []byte(node))) {
				w, s := workload.Recognise(t.Context(), doc.Root, "", test.state), identifiedNode()
				w.Creating = test.creating
				review := NewReview(w, document.NewEditor(doc.Root), &s, test.state, "streams")
				review.Complete = test.complete
				All().Mutate(t.Context(), review)
				if taken := labelled(doc.Root) != nil; taken != test.taken {
					t.Errorf("taken over: %t; it said %s", taken, outcomes(review, "principal-builder"))
				}
				if doubts := slices.ContainsFunc(review.Changes, func(c Change) bool { return strings.Contains(c.Message, "if a Service has the port") }); doubts != test.doubts {
					t.Errorf("it doubts: %t", doubts)
				}
			}
		})
	}
}

// What was set up by hand, or by another Sluice, is not undone; that it refuses everybody is
// said all the same.
func TestAListenerThatTakesTheIdentityAlreadyIsLeftAsItIs(t *testing.T) {
	t.Parallel()
	_, pod := mutate(t, node, identifiedNode(), inWorld(t, world, "istio-system"))
	without := strings.Replace(world, ", {name: tcp-controller, port: 9093}", "", 1)
	for text, says := range map[string]string{world: "-already", without: "-no-service"} {
		review, _ := mutate(t, string(pod.AppendJSON(nil)), identifiedNode(), inWorld(t, text, "istio-system"))
		if said := outcomes(review, "principal-builder"); said != says {
			t.Errorf("it said %s, want %s", said, says)
		}
	}
}

// To a node that has to stay in plaintext the others are ANONYMOUS, also while they move.
func TestANodeThatCannotMoveKnowsTheOthers(t *testing.T) {
	t.Parallel()
	moving := strings.Replace(node, "team: events", PhaseAnnotation+": moving", 1)
	for text, users := range map[string]string{world: anonymous + ";" + ownID, strings.Replace(world, "PERMISSIVE", "DISABLE", 1): anonymous} {
		review, pod := mutate(t, moving, identifiedNode(), inWorld(t, text, "istio-system"))
		if got := document.EnvEntry(pod.At("spec", "containers").Items()[0], "KAFKA_SUPER_USERS").Get("value").Text(); got != users {
			t.Errorf("the super users are %q, want %q; it said %s", got, users, outcomes(review, "principal-builder"))
		}
	}
}

// What a broker sends to controllers, which take the identity by themselves, has to have one.
func TestABrokerAloneSendsToControllersThroughItsProxy(t *testing.T) {
	t.Parallel()
	broker := strings.NewReplacer(`"broker,controller"`, "broker", ",CONTROLLER://:9093", "").Replace(node)
	for annotation, ports := range map[string][]int{"team: events": {9092, 9094}, `traffic.sidecar.istio.io/excludeOutboundPorts: "9093"`: nil} {
		review, pod := mutate(t, strings.Replace(broker, "team: events", annotation, 1), identifiedNode(), inWorld(t, world, "istio-system"))
		if got := labelled(pod); !slices.Equal(got, ports) {
			t.Errorf("with %s it takes the identity on %d, and said %s", annotation, got, outcomes(review, "principal-builder"))
		}
	}
}

// The start script would end, and the node never come up again.
func TestConfluentServer8WantsAKeyStoreForItsControllers(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		image, controllers string
		taken              bool
	}{
		{"confluentinc/cp-kafka:8.0.0", "CONTROLLER", true},
		{"confluentinc/cp-server:7.9.1", "CONTROLLER", true},
		{"confluentinc/cp-server:8.0.0", "CONTROLLER", false},
		{"registry.example.org/mirror/cp-server:8.9.0", "CONTROLLER", false},
		{"confluentinc/cp-server:latest", "CONTROLLER", false},
		{"confluentinc/cp-server:8.0.0", "QUORUM", true},
	} {
		manifest := strings.ReplaceAll(strings.Replace(node, "apache/kafka:4.1.0", test.image, 1), "CONTROLLER:", test.controllers+":")
		manifest = strings.Replace(manifest, "value: CONTROLLER}", "value: "+test.controllers+"}", 1)
		review, pod := mutate(t, manifest, identifiedNode(), inWorld(t, world, "istio-system"))
		said := outcomes(review, "principal-builder")
		if taken := labelled(pod) != nil; taken != test.taken || !taken && said != "-no-route" {
			t.Errorf("%s with the listener %s: taken over: %t; it said %s", test.image, test.controllers, taken, said)
		}
	}
	broker := strings.NewReplacer(`"broker,controller"`, "broker", ",CONTROLLER://:9093", "", "apache/kafka:4.1.0", "confluentinc/cp-server:8.0.0").Replace(node)
	if review, pod := mutate(t, broker, identifiedNode(), inWorld(t, world, "istio-system")); labelled(pod) == nil {
		t.Errorf("a broker alone was left, for %s", outcomes(review, "principal-builder"))
	}
}
