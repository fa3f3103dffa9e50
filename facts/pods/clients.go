package pods

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/workload"
)

func (p *process) clientsKnownBy() any {
	if !p.Role.ServesKafka() {
		return ""
	}
	read := p.listening()
	if !read.known || len(read.listeners) == 0 || p.patched() {
		return string(mesh.Unknown)
	}
	by := map[string]bool{}
	for _, listener := range read.listeners {
		by[p.knownBy(listener.Name)] = true
	}
	for _, most := range []string{"certificate", string(mesh.Unknown), "password"} {
		if by[most] {
			return most
		}
	}
	return "nothing"
}

// knownBy is by what one listener knows its clients, as clients_known_by says it of all.
func (p *process) knownBy(listener string) string {
	protocol := p.listening().protocols.Of(listener)
	asked := mesh.No
	if protocol == "SSL" {
		asked = p.asksCertificate(listener)
	}
	switch {
	case protocol == "" || asked == mesh.Unknown, protocol == "PLAINTEXT" && p.AwaitsIdentity:
		return string(mesh.Unknown)
	case asked == mesh.Yes:
		return "certificate"
	case protocol == "PLAINTEXT" || protocol == "SSL":
		return "nothing"
	default:
		return "password"
	}
}

// asksCertificate reports whether a listener with the protocol SSL lets nobody in without a
// certificate. By default it does, and Kafka calls him User:ANONYMOUS; where it only requests
// one, each client decides.
func (p *process) asksCertificate(listener string) mesh.Answer {
	if p.takesHeader(listener) {
		return mesh.Yes // its proxy has asked, and says who it was
	}
	if !slices.ContainsFunc(p.listeners(), func(own workload.Listener) bool { return strings.EqualFold(own.Name, listener) }) {
		return mesh.Unknown // other nodes have it, with settings of their own
	}
	switch asked := p.textFor(listener, clientAuthProperty); {
	case strings.EqualFold(asked, "required"):
		return mesh.Yes
	case strings.EqualFold(asked, "none"):
		return mesh.No
	case asked == "" && (p.Distribution.Name != "bitnami-kafka" || p.Reading != workload.Read):
		return mesh.No // Bitnami's scripts write "required", or what KAFKA_TLS_CLIENT_AUTH says
	default:
		return mesh.Unknown
	}
}

func (p *process) nodesKnown() any {
	if !p.Role.ServesKafka() {
		return ""
	}
	return string(p.knows(p.NodeListeners()))
}

func (p *process) controllersKnown() any {
	if !p.Controller {
		return ""
	}
	names := p.ControllerListeners()
	return string(p.knows(names[:min(len(names), 1)])) // they dial the first
}

// knows reports whether all of these listeners know who connects.
func (p *process) knows(listeners []string) mesh.Answer {
	if len(listeners) == 0 || !p.listening().known || p.patched() {
		return mesh.Unknown
	}
	answer := mesh.Yes
	for _, name := range listeners {
		by, builder := p.knownBy(name), p.builderOf(name)
		switch {
		case by == "nothing" && (builder == "" || certificateBuilders[builder].certificate):
			return mesh.No
		case by == "nothing" || by == string(mesh.Unknown):
			answer = mesh.Unknown
		}
	}
	return answer
}

// offer is a listener that can be reached from outside of the cluster, and asks nobody who he
// is, or only istio-proxy, which knows nobody from there.
type offer struct {
	listener, way string
	refuses       bool
	at            facts.Place
}

func (p *process) listenerOffered() any           { return p.offered().listener != "" }
func (p *process) openListener() any              { return p.offered().listener }
func (p *process) openListenerWay() any           { return p.offered().way }
func (p *process) openListenerRefuses() any       { return p.offered().refuses }
func (p *process) openListenerPlace() facts.Place { return p.offered().at }

// offered finds the first such listener.
func (p *process) offered() offer {
	read := p.listening()
	if !read.known || p.patched() {
		return offer{at: p.container()}
	}
	for _, listener := range read.listeners {
		way, at := p.outside(listener.Port)
		if way == "" {
			continue
		}
		if identified := p.takesHeader(listener.Name); identified || p.knownBy(listener.Name) == "nothing" {
			refuses := identified || p.membership.Answer != mesh.No && p.mtlsOf(listener.Port) == "strict"
			return offer{listener.Name, way, refuses, at}
		}
	}
	return offer{at: p.container()}
}

// outside says how a port of the pod is offered outside of the cluster: by a port of the
// host, or by a Service. It is empty for one that is not, as far as is known.
func (p *pod) outside(number int) (way string, at facts.Place) {
	for _, container := range p.Pod.At("spec", "containers").Items() {
		if hostPort := declared(container, number).Get("hostPort"); hostPort != nil {
			return "hostPort " + hostPort.Value, facts.At(hostPort)
		}
	}
	for _, service := range slices.Concat(p.services, p.single) {
		kind := service.Root.At("spec", "type").Text()
		if kind != "NodePort" && kind != "LoadBalancer" {
			continue
		}
		for _, servicePort := range service.Root.At("spec", "ports").Items() {
			if p.target(servicePort) == number {
				in := facts.HomeOf(service, p.Object.Namespace)
				return "Service " + in.Name.Name + " of type " + kind, facts.Place{Node: servicePort, In: &in}
			}
		}
	}
	return "", facts.Place{}
}

// offers are the ports that are offered outside of the cluster, other than those on which
// Kafka or ZooKeeper is seen to listen.
func (p *pod) offers() []ExternalPort {
	var numbers []int
	for _, container := range p.Pod.At("spec", "containers").Items() {
		for _, port := range container.Get("ports").Items() {
			number, _ := port.Get("containerPort").Int()
			numbers = append(numbers, int(number))
		}
	}
	for _, service := range slices.Concat(p.services, p.single) {
		for _, port := range service.Root.At("spec", "ports").Items() {
			numbers = append(numbers, p.target(port))
		}
	}
	slices.Sort(numbers)
	var all []ExternalPort
	for _, number := range slices.Compact(numbers) {
		_, passes := p.passes(number)
		if at := p.at(number); number == 0 || !passes || at != nil && at.serves != servesHTTP {
			continue
		}
		if way, _ := p.outside(number); way != "" {
			all = append(all, ExternalPort{number, way})
		}
	}
	return all
}

// declared returns the port of a container with that number.
func declared(container *document.Node, number int) *document.Node {
	for _, port := range container.Get("ports").Items() {
		if containerPort, ok := port.Get("containerPort").Int(); ok && int(containerPort) == number {
			return port
		}
	}
	return nil
}
