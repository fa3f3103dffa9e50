package links_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
)

// destinationRule returns a rule for Kafka; spec holds additional lines of its spec.
func destinationRule(name, spec string) string {
	return "apiVersion: networking.istio.io/v1\nkind: DestinationRule\nmetadata: {name: " + name + ", namespace: events}\nspec:\n  host: '*.events.svc.cluster.local'\n  " + spec + "\n"
}

// peerAuthentication returns a policy in the namespace events.
func peerAuthentication(name, spec string) string {
	return "apiVersion: security.istio.io/v1\nkind: PeerAuthentication\nmetadata: {name: " + name + ", namespace: events}\nspec: " + spec + "\n"
}

// meshConfig returns the mesh ConfigMap.
func meshConfig(text string) string {
	return "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: istio, namespace: istio-system}\ndata: {mesh: '" + text + "'}\n"
}

const ofKafka = "selector: {matchLabels: {app: kafka}}"

// A test in test/istio checks these cases against Istio's own code.
func TestSends(t *testing.T) {
	const kafka, brokers = "kafka", "brokers"
	for _, test := range []struct {
		name, manifests string
		// from connects to service and reaches the pod to.
		from, service, to string
		want              links.Wire
		because           string
	}{
		{"both have a sidecar", "", "orders", kafka, "kafka", links.Mutual, "both sides have a sidecar"},
		{"only the server has one", "", "legacy", kafka, "kafka", links.Plain, "legacy has no sidecar"},
		{"only the client has one", oldBrokers, "orders", kafka, "kafka-old", links.Plain, "kafka-old has no sidecar"},
		{"the client may have one", elsewhere, "stranger", kafka, "kafka", links.Unseen, "cannot determine whether stranger has a sidecar"},

		// The pods of a headless Service share one TLS mode. Other pods are decided individually.
		{"some pods have none", oldBrokers, "orders", kafka, "kafka", links.Mutual, ""},
		{"some pods of a headless Service have none", oldBrokers, "orders", brokers, "kafka", links.Plain, "all pods of the Service share one TLS mode"},
		{"all pods of a headless Service have one", "", "orders", brokers, "kafka", links.Mutual, ""},
		{"a pod opts out of mTLS by label", labelled, "orders", "labelled", "labelled", links.Plain, "labelled has the label security.istio.io/tlsMode: disabled"},
		{"a pod opts in by label", strings.Replace(labelled, "disabled", "istio", 1), "orders", "labelled", "labelled", links.Mutual, ""},

		{"a rule sets DISABLE", destinationRule("plain", "trafficPolicy: {tls: {mode: DISABLE}}"), "orders", kafka, "kafka", links.Plain, "DestinationRule events/plain: DISABLE"},
		{"a rule sets ISTIO_MUTUAL for a server without a sidecar", oldBrokers + "---\n" + destinationRule("mtls", "trafficPolicy: {tls: {mode: ISTIO_MUTUAL}}"), "orders", kafka, "kafka-old", links.Mutual, "events/mtls"},
		{"a rule sets SIMPLE", destinationRule("tls", "trafficPolicy: {tls: {mode: SIMPLE}}"), "orders", kafka, "kafka", links.Originated, "events/tls: SIMPLE"},
		{"a rule has a secret, which sidecars do not get", destinationRule("tls", "trafficPolicy: {tls: {mode: SIMPLE, credentialName: ca}}"), "orders", kafka, "kafka", links.Plain, "sets credentialName"},
		{
			"two rules disagree", destinationRule("plain", "trafficPolicy: {tls: {mode: DISABLE}}") + "---\n" + destinationRule("tls", "trafficPolicy: {tls: {mode: SIMPLE}}"),
			"orders", kafka, "kafka", links.Unseen, "several DestinationRules conflict",
		},

		// A rule with no mode for the port still sets the mode for individual endpoints.
		{"a rule sets DISABLE, and nothing for the port", destinationRule("open", openPort("DISABLE")), "orders", kafka, "kafka", links.Plain, "events/open: DISABLE"},
		{"the same for a headless Service", destinationRule("open", openPort("DISABLE")), "orders", brokers, "kafka", links.Mutual, ""},
		{
			"a rule sets ISTIO_MUTUAL, and nothing for the port", destinationRule("open", openPort("ISTIO_MUTUAL")) + "---\n" + peerAuthentication("kafka", "{"+ofKafka+", mtls: {mode: DISABLE}}"),
			"orders", kafka, "kafka", links.Mutual, "",
		},
		{"a rule sets the PASSTHROUGH load balancer", oldBrokers + "---\n" + destinationRule("through", "trafficPolicy: {loadBalancer: {simple: PASSTHROUGH}}"), "orders", kafka, "kafka", links.Plain, "share one TLS mode"},
		{
			"the same for the port only", oldBrokers + "---\n" + destinationRule("through", "trafficPolicy: {portLevelSettings: [{port: {number: 9092}, loadBalancer: {simple: PASSTHROUGH}}]}"),
			"orders", kafka, "kafka-old", links.Mutual, "share one TLS mode",
		},

		{"the namespace has mTLS off", peerAuthentication("default", "{mtls: {mode: DISABLE}}"), "orders", kafka, "kafka", links.Plain, "PeerAuthentication events/default: DISABLE"},
		{"the mesh leaves mTLS to rules", meshConfig("enableAutoMtls: false"), "orders", kafka, "kafka", links.Plain, "enableAutoMtls: false"},
		{
			"two policies disagree", peerAuthentication("a", "{mtls: {mode: DISABLE}}") + "---\n" + peerAuthentication("b", "{mtls: {mode: STRICT}}"),
			"orders", kafka, "kafka", links.Unseen, "several PeerAuthentications conflict",
		},
		{"the pods have mTLS off", peerAuthentication("kafka", "{"+ofKafka+", mtls: {mode: DISABLE}}"), "orders", kafka, "kafka", links.Plain, "events/kafka: DISABLE"},
		{"the port has mTLS off", peerAuthentication("kafka", "{"+ofKafka+", portLevelMtls: {9092: {mode: DISABLE}}}"), "orders", kafka, "kafka", links.Plain, "events/kafka: DISABLE"},
		{"the pods of a headless Service have mTLS off", peerAuthentication("kafka", "{"+ofKafka+", mtls: {mode: DISABLE}}"), "orders", brokers, "kafka", links.Mutual, ""},
		{
			"two policies for the pods disagree", peerAuthentication("a", "{"+ofKafka+", mtls: {mode: DISABLE}}") + "---\n" + peerAuthentication("b", "{"+ofKafka+", mtls: {mode: STRICT}}"),
			"orders", kafka, "kafka", links.Unseen, "several PeerAuthentications conflict",
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := clusterOf(t, shop, test.manifests)
			if got := links.Sends(t.Context(), c.state, c.ends[test.from], c.target(test.service, 9092), c.ends[test.to]); got.Wire != test.want || !strings.Contains(got.Because, test.because) {
				t.Errorf("got %q: %s", got.Wire, got.Because)
			}
		})
	}
}

