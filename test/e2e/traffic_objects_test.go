package e2e

import (
	"fmt"
	"strings"
)

// These functions write the scenarios' objects as YAML. $KAFKA, $APPS and $MARKER stand for the namespaces.

func resource(version, kind, metadata, spec string) string {
	return fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {%s}, spec: {%s}}", version, kind, metadata, spec)
}

func networking(kind, namespace, name, spec string) string {
	return resource("networking.istio.io/v1", kind, "namespace: "+namespace+", name: "+name, spec)
}

func serviceIn(namespace, name, spec string) string {
	return resource("v1", "Service", "namespace: "+namespace+", name: "+name, spec)
}

func bootstrapService(ports string) string {
	return serviceIn("$KAFKA", "bootstrap", "selector: {app: kafka}, ports: ["+ports+"]")
}

func brokerService(name, pod, ports string) string {
	return serviceIn("$KAFKA", name, "selector: {statefulset.kubernetes.io/pod-name: "+pod+"}, ports: ["+ports+"]")
}

// exportedTo sets the visibility of a Service from serviceIn.
func exportedTo(namespaces, service string) string {
	return strings.Replace(service, "metadata: {", `metadata: {annotations: {networking.istio.io/exportTo: "`+namespaces+`"}, `, 1)
}

func networkPolicy(namespace, name, spec string) string {
	return resource("networking.k8s.io/v1", "NetworkPolicy", "namespace: "+namespace+", name: "+name, spec)
}

// ingressPolicy isolates the brokers, except for these rules.
func ingressPolicy(rules string) string {
	return networkPolicy("$KAFKA", "brokers", "podSelector: {matchLabels: {app: kafka}}, policyTypes: [Ingress], ingress: [{ports: [{port: 9098}, {port: 9099}]}, "+rules+"]")
}

// egressPolicy isolates the clients, except for these rules.
func egressPolicy(rules ...string) string {
	return networkPolicy("$APPS", "clients", "podSelector: {matchLabels: {role: client}}, policyTypes: [Egress], egress: ["+strings.Join(rules, ", ")+"]")
}

func inNamespace(name string) string {
	return "namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: " + name + "}}"
}

func peerAuthentication(name, spec string) string {
	return resource("security.istio.io/v1", "PeerAuthentication", "namespace: $KAFKA, name: "+name, spec)
}

// clientTLS is a DestinationRule that sets the TLS mode for a host.
func clientTLS(namespace, host, mode string) string {
	return networking("DestinationRule", namespace, "tls", `host: "`+host+`", trafficPolicy: {tls: {mode: `+mode+"}}")
}

// authorization is an AuthorizationPolicy on the brokers.
func authorization(action, rules string) string {
	return resource("security.istio.io/v1", "AuthorizationPolicy", "namespace: $KAFKA, name: "+strings.ToLower(action),
		"selector: {matchLabels: {app: kafka}}, action: "+action+", rules: ["+rules+"]")
}

func dryRun(policy string) string {
	return strings.Replace(policy, "metadata: {", `metadata: {annotations: {istio.io/dry-run: "true"}, `, 1)
}

// sidecarScope limits the hosts that the clients' sidecars know.
func sidecarScope(mode, hosts string) string {
	return networking("Sidecar", "$APPS", "default", "outboundTrafficPolicy: {mode: "+mode+`}, egress: [{hosts: ["istio-system/*", "$MARKER/*", `+hosts+"]}]")
}

// bootstrapRoute is a VirtualService for the bootstrap Service.
func bootstrapRoute(spec string) string {
	return networking("VirtualService", "$KAFKA", "bootstrap", "hosts: [bootstrap], "+spec)
}

func subsetOf(labels string) string {
	return networking("DestinationRule", "$KAFKA", "subsets", "host: bootstrap, subsets: [{name: chosen, labels: {"+labels+"}}]")
}

// externalBroker is a ServiceEntry for the name and port that a broker advertises on the listener EXTERNAL.
func externalBroker(namespace string, id int, more string) string {
	return networking("ServiceEntry", namespace, fmt.Sprintf("external-%d", id),
		fmt.Sprintf("hosts: [kafka-%d.brokers.example.com], ports: [{name: tcp, number: 3190%d, protocol: TCP}], resolution: NONE, %s", id, id, more))
}

// The gateway's ports: one for each broker, as the listener ROUTED advertises them, and one to bootstrap.
const (
	firstBrokerPort  = 31910
	secondBrokerPort = 31911
	gatewayPort      = 31919
	gatewayAddress   = "gateway.brokers.example.com:31919"
)

func gatewayService(ports ...int) string {
	var all []string
	for _, port := range ports {
		all = append(all, fmt.Sprintf("{name: tcp-%[1]d, port: %[1]d, nodePort: %[1]d}", port))
	}
	return serviceIn("$APPS", "gateway", "type: NodePort, selector: {istio: kafka-gateway}, ports: ["+strings.Join(all, ", ")+"]")
}

func gatewayRoute(port int, destination string) string {
	return fmt.Sprintf("{match: [{port: %d}], route: [{destination: {port: {number: 9114}, %s}}]}", port, destination)
}

func gatewayRoutes(more string, routes ...string) string {
	return networking("VirtualService", "$KAFKA", "gateway", "hosts: [gateway.brokers.example.com], gateways: [$APPS/kafka], tcp: ["+strings.Join(routes, ", ")+"], "+more)
}

// throughGateway returns a working gateway setup, in which the given objects replace those of the same name.
func throughGateway(changes ...string) []string {
	var servers []string
	for _, port := range []int{gatewayPort, firstBrokerPort, secondBrokerPort} {
		servers = append(servers, fmt.Sprintf("{port: {name: tcp-%[1]d, number: %[1]d, protocol: TCP}, hosts: [gateway.brokers.example.com]}", port))
	}
	return append([]string{
		gatewayService(gatewayPort, firstBrokerPort, secondBrokerPort),
		networking("Gateway", "$APPS", "kafka", "selector: {istio: kafka-gateway}, servers: ["+strings.Join(servers, ", ")+"]"),
		gatewayRoutes("", toAnyBroker, toFirstBroker, toSecondBroker),
	}, changes...)
}

var (
	toAnyBroker    = gatewayRoute(gatewayPort, "host: shared")
	toFirstBroker  = gatewayRoute(firstBrokerPort, "host: kafka-0-external")
	toSecondBroker = gatewayRoute(secondBrokerPort, "host: kafka-1-external")
)
