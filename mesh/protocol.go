package mesh

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// Sniffed is the protocol of a port for which Istio uses automatic protocol detection.
const Sniffed = "sniffed"

// Protocols lists the protocol names that Istio recognizes (pkg/config/protocol).
var Protocols = []string{
	"tcp", "udp", "tls", "http", "http2", "http_proxy", "https", "grpc", "grpc-web", "mongo", "redis", "mysql", "hbone", "double-hbone",
}

// tcpPorts are the well-known ports of server-first protocols, which Istio treats as TCP by default
// (pkg/config/kube).
var tcpPorts = []int64{25, 53, 3306, 27017}

// kubernetesProtocols maps Kubernetes' standard appProtocol values to Istio's names.
var kubernetesProtocols = map[string]string{"kubernetes.io/h2c": "http2", "kubernetes.io/ws": "http", "kubernetes.io/wss": "https"}

// ProtocolOf returns the protocol that Istio selects for a Service port, and the field that
// determines it. appProtocol takes precedence over the name, of which only the part before the
// first hyphen counts (ConvertProtocol in pkg/config/kube).
func ProtocolOf(port *document.Node) (protocol, field string) {
	word, field := port.Get("name").Text(), "name"
	if application := port.Get("appProtocol"); application.Text() != "" {
		word, field = application.Text(), "appProtocol"
	}
	if port.Get("protocol").Text() == "UDP" {
		return "udp", "protocol"
	}
	word = strings.ToLower(word)
	if named, ok := kubernetesProtocols[word]; ok {
		return named, field
	}
	if strings.HasPrefix(word, "grpc-web") {
		return "grpc-web", field
	}
	first, _, _ := strings.Cut(word, "-")
	if slices.Contains(Protocols, first) {
		return first, field
	}
	if number, ok := port.Get("port").Int(); ok && slices.Contains(tcpPorts, number) {
		return "tcp", field
	}
	return Sniffed, field
}

// KindOfProtocol returns the category in which Istio handles a protocol.
func KindOfProtocol(protocol string) string {
	switch protocol {
	case "tcp", Sniffed:
		return protocol
	case "tls", "https":
		return "tls"
	case "http", "http2", "http_proxy", "grpc", "grpc-web":
		return "http"
	case "mongo", "redis", "mysql":
		return "database"
	default:
		return "other"
	}
}

// KnowsAddresses reports whether client sidecars have a listener for the port at each pod IP behind
// the Services. Istio creates those for headless Services, except on HTTP ports
// (buildSidecarOutboundListeners in pilot/pkg/networking/core/listener.go).
func KnowsAddresses(services []surroundings.Object, port int) bool {
	return slices.ContainsFunc(services, func(service surroundings.Object) bool {
		return surroundings.Headless(service) && slices.ContainsFunc(service.Root.At("spec", "ports").Items(), func(offered *document.Node) bool {
			number, _ := offered.Get("port").Int()
			protocol, _ := ProtocolOf(offered)
			return int(number) == port && slices.Contains([]string{"tcp", "tls", "database", Sniffed}, KindOfProtocol(protocol))
		})
	})
}
