package pods

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/workload"
)

// portFacts describe the ports on which a process listens and how they are reached.
var portFacts = []facts.Row{
	facts.Text("plain_mtls", []string{"", "strict", "permissive", "disable", "unknown"},
		"the weakest PeerAuthentication mode on the ports where Kafka or ZooKeeper is known to use plaintext; unknown if only the mesh default applies, empty if there are no such ports",
		(*process).plainMTLS, (*process).plainMTLSPlace),
	facts.Number("plain_port",
		"the port with that mode; 0 if there is none",
		(*process).plainPort, (*process).container),
	facts.Number("excluded_port",
		"the first Kafka or ZooKeeper port that bypasses the sidecar without the process both encrypting and authenticating it; 0 if there is none",
		(*process).excludedPort, (*process).excludedPlace),
	facts.Text("excluded_way", []string{"", "inbound", "outbound"},
		"whether inbound traffic to that port bypasses the sidecar, or outbound traffic to the same port on other pods",
		(*process).excludedWay, (*process).excludedPlace),
	facts.Boolean("excluded_tls",
		"whether the process uses TLS on that port, without authenticating clients",
		(*process).excludedTLS, (*process).excludedPlace),
	facts.Number("tls_inside",
		"the first port on which Kafka's or ZooKeeper's own TLS passes through the sidecar, excluding an operator's internal ports and the external listener; 0 if there is none",
		func(p *process) any { return first(p.tlsInsidePorts()) }, (*process).tlsInsidePlace),
	facts.Boolean("takes_reserved_port",
		"whether the container listens on a port reserved by Istio",
		func(p *process) any { return p.reservedPort() != 0 }, (*process).reservedPlace),
	facts.Number("reserved_port",
		"the first such port; 0 if there is none",
		(*process).reservedPort, (*process).reservedPlace),
	facts.Number("host_port",
		"the first hostPort that maps to Kafka or ZooKeeper; 0 if there is none",
		(*process).hostPort, (*process).hostPortPlace),
	facts.Text("host_port_mtls", []string{"", "strict", "permissive", "disable", "unknown"},
		"the PeerAuthentication mode on the container port behind it",
		(*process).hostPortMTLS, (*process).hostPortPlace),
}

// ownEndpoints returns the endpoints of this process.
func (p *process) ownEndpoints() []endpoint {
	p.endpointAt(0)
	var all []endpoint
	for i := range p.ends {
		if p.ends[i].process == p {
			all = append(all, p.ends[i])
		}
	}
	return all
}

// weakestPlaintextPort returns the plaintext port with the weakest PeerAuthentication mode, and
// that mode.
func (p *process) weakestPlaintextPort() (mode string, port int) {
	order := []string{"disable", "permissive", "unknown", "strict"}
	for number, found := range p.plaintextModes {
		if mode == "" || slices.Index(order, found) < slices.Index(order, mode) {
			mode, port = found, number
		}
	}
	return mode, port
}

// plaintextModes yields each plaintext port and its PeerAuthentication mode.
func (p *process) plaintextModes(yield func(port int, mode string) bool) {
	for _, end := range p.ownEndpoints() {
		if !end.certain || end.tls || end.serves == servesHTTP {
			continue
		}
		mode := p.peerMode(end.port)
		if _, explicit := p.peerPlace(end.port); !explicit {
			mode = "unknown"
		}
		if !yield(end.port, mode) {
			return
		}
	}
}

func (p *process) plainMTLS() any {
	mode, _ := p.weakestPlaintextPort()
	return mode
}

func (p *process) plainPort() any {
	_, port := p.weakestPlaintextPort()
	return port
}

func (p *process) plainMTLSPlace() facts.Place {
	if _, port := p.weakestPlaintextPort(); port != 0 {
		if at, ok := p.peerPlace(port); ok {
			return at
		}
	}
	return p.container()
}

// intercepted reports whether inbound traffic to a port goes through the mesh's proxy. If not, at
// is the node that excludes it.
func (p *pod) intercepted(port int) (at *document.Node, ok bool) {
	if p.isAmbient() {
		return nil, true // istio-cni ignores the traffic.sidecar.istio.io annotations
	}
	at = mesh.InboundBypass(p.Pod, port)
	return at, at == nil
}

// mtlsOf returns the PeerAuthentication mode for a port, or "unknown" if it bypasses the sidecar.
func (p *pod) mtlsOf(port int) string {
	if _, ok := p.intercepted(port); !ok || port == 0 {
		return "unknown"
	}
	return p.peerMode(port)
}

// excluded returns the first port that bypasses the sidecar, and the direction. Peers are assumed
// to use the same ports as this process.
func (p *process) excluded() (end endpoint, way string, at *document.Node) {
	found := first(p.exclusions())
	return found.end, found.way, found.at
}

// exclusion is a port that bypasses the sidecar, the direction, and the setting that causes it.
type exclusion struct {
	end endpoint
	way string
	at  *document.Node
}

