package pods_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
)

func TestServiceFacts(t *testing.T) {
	const (
		headless = `clusterIP: None, selector: {app: kafka}, ports: [{name: tcp-clients, port: 9092}, {name: tcp-raft, port: 9093, targetPort: raft}]`
		mutual   = "---\napiVersion: networking.istio.io/v1\nkind: DestinationRule\nmetadata: {name: d}\nspec: {host: kafka-headless, trafficPolicy: {tls: {mode: ISTIO_MUTUAL}}}\n"
		strict   = "---\napiVersion: security.istio.io/v1\nkind: PeerAuthentication\nmetadata: {name: strict}\nspec: {mtls: {mode: STRICT}}\n"
		off      = "---\napiVersion: security.istio.io/v1\nkind: PeerAuthentication\nmetadata: {name: plain}\nspec: {mtls: {mode: DISABLE}}\n"
		alone    = "---\napiVersion: security.istio.io/v1\nkind: PeerAuthentication\nmetadata: {name: alone}\nspec: {selector: {matchLabels: {app: kafka}}, mtls: {mode: STRICT}}\n"
		manual   = "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: istio, namespace: istio-system}\ndata: {mesh: 'enableAutoMtls: false'}\n"
		apart    = "---\napiVersion: security.istio.io/v1\nkind: PeerAuthentication\nmetadata: {name: kafka}\nspec: {selector: {matchLabels: {app: kafka}}, portLevelMtls: {9092: {mode: DISABLE}}}\n"
	)
	tests := []struct {
		name, workload, service, more string
		fact                          string
		want                          any
	}{
		{"headless", factstest.QuorumOf(factstest.Combined), headless, "", "headless", true},
		{"with a cluster IP", factstest.QuorumOf(factstest.Combined), `selector: {app: kafka}`, "", "headless", false},
		{"named by the voters", factstest.QuorumOf(factstest.Combined), headless, "", "names_peers", true},
		{"not named by the voters", factstest.QuorumOf(strings.ReplaceAll(factstest.Combined, "kafka-headless", "kafka-raft")), headless, "", "names_peers", false},
		{"unknown voters", factstest.QuorumOf(strings.ReplaceAll(factstest.Combined, "_VOTERS", "_X")), headless, "", "names_peers", true},
		{"one replica", strings.Replace(factstest.QuorumOf(factstest.Combined), "replicas: 3", "replicas: 1", 1), headless, "", "names_peers", false},
		{"one voter", factstest.QuorumOf(strings.Replace(factstest.Combined, ",1@kafka-1.kafka-headless.kafka.svc:9093", "", 1)), headless, "", "names_peers", false},
		{"named by servers", factstest.QuorumOf(factstest.Ensemble), headless, "", "names_peers", true},
		{"brokers without a quorum", factstest.QuorumOf(`{name: kafka, image: "apache/kafka:3.9.0", env: [{name: KAFKA_ZOOKEEPER_CONNECT, value: zk}]}`), headless, "", "names_peers", false},
		{"unready pods not published", factstest.QuorumOf(factstest.Combined), headless, "", "publishes_not_ready", false},
		{"unready pods published", factstest.QuorumOf(factstest.Combined), headless + ", publishNotReadyAddresses: true", "", "publishes_not_ready", true},
		{"a probe that needs the quorum", factstest.QuorumOf(factstest.Combined), headless, "", "readiness", "needs-quorum"},
		{"probe that does not need the quorum", factstest.QuorumOf(strings.Replace(factstest.Combined, "port: clients", "port: 9093", 1)), headless, "", "readiness", "probed"},
		{"exec probe", factstest.QuorumOf(factstest.Ensemble), headless, "", "readiness", "probed"},
		{"no probe", factstest.QuorumOf(strings.Replace(factstest.Ensemble, "readinessProbe: {exec: {command: [zkOk.sh]}},", "", 1)), headless, "", "readiness", "always"},
		{"no policy", factstest.QuorumOf(factstest.Combined), headless, "", "mtls", "unknown"},
		{"strict", factstest.QuorumOf(factstest.Combined), headless, strict, "mtls", "strict"},
		{"strict on one port", factstest.QuorumOf(factstest.Combined), headless, strict + apart, "mtls", "strict"},
		{"disabled on the only port", factstest.QuorumOf(factstest.Combined), `clusterIP: None, selector: {app: kafka}, ports: [{port: 9092}]`, strict + apart, "mtls", "disable"},
		{"unrelated ports", factstest.QuorumOf(factstest.Combined), `clusterIP: None, selector: {app: kafka}, ports: [{port: 5556}]`, strict, "mtls", "unknown"},
		{"no known rule", factstest.QuorumOf(factstest.Combined), headless, "", "client_tls", "unknown"},
		{"a rule", factstest.QuorumOf(factstest.Combined), headless, mutual, "client_tls", "istio-mutual"},
		{"a rule for another port", factstest.QuorumOf(factstest.Combined), headless, strings.Replace(mutual, "trafficPolicy: {tls: {mode: ISTIO_MUTUAL}}", "trafficPolicy: {tls: {mode: ISTIO_MUTUAL}, portLevelSettings: [{port: {number: 9093}, tls: {mode: DISABLE}}]}", 1), "client_tls", "disable"},
		{"a rule without TLS", factstest.QuorumOf(factstest.Combined), headless, strings.Replace(mutual, "tls: {mode: ISTIO_MUTUAL}", "connectionPool: {}", 1), "client_tls", "none"},
		{"TLS of another kind", factstest.QuorumOf(factstest.Combined), headless, strings.Replace(mutual, "ISTIO_MUTUAL", "SIMPLE", 1), "client_tls", "other"},
		{"two rules that disagree", factstest.QuorumOf(factstest.Combined), headless, mutual + strings.NewReplacer("{name: d}", "{name: e}", "ISTIO_MUTUAL", "DISABLE").Replace(mutual), "client_tls", "unknown"},
		{"a rule for something else", factstest.QuorumOf(factstest.Combined), `selector: {app: kafka}, ports: [{port: 5556}]`, mutual, "client_tls", "istio-mutual"},
		{"clients choose mTLS", factstest.QuorumOf(factstest.Combined), headless, strict, "plain_by", ""},
		{"namespace disables mTLS", factstest.QuorumOf(factstest.Combined), headless, off + alone, "plain_by", "PeerAuthentication plain"},
		{"mesh disables auto mTLS", factstest.QuorumOf(factstest.Combined), headless, manual + strict, "plain_by", "enableAutoMtls: false"},
		{"pods reject plaintext clients", factstest.QuorumOf(factstest.Combined), headless, off + alone, "clients_refused", true},
		{"rejected through a cluster IP", factstest.QuorumOf(factstest.Combined), `selector: {app: kafka}, ports: [{port: 9092}]`, manual + strict, "clients_refused", true},
		{"rejected on an unrelated port", factstest.QuorumOf(factstest.Combined), `selector: {app: kafka}, ports: [{port: 5556}]`, off + alone, "clients_refused", true},
		{"rejected with a rule without TLS", factstest.QuorumOf(factstest.Combined), headless, off + alone + strings.Replace(mutual, "tls: {mode: ISTIO_MUTUAL}", "connectionPool: {}", 1), "clients_refused", true},
		{"rule enables mTLS", factstest.QuorumOf(factstest.Combined), headless, off + alone + mutual, "clients_refused", false},
		{"pods accept plaintext", factstest.QuorumOf(factstest.Combined), headless, off, "clients_refused", false},
		{"not rejected with auto mTLS", factstest.QuorumOf(factstest.Combined), headless, strict, "clients_refused", false},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			w, _ := factstest.Recognised(t, test.workload)
			state := factstest.Described(t, factstest.ServiceOf("kafka-headless", test.service)+test.more)
			if got := factstest.SheetOf(t, policies.Facts(t.Context(), w, state), facts.Service)[test.fact]; got != test.want {
				t.Errorf("%s is %#v, want %#v", test.fact, got, test.want)
			}
		})
	}
}

