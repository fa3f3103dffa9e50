package pods

import (
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// servicePortTable holds the facts about a Service port.
var servicePortTable = []facts.Row{
	facts.Text("subject", []string{string(facts.ServicePort)},
		"the subject name (constant)",
		func(*servicePort) any { return string(facts.ServicePort) }, (*servicePort).root),
	facts.Text("service", nil,
		"the name of the Service",
		(*servicePort).serviceName, (*servicePort).root),
	facts.Text("in_mesh", []string{"yes", "no", "unknown"},
		"whether the pods behind it have a sidecar",
		(*servicePort).inMesh, (*servicePort).root),
	facts.Boolean("istio_seen",
		"whether the pods behind it have a sidecar, or the input has a mesh config or one of Istio's objects",
		func(s *servicePort) any { return s.membership.Answer == mesh.Yes || s.hasIstioObjects() }, (*servicePort).root),
	facts.MeshMode("the pods behind it", func(s *servicePort) mesh.Mode { return s.membership.Mode() }, (*servicePort).root),
	facts.Number("port",
		"the port number",
		(*servicePort).number, (*servicePort).numberPlace),
	facts.Text("protocol", append(slices.Clone(mesh.Protocols), mesh.Sniffed),
		"the protocol that Istio derives from appProtocol or the port name; sniffed if neither declares one",
		(*servicePort).protocol, (*servicePort).protocolPlace),
	facts.Text("protocol_kind", []string{"tcp", "tls", "http", "database", "other", mesh.Sniffed},
		"how Istio handles that protocol: http for those that it decodes as HTTP, database for mongo, redis and mysql",
		(*servicePort).protocolKind, (*servicePort).protocolPlace),
	facts.Text("protocol_word", nil,
		"the value of appProtocol, or else the port name; empty if both are unset",
		(*servicePort).protocolWord, (*servicePort).protocolPlace),
	facts.Text("app_protocol", nil,
		"the value of appProtocol; empty if unset",
		func(s *servicePort) any { return s.port.Get("appProtocol").Text() }, (*servicePort).appProtocolPlace),
	facts.Text("serves", []string{"", servesKafka, servesZooKeeper, servesHTTP},
		"the protocol that the target port serves; empty if unknown",
		(*servicePort).serves, (*servicePort).root),
	facts.Text("own_tls", []string{"yes", "no", "unknown"},
		"whether the process terminates TLS on the target port",
		(*servicePort).ownTLS, (*servicePort).root),
	facts.Text("disagrees_with", nil,
		"the name of another Service that targets the same pod port with a different protocol; empty if there is none",
		(*servicePort).disagreesWith, (*servicePort).protocolPlace),
	facts.Text("other_protocol", nil,
		"the protocol that this other Service declares",
		(*servicePort).otherProtocol, (*servicePort).protocolPlace),
	facts.Text("mtls", []string{"strict", "permissive", "disable", "unknown"},
		"the PeerAuthentication mode on the target port; unknown if the port bypasses the sidecar",
		func(s *servicePort) any { return s.mtlsOf(s.target(s.port)) }, (*servicePort).mtlsPlace),
	facts.Text("client_tls", clientTLSValues,
		"the DestinationRule TLS mode for the port"+clientTLSMeaning,
		(*servicePort).clientTLS, (*servicePort).clientTLSPlace),
	facts.Text("some_without_sidecar", facts.Answers,
		"whether one of the pods behind it"+someWithoutSidecarMeaning,
		(*servicePort).someWithoutSidecar, (*servicePort).root),
}

// servicePort is one port of a Service.
type servicePort struct {
	*service
	port *document.Node
}

func (s *servicePort) Named() facts.Subject { return facts.ServicePort }
func (s *servicePort) Called() string {
	return fmt.Sprintf("port %v of %s", s.number(), s.service.Called())
}

func (s *servicePort) root() facts.Place { return facts.At(s.port) }

func (s *servicePort) number() any {
	number, _ := s.port.Get("port").Int()
	return int(number)
}

func (s *servicePort) numberPlace() facts.Place { return facts.Nearest(s.port, "port") }

func (s *servicePort) protocol() any {
	protocol, _ := mesh.ProtocolOf(s.port)
	return protocol
}

func (s *servicePort) protocolKind() any {
	protocol, _ := mesh.ProtocolOf(s.port)
	return mesh.KindOfProtocol(protocol)
}

func (s *servicePort) protocolPlace() facts.Place {
	_, field := mesh.ProtocolOf(s.port)
	return facts.Nearest(s.port, field)
}

func (s *servicePort) protocolWord() any {
	if word := s.port.Get("appProtocol").Text(); word != "" {
		return word
	}
	return s.port.Get("name").Text()
}

func (s *servicePort) appProtocolPlace() facts.Place { return facts.Nearest(s.port, "appProtocol") }

func (s *servicePort) serves() any {
	if at := s.endpointAt(s.target(s.port)); at != nil {
		return at.serves
	}
	return ""
}

func (s *servicePort) ownTLS() any {
	at := s.endpointAt(s.target(s.port))
	switch {
	case at == nil || !at.certain:
		return "unknown"
	case at.tls:
		return "yes"
	default:
		return "no"
	}
}

// conflict returns another Service that targets the same pod port with a different protocol, and
// that protocol.
func (s *servicePort) conflict() (service, protocol string) {
	own, _ := mesh.ProtocolOf(s.port)
	target := s.target(s.port)
	for _, other := range s.services {
		for _, port := range other.Root.At("spec", "ports").Items() {
			theirs, _ := mesh.ProtocolOf(port)
			if other.Root != s.Home.Root && s.target(port) == target && theirs != own {
				return other.Root.At("metadata", "name").Text(), theirs
			}
		}
	}
	return "", ""
}

func (s *servicePort) disagreesWith() any {
	service, _ := s.conflict()
	return service
}

func (s *servicePort) otherProtocol() any {
	_, protocol := s.conflict()
	return protocol
}

func (s *servicePort) mtlsPlace() facts.Place {
	if at, ok := s.peerPlace(s.target(s.port)); ok {
		return at
	}
	return s.root()
}

func (s *servicePort) clientTLS() any {
	mode, _ := s.clientMode(s.service, s.port)
	return mode
}

func (s *servicePort) clientTLSPlace() facts.Place {
	if _, tls := s.clientMode(s.service, s.port); tls.Node != nil {
		in := facts.HomeOf(tls.Rule, "")
		return facts.Place{Node: tls.Node, In: &in}
	}
	return s.numberPlace()
}

var istioKinds = []surroundings.Kind{
	surroundings.PeerAuthentication, surroundings.DestinationRule, surroundings.AuthorizationPolicy, surroundings.Sidecar,
	surroundings.EnvoyFilter, surroundings.Gateway, surroundings.VirtualService, surroundings.ServiceEntry,
}
