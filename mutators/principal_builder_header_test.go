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

// node is an injected combined node, all of whose listeners can get the identity header.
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

const objects = `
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

// listenerPorts are the ports of node's listeners.
var listenerPorts = []int{9092, 9093, 9094}

func identifiedNode() settings.Settings {
	s := identitySettings(9092)
	s.Identity.Ports = listenerPorts
	return s
}

// stateWithFilters returns the cluster state in text, plus the EnvoyFilters in the given namespace.
func stateWithFilters(t *testing.T, text, filters string) *surroundings.Files {
	t.Helper()
	all := []string{text}
	for _, port := range listenerPorts {
		filter, err := identity.Filter(port, filters)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, filter)
	}
	return documents(t, strings.Join(all, "---\n"))
}

// labeledPorts returns the ports on which a pod has mesh identity.
func labeledPorts(pod *document.Node) (ports []int) {
	for _, port := range listenerPorts {
		if pod.At("metadata", "labels", identity.Label(port)).Text() == identity.LabelValue {
			ports = append(ports, port)
		}
	}
	return ports
}

// A broker that expects a header or an mTLS identity that never arrives rejects every client.
func TestListenerIsConvertedOnlyIfItGetsTheHeader(t *testing.T) {
	t.Parallel()
	const (
		annotation   = "team: events"
		traffic      = "traffic.sidecar.istio.io/"
		mode         = ", -m, REDIRECT"
		variable     = ", env: [{name: ISTIO_META_INTERCEPTION_MODE, value: REDIRECT}]"
		permissive   = "spec: {mtls: {mode: PERMISSIVE}}"
		disable      = "spec: {mtls: {mode: DISABLE}}"
		ownStrict    = "---\napiVersion: security.istio.io/v1\nkind: PeerAuthentication\nmetadata: {name: kafka, namespace: streams}\nspec: {selector: {matchLabels: {app: kafka}}, mtls: {mode: STRICT}}\n"
		meshRule     = "---\napiVersion: networking.istio.io/v1\nkind: DestinationRule\nmetadata: {name: kafka, namespace: streams}\nspec: {host: kafka.streams.svc.cluster.local, trafficPolicy: {tls: {mode: MODE}}}\n"
		elsewhere    = "rootNamespace: istio-config"
		noController = ", {name: tcp-controller, port: 9093}"
	)
	all, none := listenerPorts, []int(nil)
	type edits []string // pairs of old and new text
	for _, test := range []struct {
		name         string
		pod, objects edits
		filters      string
		ports        []int
		wantSkips    string
	}{
		{name: "the base case", ports: all},
		{name: "a port is in excludeInboundPorts", pod: edits{annotation, traffic + `excludeInboundPorts: "8080, 9092"`}, ports: []int{9093, 9094}, wantSkips: "-excluded-port"},
		{name: "includeInboundPorts lists only other ports", pod: edits{annotation, traffic + `includeInboundPorts: "9093,9094"`}, ports: []int{9093, 9094}, wantSkips: "-excluded-port"},
		{name: "includeInboundPorts is a wildcard", pod: edits{annotation, traffic + `includeInboundPorts: "*"`}, ports: all},
		{name: "the mesh excludes the port by default", pod: edits{"15090,15021", "15090,15021,9092"}, ports: []int{9093, 9094}, wantSkips: "-excluded-port"},
		{name: "the controller port is in excludeOutboundPorts", pod: edits{annotation, traffic + `excludeOutboundPorts: "9093"`}, ports: []int{9092, 9094}, wantSkips: "-excluded-port"},
		{name: "the client port is in excludeOutboundPorts", pod: edits{annotation, traffic + `excludeOutboundPorts: "9092"`}, ports: all},
		{name: "an outbound IP range is excluded", pod: edits{annotation, traffic + "excludeOutboundIPRanges: 10.0.0.0/8"}, ports: []int{9092}, wantSkips: "-excluded-port -excluded-port"},
		{name: "a link-local address is excluded", pod: edits{annotation, traffic + "excludeOutboundIPRanges: 169.254.169.254/32"}, ports: all},
		{name: "only some addresses are redirected", pod: edits{annotation, traffic + "includeOutboundIPRanges: 10.96.0.0/12"}, ports: []int{9092}, wantSkips: "-excluded-port -excluded-port"},
		{name: "no addresses are redirected", pod: edits{annotation, traffic + `includeOutboundIPRanges: ""`}, ports: []int{9092}, wantSkips: "-excluded-port -excluded-port"},
		{name: "includeOutboundPorts covers the inter-node ports", pod: edits{annotation, traffic + "includeOutboundIPRanges: 10.96.0.0/12, " + traffic + `includeOutboundPorts: "9093,9094"`}, ports: all},
		{name: "interception mode NONE", pod: edits{annotation, "sidecar.istio.io/interceptionMode: NONE"}, ports: none, wantSkips: "-redirection"},
		{name: "TPROXY in the proxy's environment", pod: edits{"value: REDIRECT", "value: TPROXY"}, ports: none, wantSkips: "-redirection"},
		{name: "TPROXY in the pod's proxy config", pod: edits{annotation, `proxy.istio.io/config: "interceptionMode: 1"`, mode, "", variable, ""}, ports: none, wantSkips: "-redirection"},
		{name: "TPROXY in the mesh config", pod: edits{mode, "", variable, ""}, objects: edits{"interceptionMode: REDIRECT", "interceptionMode: TPROXY"}, ports: none, wantSkips: "-redirection"},
		{name: "REDIRECT in the mesh config", pod: edits{mode, "", variable, ""}, ports: all},
		{name: "the broker runs with the proxy's UID", pod: edits{"subdomain: kafka", "securityContext: {runAsUser: 1337}"}, ports: none, wantSkips: "-redirection"},
		{name: "no Service exposes one of the ports", objects: edits{noController, ""}, ports: []int{9092, 9094}, wantSkips: "-no-service"},
		{name: "mTLS is disabled", objects: edits{permissive, disable}, ports: none, wantSkips: "-no-mtls -no-mtls -no-mtls"},
		{name: "mTLS is disabled on one port", objects: edits{permissive, "spec: {selector: {matchLabels: {app: kafka}}, portLevelMtls: {9093: {mode: DISABLE}}}"}, ports: []int{9092, 9094}, wantSkips: "-no-mtls"},
		{name: "mTLS is disabled for clients", objects: edits{permissive, disable + "\n" + ownStrict}, ports: none, wantSkips: "-no-mtls -no-mtls -no-mtls"},
		{name: "auto mTLS is disabled", objects: edits{"rootNamespace: istio-system", "enableAutoMtls: false"}, ports: none, wantSkips: "-no-mtls -no-mtls -no-mtls"},
		{name: "a DestinationRule enables mTLS", objects: edits{permissive, disable + "\n" + ownStrict + strings.Replace(meshRule, "MODE", "ISTIO_MUTUAL", 1)}, ports: all},
		{name: "a DestinationRule disables mTLS", objects: edits{permissive, permissive + "\n" + strings.Replace(meshRule, "MODE", "DISABLE", 1)}, ports: none, wantSkips: "-no-mtls -no-mtls -no-mtls"},
		{name: "the filters are not in the root namespace", objects: edits{"rootNamespace: istio-system", elsewhere}, ports: none, wantSkips: "-no-filter -no-filter -no-filter"},
		{name: "the filters are in a custom root namespace", objects: edits{"rootNamespace: istio-system", elsewhere}, filters: "istio-config", ports: all},
		{name: "the filters are in the pod's namespace", objects: edits{"rootNamespace: istio-system", elsewhere}, filters: "streams", ports: all},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			if test.filters == "" {
				test.filters = "istio-system"
			}
			state := stateWithFilters(t, strings.NewReplacer(test.objects...).Replace(objects), test.filters)
			review, pod := mutate(t, strings.NewReplacer(test.pod...).Replace(node), identifiedNode(), state)
			var skips []string
			for code := range strings.FieldsSeq(outcomes(review, "principal-builder")) {
				if strings.HasPrefix(code, "-") {
					skips = append(skips, code)
				}
			}
			if ports := labeledPorts(pod); !slices.Equal(ports, test.ports) || strings.Join(skips, " ") != test.wantSkips {
				t.Errorf("mesh identity on ports %d, with skips %q", ports, skips)
			}
			for _, change := range review.Changes {
				if test.ports == nil && strings.HasPrefix(string(change.Reason), "principal-builder/") {
					t.Errorf("want no changes, got: %s", change.Message)
				}
			}
			again, _ := mutate(t, string(pod.AppendJSON(nil)), identifiedNode(), state)
			if len(again.Changes) > 0 {
				t.Errorf("a second pass changed %q", again.Changes[0].Message)
			}
		})
	}
}

// A template has no sidecar yet, but definite blockers are reported right away.
func TestTemplateReportsBlockersBeforeInjection(t *testing.T) {
	t.Parallel()
	begin, end := strings.Index(node, "  initContainers:"), strings.Index(node, "  containers:")
	template := node[:begin] + node[end:]
	without := strings.Replace(objects, "selector: {app: kafka}, ports", "selector: {app: kafka}, unread", 1)
	for _, test := range []struct{ name, objects, wantSkips string }{
		{"nothing", objects, "-no-proxy"},
		{"no Service has the ports", without, "-no-service -no-service -no-service"},
	} {
		review, _ := mutate(t, template, identifiedNode(), stateWithFilters(t, test.objects, "istio-system"))
		if reported := outcomes(review, "principal-builder"); reported != test.wantSkips {
			t.Errorf("%s: reported %s", test.name, reported)
		}
	}
	// Other ports depend on the webhook's settings and on the filters at admission time.
	unnamed := identifiedNode()
	unnamed.Identity = settings.Default().Identity
	review, _ := mutate(t, template, unnamed, stateWithFilters(t, objects, "istio-system"))
	if reported := outcomes(review, "principal-builder"); reported != "-no-proxy" {
		t.Errorf("without settings: reported %s", reported)
	}
}

// completeState knows all Services, as a live cluster does.
type completeState struct {
	*surroundings.Files
	// young simulates Services that are not in the cache yet.
	young bool
}

func (w completeState) Objects(ctx context.Context, kind surroundings.Kind, namespace string) ([]surroundings.Object, bool) {
	if w.young && kind == surroundings.Service {
		return nil, true
	}
	objects, _ := w.Files.Objects(ctx, kind, namespace)
	return objects, true
}

func TestMissingServiceRequiresCompleteState(t *testing.T) {
	t.Parallel()
	_, withoutService, _ := strings.Cut(objects, "---")
	unknown, known := stateWithFilters(t, withoutService, "istio-system"), stateWithFilters(t, objects, "istio-system")
	for _, test := range []struct {
		name               string
		state              surroundings.Surroundings
		complete, creating bool
		taken, caveat      bool
	}{
		{name: "manifests without Services", state: unknown, taken: true, caveat: true},
		{name: "complete manifests without Services", state: unknown, complete: true},
		{name: "manifests with the Service", state: known, taken: true},
		{name: "a cluster without Services", state: completeState{unknown, false}},
		{name: "a cluster in which the workload is being created", state: completeState{unknown, false}, creating: true, taken: true, caveat: true},
		{name: "a cluster with the Service", state: completeState{known, false}, taken: true},
		{name: "a cluster with an uncached Service", state: completeState{known, true}, taken: true},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			for doc := range document.Read(document.NewFile("pod.yaml", []byte(node))) {
				w, s := workload.Recognise(t.Context(), doc.Root, "", test.state), identifiedNode()
				w.Creating = test.creating
				review := NewReview(w, document.NewEditor(doc.Root), &s, test.state, "streams")
				review.Complete = test.complete
				All().Mutate(t.Context(), review)
				if taken := labeledPorts(doc.Root) != nil; taken != test.taken {
					t.Errorf("converted: %t; reported %s", taken, outcomes(review, "principal-builder"))
				}
				if caveat := slices.ContainsFunc(review.Changes, func(c Change) bool { return strings.Contains(c.Message, "provided that a Service exposes the port") }); caveat != test.caveat {
					t.Errorf("has the Service caveat: %t", caveat)
				}
			}
		})
	}
}

// An existing mesh identity listener is not reverted, but the skip reports that it rejects all
// clients.
func TestConvertedListenerIsNotReverted(t *testing.T) {
	t.Parallel()
	_, pod := mutate(t, node, identifiedNode(), stateWithFilters(t, objects, "istio-system"))
	without := strings.Replace(objects, ", {name: tcp-controller, port: 9093}", "", 1)
	for text, wantSkips := range map[string]string{objects: "-already", without: "-no-service"} {
		review, _ := mutate(t, string(pod.AppendJSON(nil)), identifiedNode(), stateWithFilters(t, text, "istio-system"))
		if reported := outcomes(review, "principal-builder"); reported != wantSkips {
			t.Errorf("reported %s, want %s", reported, wantSkips)
		}
	}
}

// A node that must stay in plaintext sees the others as ANONYMOUS, even during the migration.
func TestBlockedNodeAdmitsAnonymousPeers(t *testing.T) {
	t.Parallel()
	moving := strings.Replace(node, "team: events", PhaseAnnotation+": moving", 1)
	for text, users := range map[string]string{objects: anonymous + ";" + ownID, strings.Replace(objects, "PERMISSIVE", "DISABLE", 1): anonymous} {
		review, pod := mutate(t, moving, identifiedNode(), stateWithFilters(t, text, "istio-system"))
		if got := document.EnvEntry(pod.At("spec", "containers").Items()[0], "KAFKA_SUPER_USERS").Get("value").Text(); got != users {
			t.Errorf("the super users are %q, want %q; reported %s", got, users, outcomes(review, "principal-builder"))
		}
	}
}

// A broker's traffic to controllers with mesh identity must pass through its sidecar.
func TestBrokerMustReachControllersThroughItsSidecar(t *testing.T) {
	t.Parallel()
	broker := strings.NewReplacer(`"broker,controller"`, "broker", ",CONTROLLER://:9093", "").Replace(node)
	for annotation, ports := range map[string][]int{"team: events": {9092, 9094}, `traffic.sidecar.istio.io/excludeOutboundPorts: "9093"`: nil} {
		review, pod := mutate(t, strings.Replace(broker, "team: events", annotation, 1), identifiedNode(), stateWithFilters(t, objects, "istio-system"))
		if got := labeledPorts(pod); !slices.Equal(got, ports) {
			t.Errorf("with %s: mesh identity on ports %d, reported %s", annotation, got, outcomes(review, "principal-builder"))
		}
	}
}

// The start script would exit, and the node would never start again.
func TestConfluentServer8RequiresAControllerKeystore(t *testing.T) {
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
		review, pod := mutate(t, manifest, identifiedNode(), stateWithFilters(t, objects, "istio-system"))
		reported := outcomes(review, "principal-builder")
		if taken := labeledPorts(pod) != nil; taken != test.taken || !taken && reported != "-no-route" {
			t.Errorf("%s with the listener %s: converted: %t; reported %s", test.image, test.controllers, taken, reported)
		}
	}
	broker := strings.NewReplacer(`"broker,controller"`, "broker", ",CONTROLLER://:9093", "", "apache/kafka:4.1.0", "confluentinc/cp-server:8.0.0").Replace(node)
	if review, pod := mutate(t, broker, identifiedNode(), stateWithFilters(t, objects, "istio-system")); labeledPorts(pod) == nil {
		t.Errorf("a broker-only node was skipped: %s", outcomes(review, "principal-builder"))
	}
}