func TestServicePortFacts(t *testing.T) {
	const other = `selector: {app: kafka, tier: data}, ports: [{name: PORT, port: 19092, targetPort: 9092}]`
	service := func(port string) string { return "selector: {app: kafka}, ports: [" + port + "]" }
	tests := []struct {
		name, port, more string
		fact             string
		want             any
	}{
		{"by its name", "{name: tcp-x, port: 9092}", "", "protocol", "tcp"},
		{"by the whole name", "{name: tcp, port: 9092}", "", "protocol", "tcp"},
		{"case-insensitive", "{name: x, appProtocol: TCP, port: 9092}", "", "protocol", "tcp"},
		{"by appProtocol first", "{name: http-x, appProtocol: tcp, port: 9092}", "", "protocol", "tcp"},
		{"by Kubernetes' name", "{name: x, appProtocol: kubernetes.io/h2c, port: 9092}", "", "protocol", "http2"},
		{"with a dash in it", "{name: grpc-web-x, port: 9092}", "", "protocol", "grpc-web"},
		{"unknown prefix", "{name: client, port: 9092}", "", "protocol", "sniffed"},
		{"no name", "{port: 9092}", "", "protocol", "sniffed"},
		{"a port that is well known", "{name: db, port: 3306}", "", "protocol", "tcp"},
		{"UDP", "{name: http-x, port: 9092, protocol: UDP}", "", "protocol", "udp"},
		{"kind of grpc-web", "{name: grpc-web, port: 9092}", "", "protocol_kind", "http"},
		{"kind of https", "{name: https, port: 9092}", "", "protocol_kind", "tls"},
		{"kind of redis", "{name: redis, port: 9092}", "", "protocol_kind", "database"},
		{"kind of UDP", "{name: x, port: 9092, protocol: UDP}", "", "protocol_kind", "other"},
		{"protocol word", "{name: tcp-x, appProtocol: tcp, port: 9092}", "", "protocol_word", "tcp"},
		{"Kafka", "{port: 9092}", "", "serves", "kafka"},
		{"Kafka behind another number", "{port: 80, targetPort: 9092}", "", "serves", "kafka"},
		{"Kafka by the port's name", "{port: 80, targetPort: clients}", "", "serves", "kafka"},
		{"undeclared port name", "{port: 9092, targetPort: other}", "", "serves", ""},
		{"something else", "{port: 5556}", "", "serves", ""},
		{"plaintext", "{port: 9092}", "", "own_tls", "no"},
		{"TLS", "{port: 9094}", "", "own_tls", "yes"},
		{"unknown TLS", "{port: 5556}", "", "own_tls", "unknown"},
		{"conflicting Service", "{name: tcp, port: 9092}", factstest.ServiceOf("kafka-again", strings.Replace(other, "PORT", "http", 1)), "disagrees_with", "kafka-again"},
		{"conflicting protocol", "{name: tcp, port: 9092}", factstest.ServiceOf("kafka-again", strings.Replace(other, "PORT", "http", 1)), "other_protocol", "http"},
		{"matching Service", "{name: tcp, port: 9092}", factstest.ServiceOf("kafka-again", strings.Replace(other, "PORT", "tcp-again", 1)), "disagrees_with", ""},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			w, _ := factstest.Recognised(t, factstest.QuorumOf(factstest.Combined))
			state := factstest.Described(t, factstest.ServiceOf("kafka", service(test.port))+test.more)
			if got := factstest.SheetOf(t, policies.Facts(t.Context(), w, state), facts.ServicePort, "service=kafka")[test.fact]; got != test.want {
				t.Errorf("%s is %#v, want %#v", test.fact, got, test.want)
			}
		})
	}
}

func TestExcludedPortHasNoMTLSMode(t *testing.T) {
	w, _ := factstest.Recognised(t, strings.Replace(factstest.QuorumOf(factstest.Combined), "metadata: {labels:", `metadata: {annotations: {traffic.sidecar.istio.io/excludeInboundPorts: "9094"}, labels:`, 1))
	sheets := policies.Facts(t.Context(), w, factstest.Described(t, factstest.PeerPolicy("mtls: {mode: STRICT}")+factstest.ServiceOf("kafka", "selector: {app: kafka}, ports: [{name: tcp-clients, port: 9092}, {name: tcp-secure, port: 9094}]")))
	for port, want := range map[string]string{"port=9092": "strict", "port=9094": "unknown"} {
		if got := factstest.SheetOf(t, sheets, facts.ServicePort, port)["mtls"]; got != want {
			t.Errorf("%s: got %q, want %q", port, got, want)
		}
	}
}
