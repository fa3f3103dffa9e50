package pods_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
)

// kafkaWith returns a broker with the given listeners, extra variables and container fields.
func kafkaWith(listeners, env, more string) string {
	return fmt.Sprintf(`containers: [{name: kafka, image: "apache/kafka:3.9.1", env: [{name: KAFKA_ZOOKEEPER_CONNECT, value: zk}, {name: KAFKA_LISTENERS, value: %q}%s]%s}]`, listeners, env, more)
}

func TestPortFacts(t *testing.T) {
	const (
		podIP    = `, {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}, {name: HOST_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}`
		strict   = "mtls: {mode: STRICT}"
		protocol = `, {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "A:PLAINTEXT,B:SSL,C:SASL_SSL"}`
		two      = "A://:9092,B://:9093"
	)
	advertise := func(value string) string {
		return podIP + `, {name: KAFKA_ADVERTISED_LISTENERS, value: "` + value + `"}`
	}
	ensemble := func(env string) string {
		return factstest.ZooKeeper("zookeeper:3.9.4", `{name: ZOO_SERVERS, value: "server.1=a:2888:3888;2181 server.2=b:2888:3888;2181"}`+env)
	}
	tests := []struct {
		name, annotations, spec, policy string
		fact                            string
		want                            any
	}{
		{"strict", "", kafkaWith(two, protocol, ""), strict, "plain_mtls", "strict"},
		{"permissive", "", kafkaWith(two, protocol, ""), "mtls: {mode: PERMISSIVE}", "plain_mtls", "permissive"},
		{"disabled on the plaintext port", "", kafkaWith(two, protocol, ""), strict + ", portLevelMtls: {9092: {mode: DISABLE}}", "plain_mtls", "disable"},
		{"disabled on the TLS port", "", kafkaWith(two, protocol, ""), strict + ", portLevelMtls: {9093: {mode: DISABLE}}", "plain_mtls", "strict"},
		{"plaintext port number", "", kafkaWith("A://:9092,C://:9093,B://:9094", protocol, ""), strict, "plain_port", 9092},
		{"no plaintext port", "", kafkaWith("B://:9093,C://:9094", protocol, ""), "mtls: {mode: DISABLE}", "plain_mtls", ""},
		{"unknown protocol", "", kafkaWith("D://:9093", protocol, ""), "mtls: {mode: DISABLE}", "plain_mtls", ""},
		{"ZooKeeper", "", ensemble(""), "mtls: {mode: STRICT}, portLevelMtls: {3888: {mode: PERMISSIVE}}", "plain_mtls", "permissive"},
		{"ZooKeeper AdminServer", "", ensemble(""), "mtls: {mode: STRICT}, portLevelMtls: {8080: {mode: DISABLE}}", "plain_mtls", "strict"},

		{"excluded", "traffic.sidecar.istio.io/excludeInboundPorts: '1, 9092'", kafkaWith(two, protocol, ""), strict, "excluded_port", 9092},
		{"exclusion direction", "traffic.sidecar.istio.io/excludeInboundPorts: '1, 9092'", kafkaWith(two, protocol, ""), strict, "excluded_way", "inbound"},
		{"a port that is not included", "traffic.sidecar.istio.io/includeInboundPorts: '9093'", kafkaWith(two, protocol, ""), strict, "excluded_port", 9092},
		{"all are included", "traffic.sidecar.istio.io/includeInboundPorts: '*'", kafkaWith(two, protocol, ""), strict, "excluded_port", 0},
		{"none is included", "traffic.sidecar.istio.io/includeInboundPorts: ''", kafkaWith(two, protocol, ""), strict, "excluded_port", 9092},
		{"outbound exclusion", "traffic.sidecar.istio.io/excludeOutboundPorts: '9092'", kafkaWith(two, protocol, ""), strict, "excluded_way", "outbound"},
		{"TLS without client auth", "traffic.sidecar.istio.io/excludeInboundPorts: '9093'", kafkaWith(two, protocol, ""), strict, "excluded_port", 9093},
		{"excluded port with TLS", "traffic.sidecar.istio.io/excludeInboundPorts: '9093'", kafkaWith(two, protocol, ""), strict, "excluded_tls", true},
		{"excluded port without TLS", "traffic.sidecar.istio.io/excludeInboundPorts: '9092'", kafkaWith(two, protocol, ""), strict, "excluded_tls", false},
		{"TLS with client certificates", "traffic.sidecar.istio.io/excludeInboundPorts: '9093'", kafkaWith(two, protocol+`, {name: KAFKA_SSL_CLIENT_AUTH, value: required}`, ""), strict, "excluded_port", 0},
		{"TLS with passwords", "traffic.sidecar.istio.io/excludeInboundPorts: '9094'", kafkaWith("C://:9094", protocol, ""), strict, "excluded_port", 0},
		{"excluded ZooKeeper port", "traffic.sidecar.istio.io/excludeInboundPorts: '2888,3888'", ensemble(""), strict, "excluded_way", "inbound"},
		{"first excluded ZooKeeper port", "traffic.sidecar.istio.io/excludeInboundPorts: '3888,2888'", ensemble(""), strict, "excluded_port", 2888},
		{"excluded ZooKeeper port with TLS", "traffic.sidecar.istio.io/excludeInboundPorts: '2888,3888'", ensemble(`, {name: ZOO_CFG_EXTRA, value: "sslQuorum=true"}`), strict, "excluded_way", ""},
		{"another port", "traffic.sidecar.istio.io/excludeInboundPorts: '7071'", kafkaWith(two, protocol, ""), strict, "excluded_way", ""},

		{"TLS through the sidecar", "", kafkaWith(two, protocol, ""), "", "tls_inside", 9093},
		{"TLS on an excluded port", "traffic.sidecar.istio.io/excludeInboundPorts: '9093'", kafkaWith(two, protocol, ""), "", "tls_inside", 0},
		{"SSL listener without real TLS", "", kafkaWith(two, protocol+`, {name: KAFKA_SSL_ENGINE_FACTORY_CLASS, value: dev.sluice.kafka.MeshIdentitySslEngineFactory}`, ""), "", "tls_inside", 0},

		{"reserved", "", kafkaWith("A://:15090", protocol, ""), "", "reserved_port", 15090},
		{"reserved by another", "", kafkaWith(two, protocol, ", ports: [{containerPort: 15021}]"), "", "reserved_port", 15021},
		{"free", "", kafkaWith(two, protocol, ", ports: [{containerPort: 15022}]"), "", "takes_reserved_port", false},

		{"hostPort", "", kafkaWith(two, protocol, ", ports: [{containerPort: 9092, hostPort: 31092}]"), strict, "host_port", 31092},
		{"hostPort mTLS mode", "", kafkaWith(two, protocol, ", ports: [{containerPort: 9092, hostPort: 31092}]"), strict, "host_port_mtls", "strict"},
		{"hostPort on an excluded port", "traffic.sidecar.istio.io/excludeInboundPorts: '9092'", kafkaWith(two, protocol, ", ports: [{containerPort: 9092, hostPort: 31092}]"), strict, "host_port_mtls", "unknown"},
		{"hostPort for another service", "", kafkaWith(two, protocol, ", ports: [{containerPort: 7071, hostPort: 7071}]"), strict, "host_port", 0},
		{"hostNetwork", "", "hostNetwork: true, " + kafkaWith(two, protocol, ", ports: [{containerPort: 9092, hostPort: 9092}]"), strict, "host_port_mtls", ""},

		{"pod IP", "", kafkaWith(two, advertise("A://$(POD_IP):9092"), ""), strict, "advertised", "pod-ip"},
		{"pod IP in shell syntax", "", kafkaWith(two, advertise("A://${POD_IP}:9092"), ""), strict, "advertised", "pod-ip"},
		{"node IP", "", kafkaWith(two, advertise("B://$(HOST_IP):31093"), ""), strict, "advertised", "host-ip"},
		{"any", "", kafkaWith(two, advertise("A://10.0.0.7:9092"), ""), strict, "advertised", "ip"},
		{"IPv6", "", kafkaWith(two, advertise("A://[fd00::7]:9092"), ""), strict, "advertised", "ip"},
		{"localhost", "", kafkaWith(two, advertise("A://127.0.0.1:9092"), ""), strict, "advertised", ""},
		{"a name", "", kafkaWith(two, advertise("A://kafka-0.kafka:9092"), ""), strict, "advertised", ""},
		{"a name with a variable", "", kafkaWith(two, advertise("A://$(POD_NAME).kafka:9092"), ""), strict, "advertised", ""},
		{"advertised listener name", "", kafkaWith(two, advertise("B://kafka-0.kafka:9093,A://$(POD_IP):9092"), ""), strict, "advertised_name", "A"},
		{"advertised port mTLS mode", "", kafkaWith(two, advertise("A://$(POD_IP):9092"), ""), strict, "advertised_mtls", "strict"},
		{"strict port takes precedence", "", kafkaWith(two, advertise("A://$(HOST_IP):31092,B://$(POD_IP):9093"), ""), strict + ", portLevelMtls: {9092: {mode: PERMISSIVE}}", "advertised_name", "B"},
		{"a port that is excluded", "traffic.sidecar.istio.io/excludeInboundPorts: '9092'", kafkaWith(two, advertise("A://$(POD_IP):9092"), ""), strict, "advertised_mtls", "unknown"},
		{"another number", "", kafkaWith(two, advertise("A://$(HOST_IP):$(PORT)"), ""), strict, "advertised_mtls", "strict"},
		{"nothing advertised", "", kafkaWith(two, "", ""), strict, "advertised", ""},
		{"shell command substitution", "", `containers: [{name: kafka, image: "apache/kafka:3.9.1", env: [{name: KAFKA_LISTENERS, value: "A://:9092"}], command: [sh, -c, "export KAFKA_ADVERTISED_LISTENERS=A://$(hostname -i):9092; exec /etc/kafka/docker/run"]}]`, strict, "advertised", "pod-ip"},
		{"a worker", "", `containers: [{name: c, image: "confluentinc/cp-kafka-connect:7.9.2", env: [{name: CONNECT_REST_ADVERTISED_HOST_NAME, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]}]`, strict, "advertised_name", "rest.advertised.host.name"},
		{"worker port mTLS mode", "", `containers: [{name: c, image: "confluentinc/cp-kafka-connect:7.9.2", env: [{name: CONNECT_REST_ADVERTISED_HOST_NAME, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]}]`, strict, "advertised_mtls", "strict"},
		{"a client", "", `containers: [{name: c, image: "confluentinc/cp-ksqldb-server:7.9.2", env: [{name: KSQL_HOST_NAME, value: 10.0.0.1}]}]`, strict, "advertised", ""},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			w, _ := factstest.Recognised(t, factstest.PodOf(test.annotations, test.spec))
			policy := ""
			if test.policy != "" {
				policy = factstest.PeerPolicy(test.policy)
			}
			if got := factstest.Named(policies.Facts(t.Context(), w, factstest.Described(t, policy))[0])[test.fact]; got != test.want {
				t.Errorf("%s is %#v, want %#v", test.fact, got, test.want)
			}
		})
	}
}

