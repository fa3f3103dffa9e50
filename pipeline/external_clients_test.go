package pipeline_test

import (
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/pipeline"
)

// exposedBrokers returns two brokers in the namespace data, with the listener WAN on port 9094.
func exposedBrokers(name, advertised string) string {
	return strings.NewReplacer("CLUSTER", name, "ADDRESS", advertised).Replace(`---
{apiVersion: v1, kind: Service, metadata: {name: CLUSTER, namespace: data}, spec: {clusterIP: None, selector: {app: CLUSTER}, ports: [{name: tcp-a, port: 9092}]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: CLUSTER, namespace: data}
spec:
  serviceName: CLUSTER
  replicas: 2
  selector: {matchLabels: {app: CLUSTER}}
  template:
    metadata: {labels: {app: CLUSTER}}
    spec:
      containers:
        - name: kafka
          image: apache/kafka:4.1.0
          env:
            - {name: ME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: NODE, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
            - {name: KAFKA_NODE_ID, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_LISTENERS, value: "APPS://:9092,RAFT://:9093,WAN://:9094"}
            - {name: KAFKA_ADVERTISED_LISTENERS, value: "APPS://$(ME).CLUSTER.data.svc:9092,WAN://ADDRESS"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "APPS:PLAINTEXT,RAFT:PLAINTEXT,WAN:SASL_SSL"}
            - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: APPS}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: RAFT}
            - {name: KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS, value: "CLUSTER.data:9093"}
`)
}

// exposingServices returns a bootstrap Service and one for each broker. # in spec stands for 9, 0 and 1.
func exposingServices(name, spec string) string {
	var text strings.Builder
	for digit, selector := range map[string]string{"9": "app: " + name, "0": "statefulset.kubernetes.io/pod-name: " + name + "-0", "1": "statefulset.kubernetes.io/pod-name: " + name + "-1"} {
		fmt.Fprintf(&text, "---\n{apiVersion: v1, kind: Service, metadata: {name: %s-out-%s, namespace: data}, spec: {selector: {%s}, %s}}\n", name, digit, selector, strings.ReplaceAll(spec, "#", digit))
	}
	return text.String()
}

// exposedStrimzi returns a Kafka resource with two brokers and one listener on port 9094.
func exposedStrimzi(listener string) string {
	return `---
{apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: {name: pool, namespace: data, labels: {strimzi.io/cluster: bus}}, spec: {replicas: 2, roles: [broker, controller]}}
---
{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: bus, namespace: data}, spec: {kafka: {listeners: [{name: wan, port: 9094, tls: true, authentication: {type: tls}, ` + listener + "}]}}}\n"
}

func nginx(flags string) string {
	return object("apps/v1", "Deployment", "web", "{template: {metadata: {labels: {app: nginx}}, spec: {containers: [{name: c, image: nginx-controller, args: [/nginx-ingress-controller, "+flags+"]}]}}}")
}