// openPort returns a trafficPolicy with a TLS mode, and port settings without one.
func openPort(mode string) string {
	return "trafficPolicy: {tls: {mode: " + mode + "}, portLevelSettings: [{port: {number: 9092}, connectionPool: {tcp: {maxConnections: 9}}}]}"
}

// labelled is a Service whose pod opts out of mTLS with a label.
const labelled = `
apiVersion: v1
kind: Service
metadata: {name: labelled, namespace: events}
spec: {clusterIP: 10.96.0.8, selector: {app: labelled}, ports: [{name: tcp-kafka, port: 9092}]}
---
apiVersion: v1
kind: Pod
metadata: {name: labelled, namespace: events, labels: {app: labelled, security.istio.io/tlsMode: disabled}}
spec: {containers: [{name: kafka, image: "apache/kafka:4.1.0"}]}
`

func TestSendsPassthrough(t *testing.T) {
	const past = `
apiVersion: v1
kind: Pod
metadata: {name: past, namespace: shop, annotations: {traffic.sidecar.istio.io/excludeOutboundPorts: "9092"}}
spec: {containers: [{name: past, image: "past:1"}]}
`
	c := clusterOf(t, shop, past)
	if got := links.Sends(t.Context(), c.state, c.ends["past"], c.target("kafka", 9092), c.ends["kafka"]); got.Wire != links.Plain || !got.Passed {
		t.Errorf("bypassing the proxy: %+v", got)
	}
	if got := links.Sends(t.Context(), c.state, c.ends["orders"], c.target("brokers", 9093), c.ends["kafka"]); got.Wire != links.Plain || !got.Passed {
		t.Errorf("to a port that a headless Service does not have: %+v", got)
	}
}

func TestRuleNameWithoutNamespace(t *testing.T) {
	const homeless = `
apiVersion: v1
kind: Pod
metadata: {name: homeless}
spec: {containers: [{name: homeless, image: "homeless:1"}, {name: istio-proxy, image: "istio/proxyv2:1.31.0"}]}
`
	c := clusterOf(t, shop, homeless, strings.Replace(destinationRule("plain", "trafficPolicy: {tls: {mode: DISABLE}}"), ", namespace: events", "", 1))
	if got := links.Sends(t.Context(), c.state, c.ends["homeless"], c.target("kafka", 9092), c.ends["kafka"]); got.Because != "DestinationRule plain: DISABLE" {
		t.Errorf("got %q: %s", got.Wire, got.Because)
	}
}