func (p *process) exclusions() (all []exclusion) {
	for _, end := range p.ownEndpoints() {
		if p.isAmbient() || !end.certain || end.mutual || end.serves == servesHTTP {
			continue
		}
		if at, ok := p.intercepted(end.port); !ok {
			all = append(all, exclusion{end, "inbound", at})
		}
		if at := mesh.OutboundBypass(p.Pod, end.port); at != nil {
			all = append(all, exclusion{end, "outbound", at})
		}
	}
	return all
}

func (p *process) excludedPort() any {
	end, _, _ := p.excluded()
	return end.port
}

func (p *process) excludedTLS() any {
	end, _, _ := p.excluded()
	return end.tls
}

func (p *process) excludedWay() any {
	_, way, _ := p.excluded()
	return way
}

func (p *process) excludedPlace() facts.Place {
	_, _, at := p.excluded()
	return p.orContainer(at)
}

func (p *process) tlsInsidePorts() (ports []int) {
	for _, end := range p.ownEndpoints() {
		if p.Owner != nil && slices.Contains(p.Owner.Ports, end.port) {
			continue
		}
		if _, ok := p.intercepted(end.port); ok && end.certain && end.tls && end.serves != servesHTTP && !p.isExternalListener(end.listener) {
			ports = append(ports, end.port)
		}
	}
	return ports
}

// isExternalListener reports whether listener is the one that the annotation sluice.dev/expose
// requests. Its clients are outside the mesh and need their own TLS.
func (p *process) isExternalListener(listener string) bool {
	to, err := workload.ReadExposure(p.Pod.At("metadata", "annotations", workload.ExposeAnnotation).Text())
	address, _ := p.advertisedAs(listener)
	host, _, _ := strings.Cut(address, ":")
	return err == nil && strings.HasSuffix(host, "."+to.Host)
}

func (p *process) tlsInsidePlace() facts.Place {
	if p.Role == catalogue.ZooKeeper {
		return p.settingPlace("secureClientPort", "sslQuorum")
	}
	return p.settingPlace(broker.ProtocolMapProperty, broker.ListenersProperty)
}

// reservedPorts are the ports that Istio's proxy and agent use in a pod with a sidecar:
// https://istio.io/latest/docs/ops/deployment/application-requirements/
var reservedPorts = []int{15000, 15001, 15002, 15004, 15006, 15008, 15020, 15021, 15053, 15090}

// ztunnelPorts are the ports on which ztunnel listens in the network namespace of an ambient pod.
var ztunnelPorts = []int{15001, 15006, mesh.HBONEPort, 15053}

// reserved returns the first reserved port that the process uses, and where it is declared or
// configured.
func (p *process) reserved() (port int, at facts.Place) {
	if all := p.reservedInUse(); len(all) > 0 {
		return all[0].number, all[0].at
	}
	return 0, p.container()
}

// placedPort is a port and where it is declared or configured.
type placedPort struct {
	number int
	at     facts.Place
}

func (p *process) reservedInUse() (all []placedPort) {
	taken := reservedPorts
	if p.isAmbient() {
		taken = ztunnelPorts
	}
	for _, declared := range p.Container.Get("ports").Items() {
		if number, ok := declared.Get("containerPort").Int(); ok && slices.Contains(taken, int(number)) {
			all = append(all, placedPort{int(number), facts.Nearest(declared, "containerPort")})
		}
	}
	for _, end := range p.ownEndpoints() {
		if slices.Contains(taken, end.port) {
			all = append(all, placedPort{end.port, p.settingPlace(broker.ListenersProperty, "clientPort")})
		}
	}
	return all
}

func (p *process) reservedPort() any {
	port, _ := p.reserved()
	return port
}

func (p *process) reservedPlace() facts.Place {
	_, at := p.reserved()
	return at
}

// findHostPort returns the first hostPort that maps to Kafka or ZooKeeper, and its declaration.
func (p *process) findHostPort() (port int, declared *document.Node) {
	found := first(p.hostPorts())
	return found.number, found.at.Node
}

func (p *process) hostPorts() (all []placedPort) {
	if p.Pod.At("spec", "hostNetwork").IsTrue() {
		return nil // every port is a host port, and the pod has no sidecar
	}
	for _, declared := range p.Container.Get("ports").Items() {
		host, ok := declared.Get("hostPort").Int()
		if !ok || host == 0 {
			continue
		}
		number, _ := declared.Get("containerPort").Int()
		if at := p.endpointAt(int(number)); at != nil && at.serves != servesHTTP {
			all = append(all, placedPort{int(host), facts.At(declared)})
		}
	}
	return all
}

func (p *process) hostPort() any {
	port, _ := p.findHostPort()
	return port
}

func (p *process) hostPortMTLS() any {
	_, declared := p.findHostPort()
	if declared == nil {
		return ""
	}
	number, _ := declared.Get("containerPort").Int()
	return p.mtlsOf(int(number))
}

func (p *process) hostPortPlace() facts.Place {
	if _, declared := p.findHostPort(); declared != nil {
		return facts.Nearest(declared, "hostPort")
	}
	return p.container()
}