func TestProxyFacts(t *testing.T) {
	injected := func(tag string) string {
		return factstest.PodOf("", "containers: ["+factstest.Kafka+`, {name: istio-proxy, image: "docker.io/istio/proxyv2:`+tag+`"}]`)
	}
	with := func(more string) string {
		return factstest.PodOf("", strings.Replace("containers: ["+factstest.Kafka+"]", "4.1.0\"", "4.1.0\", "+more, 1))
	}
	tests := []struct {
		name, manifest string
		fact           string
		want           any
	}{
		{"unknown sidecar type", factstest.PodOf("", "containers: ["+factstest.Kafka+"]"), "sidecar", "unknown"},
		{"native requested", factstest.PodOf(`sidecar.istio.io/nativeSidecar: "true"`, "containers: ["+factstest.Kafka+"]"), "sidecar", "native"},
		{"native declined", factstest.PodOf(`sidecar.istio.io/nativeSidecar: "false"`, "containers: ["+factstest.Kafka+"]"), "sidecar", "classic"},
		{"injected sidecar", injected("1.30.1"), "sidecar", "classic"},
		{"sidecar version", injected("1.30.1"), "istio_version", "1.30.1"},
		{"image variant", injected("1.30.1-distroless"), "istio_version", "1.30.1"},
		{"floating tag", injected("1.30"), "istio_version", "1.30.0"},
		{"tag without a version", injected("latest"), "istio_version", ""},
		{"custom tag", injected("1.30.1beta"), "istio_version", ""},
		{"without a tag", injected(""), "istio_age", "unknown"},
		{"very old", injected("1.4.2"), "istio_age", "resets"},
		{"old", injected("1.4.3"), "istio_age", "ended"},
		{"new", injected("1.99.0"), "istio_age", "supported"},
		{"forwards to localhost", injected("1.9.9"), "inbound_delivery", "localhost"},
		{"forwards to the pod IP", injected("1.10.0"), "inbound_delivery", "pod-ip"},
		{"opted out", "apiVersion: v1\nkind: Pod\nmetadata: {name: p, labels: {sidecar.istio.io/inject: 'false'}}\nspec: {containers: [" + factstest.Kafka + "]}", "opted_out", true},
		{"not opted out", factstest.PodOf("", "hostNetwork: true, containers: ["+factstest.Kafka+"]"), "opted_out", false},
		{"hostNetwork", factstest.PodOf("", "hostNetwork: true, containers: ["+factstest.Kafka+"]"), "host_network", true},
		{"injection enabled by the namespace", factstest.PodOf("", "containers: ["+factstest.Kafka+"]"), "injection_asked", true},
		{"user", with("securityContext: {runAsUser: 1337}"), "runs_as_proxy", true},
		{"group", with("securityContext: {runAsGroup: 1337}"), "runs_as_proxy", true},
		{"user of the pod", factstest.PodOf("", "securityContext: {runAsUser: 1337}, containers: ["+factstest.Kafka+"]"), "runs_as_proxy", true},
		{"another user than the pod", factstest.PodOf("", strings.Replace("securityContext: {runAsUser: 1337}, containers: ["+factstest.Kafka+"]", "4.1.0\"", "4.1.0\", securityContext: {runAsUser: 1000}", 1)), "runs_as_proxy", false},
		{"TCP probe", with("livenessProbe: {tcpSocket: {port: 9092}}"), "tcp_probe", "livenessProbe"},
		{"other probe type", with("readinessProbe: {exec: {command: [x]}}"), "tcp_probe", ""},
		{"rewritten", factstest.PodOf("", "containers: ["+factstest.Kafka+"]"), "rewrites_probes", true},
		{"not rewritten", factstest.PodOf(`sidecar.istio.io/rewriteAppHTTPProbers: "false"`, "containers: ["+factstest.Kafka+"]"), "rewrites_probes", false},
		{"not rewritten, alternative spelling", factstest.PodOf(`sidecar.istio.io/rewriteAppHTTPProbers: "F"`, "containers: ["+factstest.Kafka+"]"), "rewrites_probes", false},
		{"rewritten because the annotation is not a boolean", factstest.PodOf(`sidecar.istio.io/rewriteAppHTTPProbers: "off"`, "containers: ["+factstest.Kafka+"]"), "rewrites_probes", true},
		{"default grace", factstest.PodOf("", "containers: ["+factstest.Kafka+"]"), "grace", "default"},
		{"in seconds", factstest.PodOf("", "containers: ["+factstest.Kafka+"]"), "grace_seconds", 30},
		{"short grace", factstest.PodOf("", "terminationGracePeriodSeconds: 29, containers: ["+factstest.Kafka+"]"), "grace", "short"},
		{"enough", factstest.PodOf("", "terminationGracePeriodSeconds: 30, containers: ["+factstest.Kafka+"]"), "grace", "enough"},
		{"spent", with("lifecycle: {preStop: {exec: {command: [/bin/sh, -c, 'sleep 30; kill 1']}}}"), "grace", "spent"},
		{"spent by sleeping", with("lifecycle: {preStop: {sleep: {seconds: 31}}}"), "grace", "spent"},
		{"not spent", with("lifecycle: {preStop: {exec: {command: [/bin/sleep, '10']}}}"), "grace", "default"},
		{"preStop duration", with("lifecycle: {preStop: {exec: {command: [/bin/sleep, '10']}}}"), "pre_stop_seconds", 10},
		{"unknown preStop duration", with("lifecycle: {preStop: {exec: {command: [sh, -c, 'sleep $N']}}}"), "pre_stop_seconds", 0},
		{"no hook", with("lifecycle: {postStart: {exec: {command: [sleep, '10']}}}"), "pre_stop_seconds", 0},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if got := valuesOf(t, test.manifest, factstest.Modern)[test.fact]; got != test.want {
				t.Errorf("%s is %#v, want %#v", test.fact, got, test.want)
			}
		})
	}
}