func TestExternalClientsWithoutGateway(t *testing.T) {
	const (
		nodePorts = "type: NodePort, ports: [{name: tcp, port: 9094, nodePort: 3100#}]"
		balancers = "type: LoadBalancer, ports: [{name: tcp, port: 9094}]"
		hosts     = "bootstrap: {host: bus.example.com}, hostTemplate: 'bus-{nodeId}.example.com'"
		pinned    = "type: nodeport, configuration: {bootstrap: {nodePort: 31009}"
	)
	byNode := exposedBrokers("log", "$(NODE):3100$(KAFKA_NODE_ID)")
	working, named := byNode+exposingServices("log", nodePorts), exposedBrokers("log", "$(ME).example.com:9094")
	strict := object("security.istio.io/v1", "PeerAuthentication", "data", "{mtls: {mode: STRICT}}")
	permissive := strings.Replace(object("security.istio.io/v1", "PeerAuthentication", "data", "{selector: {matchLabels: {app: log}}, portLevelMtls: {'9094': {mode: PERMISSIVE}}}"), "name: x", "name: port", 1)
	isolated := func(rule string) string {
		return object("networking.k8s.io/v1", "NetworkPolicy", "data", "{podSelector: {matchLabels: {app: log}}, ingress: ["+rule+"]}")
	}
	allowing := func(rule string) string {
		return object("security.istio.io/v1", "AuthorizationPolicy", "data", "{rules: ["+rule+"]}")
	}
	passthrough := object("networking.istio.io/v1", "Gateway", "data", "{selector: {istio: edge}, servers: [{port: {number: 443, name: tls, protocol: TLS}, hosts: ['*.example.com'], tls: {mode: PASSTHROUGH}}]}") +
		object("networking.istio.io/v1", "VirtualService", "data", `{gateways: [x], hosts: ['*.example.com'], tls: [
			{match: [{sniHosts: [bus.example.com]}], route: [{destination: {host: bus-kafka-wan-bootstrap}}]},
			{match: [{sniHosts: [bus-0.example.com]}], route: [{destination: {host: bus-pool-wan-0}}]},
			{match: [{sniHosts: [bus-1.example.com]}], route: [{destination: {host: bus-pool-wan-1}}]}]}`)
	for _, test := range []struct {
		name, manifests, address string
		// asked is the answer for the address, and listed the worst one among all entry points.
		asked, listed mesh.Answer
		// says is in the reason or the fix.
		says string
	}{
		{"node ports", working, "node.example.com:31009", mesh.Yes, mesh.Yes, ""},
		{"a broker's own node port", working, "192.0.2.1:31001", mesh.Yes, mesh.Yes, ""},
		{"a port that no Service has", working, "node.example.com:31500", mesh.Unknown, mesh.Yes, "exposed at NODE-IP:31009"},
		{"the name of a Service", working, "log-out-9.data.svc:31009", mesh.No, mesh.Yes, "cannot be resolved outside"},
		{"another node port", exposedBrokers("log", "$(NODE):3200$(KAFKA_NODE_ID)") + exposingServices("log", nodePorts), "n.example.com:31009", mesh.No, mesh.No, "advertise port 31000 for log-0"},
		{"the Service's port on a node", exposedBrokers("log", "$(NODE):9094") + exposingServices("log", nodePorts), "n.example.com:31009", mesh.No, mesh.No, "advertise port 31000"},
		{"the bootstrap node port for all", exposedBrokers("log", "$(NODE):31009") + exposingServices("log", nodePorts), "n.example.com:31009", mesh.No, mesh.No, "spreads connections"},
		{"a proxy before node ports", named + exposingServices("log", nodePorts), "n.example.com:31009", mesh.Unknown, mesh.Unknown, "unless a proxy"},
		{"assigned node ports", byNode + exposingServices("log", "type: NodePort, ports: [{name: tcp, port: 9094}]"), "n.example.com:31009", mesh.Unknown, mesh.Unknown, "set nodePort"},
		{"an assigned port for an internal listener", byNode + exposingServices("log", "type: NodePort, ports: [{name: tcp, port: 9092}]"), "n.example.com:31500", mesh.No, mesh.No, "expose pod port 9094"},
		{"node ports on localhost", exposedBrokers("log", "localhost:3100$(KAFKA_NODE_ID)") + exposingServices("log", nodePorts), "localhost:31009", mesh.Yes, mesh.Yes, ""},
		{"localhost from another host", exposedBrokers("log", "localhost:3100$(KAFKA_NODE_ID)") + exposingServices("log", nodePorts), "n.example.com:31009", mesh.No, mesh.Yes, "the client itself"},

		{"load balancers", named + exposingServices("log", balancers), "log.example.com:9094", mesh.Yes, mesh.Yes, ""},
		{"a broker's own load balancer", named + exposingServices("log", balancers), "log-1.example.com:9094", mesh.Yes, mesh.Yes, ""},
		{"a public name with the label svc", exposedBrokers("log", "$(ME).svc.example.com:9094") + exposingServices("log", balancers), "log.svc.example.com:9094", mesh.Yes, mesh.Yes, ""},
		{"an assigned address", named + exposingServices("log", balancers), "192.0.2.9:9094", mesh.Unknown, mesh.Yes, "set loadBalancerIP"},
		{"fixed addresses", exposedBrokers("log", "192.0.2.1$(KAFKA_NODE_ID):9094") + exposingServices("log", balancers+", loadBalancerIP: 192.0.2.1#"), "192.0.2.19:9094", mesh.Yes, mesh.Yes, ""},
		{"other addresses", exposedBrokers("log", "192.0.2.2$(KAFKA_NODE_ID):9094") + exposingServices("log", balancers+", loadBalancerIP: 192.0.2.1#"), "192.0.2.19:9094", mesh.No, mesh.No, "advertise 192.0.2.10:9094"},
		{"a port that the load balancer lacks", named + exposingServices("log", balancers+", loadBalancerIP: 192.0.2.1#"), "192.0.2.19:9092", mesh.No, mesh.Yes, "connect to port 9094"},
		{"a port for each broker", exposedBrokers("log", "$(ME).example.com:909$(KAFKA_NODE_ID)") + exposingServices("log", balancers), "log.example.com:9094", mesh.No, mesh.No, "advertise port 9094"},
		{"one name for all", exposedBrokers("log", "log.example.com:9094") + exposingServices("log", balancers), "log.example.com:9094", mesh.No, mesh.No, "so does log-1"},
		{"cluster IPs", exposedBrokers("log", "log.example.com:909$(KAFKA_NODE_ID)") + exposingServices("log", "ports: [{name: tcp, port: 9094}]"), "log.example.com:9090", mesh.Unknown, "", "log.example.com:9091 to port 9094 of Service log-out-1"},

		{"a forwarded internal port", byNode, "localhost:9092", mesh.No, "", "run the client in a pod"},
		{"a forwarded port for each broker", exposedBrokers("log", "localhost:1909$(KAFKA_NODE_ID)") + strict, "localhost:19090", mesh.Yes, "", ""},
		{"one forwarded port for all", exposedBrokers("log", "localhost:9094"), "localhost:9094", mesh.No, "", "so does log-1"},

		{"STRICT", working + strict, "n.example.com:31009", mesh.No, mesh.No, `portLevelMtls "9094"`},
		{"STRICT on an open listener", strings.Replace(working, "SASL_SSL", "PLAINTEXT", 1) + strict, "n.example.com:31009", mesh.No, mesh.No, "a listener that authenticates"},
		{"STRICT without sidecars", strings.Replace(working, "metadata: {labels: {app: log", "metadata: {labels: {sidecar.istio.io/inject: 'false', app: log", 1) + strict, "n.example.com:31009", mesh.Yes, mesh.Yes, ""},
		{"a PERMISSIVE port", working + strict + permissive, "n.example.com:31009", mesh.Yes, mesh.Yes, ""},
		{"a policy for mesh clients", working + allowing("{from: [{source: {namespaces: [data]}}]}"), "n.example.com:31009", mesh.No, mesh.No, `only "9094" in to.operation.ports`},
		{"a policy for the port", working + allowing("{to: [{operation: {ports: ['9094']}}]}"), "n.example.com:31009", mesh.Yes, mesh.Yes, ""},
		{"a NetworkPolicy for pods", working + isolated("{from: [{namespaceSelector: {}}]}"), "n.example.com:31009", mesh.No, mesh.No, "an ipBlock"},
		{"a NetworkPolicy for a range", working + isolated("{from: [{ipBlock: {cidr: 10.0.0.0/8}}]}"), "n.example.com:31009", mesh.Unknown, mesh.Unknown, "10.0.0.0/8"},
		{"a NetworkPolicy for the port", working + isolated("{ports: [{port: 9094}]}"), "n.example.com:31009", mesh.Yes, mesh.Yes, ""},

		{"two clusters that differ", named + exposingServices("log", balancers) + exposedBrokers("old", "old.example.com:9094") + exposingServices("old", balancers), "any.example.com:9094", mesh.Unknown, mesh.No, "different results"},
		{"one of two clusters", named + exposingServices("log", balancers) + exposedBrokers("old", "old.example.com:9094") + exposingServices("old", balancers), "log-0.example.com:9094", mesh.Yes, mesh.No, ""},
		{"the node ports of another cluster", working + exposedBrokers("old", "$(NODE):3100$(KAFKA_NODE_ID)") + exposingServices("old", strings.Replace(nodePorts, "3100", "3200", 1)), "n.example.com:32009", mesh.No, mesh.No, "leads to log-0"},

		{"Strimzi's node ports", exposedStrimzi(pinned + "}"), "n.example.com:31009", mesh.Yes, mesh.Yes, ""},
		{"Strimzi's assigned node ports", exposedStrimzi("type: nodeport"), "n.example.com:31009", mesh.Unknown, mesh.Yes, "set nodePort"},
		{"Strimzi's advertisedPort", exposedStrimzi(pinned + ", brokers: [{broker: 1, nodePort: 31001, advertisedPort: 31002}]}"), "n.example.com:31009", mesh.No, mesh.No, "advertise port 31001 for bus-pool-1"},
		{"Strimzi's advertisedHost", exposedStrimzi(pinned + ", advertisedHostTemplate: n.example.com}"), "n.example.com:31009", mesh.Yes, mesh.Yes, ""},
		{"Strimzi's load balancers", exposedStrimzi("type: loadbalancer"), "bus.example.com:9094", mesh.Yes, mesh.Yes, ""},
		{"Strimzi's load balancers under STRICT", exposedStrimzi("type: loadbalancer") + strict, "bus.example.com:9094", mesh.No, mesh.No, "requires Istio mTLS"},
		{"Strimzi's networkPolicyPeers", exposedStrimzi("type: loadbalancer, networkPolicyPeers: [{podSelector: {}}]"), "bus.example.com:9094", mesh.No, mesh.No, "networkPolicyPeers"},
		{"Strimzi's cluster IPs", exposedStrimzi("type: cluster-ip"), "localhost:9094", mesh.No, "", "bus-pool-wan-0.data.svc"},
		{"Strimzi's Routes", exposedStrimzi("type: route"), "bus.apps.example.com:443", mesh.Unknown, mesh.Yes, "OpenShift assigns"},
		{"an Ingress", exposedStrimzi("type: ingress, configuration: {" + hosts + "}"), "bus.example.com:443", mesh.Yes, mesh.Yes, ""},
		{"an Ingress on another port", exposedStrimzi("type: ingress, configuration: {" + hosts + "}"), "bus.example.com:30443", mesh.Unknown, mesh.Yes, "advertisedPort"},
		{"an Ingress for another host", exposedStrimzi("type: ingress, configuration: {advertisedHostTemplate: 'b{nodeId}.example.com', " + hosts + "}"), "bus.example.com:443", mesh.No, mesh.No, "advertise bus-0.example.com:443"},
		{"an unseen controller under STRICT", exposedStrimzi("type: ingress, configuration: {"+hosts+"}") + strict, "bus.example.com:443", mesh.Unknown, mesh.Unknown, "not visible"},
		{"a controller with a sidecar", exposedStrimzi("type: ingress, configuration: {class: nginx, "+hosts+"}") + nginx("--enable-ssl-passthrough") + strict, "bus.example.com:443", mesh.Yes, mesh.Yes, ""},
		{"a controller without passthrough", exposedStrimzi("type: ingress, configuration: {class: edge, "+hosts+"}") + nginx("--ingress-class=edge"), "bus.example.com:443", mesh.No, mesh.No, "--enable-ssl-passthrough"},
		{"the class istio", exposedStrimzi("type: ingress, configuration: {class: istio, " + hosts + "}"), "bus.example.com:443", mesh.No, mesh.No, "PASSTHROUGH"},
		{"the class istio with a Gateway", exposedStrimzi("type: ingress, configuration: {class: istio, "+hosts+"}") + strings.ReplaceAll(passthrough, "\t", " "), "bus.example.com:443", mesh.Yes, mesh.Yes, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			network, err := networkOf(t.Context(), t, meshNamespaces+strings.TrimPrefix(test.manifests, "---\n"))
			if err != nil {
				t.Fatal(err)
			}
			host, number, _ := net.SplitHostPort(test.address)
			port, _ := strconv.Atoi(number)
			got := network.Enter(t.Context(), host, port)
			if got.Answer != test.asked || !strings.Contains(got.Because+got.Fix, test.says) {
				t.Errorf("got %s: %s; fix: %s", got.Answer, got.Because, got.Fix)
			}
			all, listed := network.Entering(t.Context()), mesh.Answer("")
			for _, answer := range []mesh.Answer{mesh.Yes, mesh.Unknown, mesh.No} {
				if slices.ContainsFunc(all, func(one *pipeline.Connection) bool { return one.Answer == answer }) {
					listed = answer
				}
			}
			if listed != test.listed {
				t.Errorf("the worst listed answer is %q", listed)
			}
			reported := false
			for _, blocked := range network.Endings(t.Context()) {
				for _, one := range blocked {
					reported = reported || one.From.Object.Name == "outside"
				}
			}
			// identity/open-listener-outside reports the open listener.
			if reported != (listed == mesh.No && test.name != "STRICT on an open listener") {
				t.Errorf("check reports it: %v", reported)
			}
		})
	}
}