func TestSendsWithIncompleteState(t *testing.T) {
	c := clusterOf(t, shop).inPart()
	if got := links.Sends(t.Context(), c.state, c.ends["orders"], c.target("kafka", 9092), c.ends["kafka"]); got.Wire != links.Unseen {
		t.Errorf("with rules that are not visible: %+v", got)
	}
	c = clusterOf(t, shop, elsewhere)
	if got := links.Sends(t.Context(), c.state, c.ends["orders"], c.target("kafka", 9092), c.ends["stranger"]); got.Wire != links.Unseen {
		t.Errorf("to a pod that may have a sidecar: %+v", got)
	}
	brokers := c.target("brokers", 9092)
	brokers.Pods = nil
	if got := links.Sends(t.Context(), c.state, c.ends["orders"], brokers, c.ends["kafka"]); got.Wire != links.Plain {
		t.Errorf("to a headless Service without pods: %+v", got)
	}
}

func TestTakes(t *testing.T) {
	const past = `
apiVersion: v1
kind: Pod
metadata: {name: past, namespace: events, annotations: {traffic.sidecar.istio.io/excludeInboundPorts: "9092"}}
spec: {containers: [{name: kafka, image: "apache/kafka:4.1.0"}]}
`
	strict, disabled := peerAuthentication("default", "{mtls: {mode: STRICT}}"), peerAuthentication("default", "{mtls: {mode: DISABLE}}")
	for _, test := range []struct {
		name, manifests, to string
		wire                links.Wire
		// tls is whether the application terminates TLS itself.
		tls, want mesh.Answer
		code      verdict.Code
	}{
		{"unknown transport", "", "kafka", links.Unseen, mesh.No, mesh.Unknown, ""},
		{"unknown sidecar", elsewhere, "stranger", links.Plain, mesh.No, mesh.Unknown, ""},
		{"plaintext by default", "", "kafka", links.Plain, mesh.No, mesh.Yes, ""},
		{"mTLS by default", "", "kafka", links.Mutual, mesh.No, mesh.Yes, ""},
		{"other TLS by default, for Kafka with TLS", "", "kafka", links.Originated, mesh.Yes, mesh.Yes, ""},
		{"other TLS by default, for Kafka without", "", "kafka", links.Originated, mesh.No, mesh.No, verdict.LinkTLSDisabled},
		{"other TLS by default, for an unknown listener", "", "kafka", links.Originated, mesh.Unknown, mesh.Unknown, ""},
		{"plaintext to STRICT", strict, "kafka", links.Plain, mesh.No, mesh.No, verdict.LinkPlainToStrict},
		{"other TLS to STRICT", strict, "kafka", links.Originated, mesh.Yes, mesh.No, verdict.LinkPlainToStrict},
		{"mTLS to STRICT", strict, "kafka", links.Mutual, mesh.No, mesh.Yes, ""},
		{"plaintext to DISABLE", disabled, "kafka", links.Plain, mesh.No, mesh.Yes, ""},
		{"mTLS to DISABLE", disabled, "kafka", links.Mutual, mesh.Yes, mesh.No, verdict.LinkTLSDisabled},
		{"plaintext without a proxy", oldBrokers, "kafka-old", links.Plain, mesh.No, mesh.Yes, ""},
		{"mTLS without a proxy", oldBrokers, "kafka-old", links.Mutual, mesh.Yes, mesh.No, verdict.LinkNoSidecar},
		{"plaintext that bypasses a STRICT proxy", past + "---\n" + strict, "past", links.Plain, mesh.No, mesh.Yes, ""},
		{"mTLS that bypasses the proxy", past, "past", links.Mutual, mesh.No, mesh.No, verdict.LinkBypassed},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := clusterOf(t, shop, test.manifests)
			if got := links.Takes(t.Context(), c.state, test.wire, c.ends[test.to], 9092, test.tls); got.Answer != test.want || got.Code != test.code {
				t.Errorf("got %s, %s: %s", got.Answer, got.Code, got.Because)
			}
		})
	}
	c := clusterOf(t, shop).inPart()
	for wire, want := range map[links.Wire]mesh.Answer{links.Mutual: mesh.Yes, links.Plain: mesh.Unknown} {
		if got := links.Takes(t.Context(), c.state, wire, c.ends["kafka"], 9092, mesh.No); got.Answer != want {
			t.Errorf("%s with policies that are not visible: %+v", wire, got)
		}
	}
}