func TestPodIPBehindHeadlessService(t *testing.T) {
	for _, test := range []struct{ service, want string }{
		{"", "pod-ip"},
		{"clusterIP: None, selector: {app: kafka}, ports: [{name: tcp-kafka, port: 9092}]", ""},
		{"clusterIP: None, selector: {app: kafka}, ports: [{name: broker, port: 9092}]", ""},
		{"clusterIP: None, selector: {app: kafka}, ports: [{name: http-kafka, port: 9092}]", "pod-ip"},
		{"clusterIP: None, selector: {app: kafka}, ports: [{name: tcp-kafka, port: 9093}]", "pod-ip"},
		{"clusterIP: None, selector: {app: other}, ports: [{name: tcp-kafka, port: 9092}]", "pod-ip"},
		{"selector: {app: kafka}, ports: [{name: tcp-kafka, port: 9092}]", "pod-ip"},
	} {
		state := factstest.PeerPolicy("mtls: {mode: STRICT}")
		if test.service != "" {
			state += factstest.ServiceOf("kafka-headless", test.service)
		}
		w, _ := factstest.Recognised(t, factstest.PodOf("", kafkaWith("A://:9092", `, {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}, {name: KAFKA_ADVERTISED_LISTENERS, value: "A://$(POD_IP):9092"}`, "")))
		if got := factstest.Named(policies.Facts(t.Context(), w, factstest.Described(t, state))[0])["advertised"]; got != test.want {
			t.Errorf("%q: got %q, want %q", test.service, got, test.want)
		}
	}
}

func TestConnectPodIPBehindHeadlessService(t *testing.T) {
	const worker = `containers: [{name: c, image: "confluentinc/cp-kafka-connect:7.9.2", env: [{name: CONNECT_REST_ADVERTISED_HOST_NAME, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]}]`
	for port, want := range map[string]string{"tcp-rest": "", "http-rest": "pod-ip"} {
		state := factstest.PeerPolicy("mtls: {mode: STRICT}") + factstest.ServiceOf("workers", "clusterIP: None, selector: {app: kafka}, ports: [{name: "+port+", port: 8083}]")
		if got := valuesOf(t, factstest.PodOf("", worker), factstest.Described(t, state))["advertised"]; got != want {
			t.Errorf("%s: got %q, want %q", port, got, want)
		}
	}
}
