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
	read := p.listenerConfig()
	if !read.known || len(read.listeners) == 0 || p.mayBeBanzaiFork() {
		return string(mesh.Unknown)
	}
	by := map[string]bool{}
	for _, listener := range read.listeners {
		by[p.listenerAuth(listener.Name)] = true
	}
	for _, most := range []string{"certificate", string(mesh.Unknown), "password"} {
		if by[most] {
			return most
		}
	}
	return "nothing"
}

// listenerAuth returns how one listener authenticates clients, as a value of the fact
// clients_known_by.
func (p *process) listenerAuth(listener string) string {
	protocol := p.listenerConfig().protocols.Of(listener)
	asked := mesh.No
	if protocol == "SSL" {
		asked = p.requiresCertificate(listener)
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

// requiresCertificate reports whether an SSL listener requires a client certificate. By default it
// does not, and clients are User:ANONYMOUS. With ssl.client.auth=requested it is up to each client,
// so the answer is unknown.
func (p *process) requiresCertificate(listener string) mesh.Answer {
	if p.expectsHeader(listener) {
		return mesh.Yes // the sidecar has verified the client's certificate
	}
	if !slices.ContainsFunc(p.listeners(), func(own workload.Listener) bool { return strings.EqualFold(own.Name, listener) }) {
		return mesh.Unknown // the listener is configured on other nodes
	}
	switch asked := p.textFor(listener, clientAuthProperty); {
	case strings.EqualFold(asked, "required"):
		return mesh.Yes
	case strings.EqualFold(asked, "none"):
		return mesh.No
	case asked == "" && (p.Distribution.Name != "bitnami-kafka" || p.Reading != workload.Read):
		return mesh.No // Bitnami's scripts would default to "required" or KAFKA_TLS_CLIENT_AUTH
	default:
		return mesh.Unknown
	}
}

func (p *process) nodesKnown() any {
	if !p.Role.ServesKafka() {
		return ""
	}
	return string(p.authenticates(p.NodeListeners()))
}

func (p *process) controllersKnown() any {
	if !p.Controller {
		return ""
	}
	names := p.ControllerListeners()
	return string(p.authenticates(names[:min(len(names), 1)])) // controllers connect to the first listener
}

// authenticates reports whether all of the given listeners authenticate their clients.
func (p *process) authenticates(listeners []string) mesh.Answer {
	if len(listeners) == 0 || !p.listenerConfig().known || p.mayBeBanzaiFork() {
		return mesh.Unknown
	}
	answer := mesh.Yes
	for _, name := range listeners {
		by, builder := p.listenerAuth(name), p.builderOf(name)
		switch {
		case by == "nothing" && (builder == "" || knownBuilders[builder].certificate):
			return mesh.No
		case by == "nothing" || by == string(mesh.Unknown):
			answer = mesh.Unknown
		}
	}
	return answer
}

// exposedListener is a listener that is reachable from outside the cluster and either has no
// authentication or relies on mesh identity, which external clients lack.
type exposedListener struct {
	listener, way string
	refuses       bool
	at            facts.Place
}

func (p *process) listenerOffered() any           { return p.exposedListener().listener != "" }
func (p *process) openListener() any              { return p.exposedListener().listener }
func (p *process) openListenerWay() any           { return p.exposedListener().way }
func (p *process) openListenerRefuses() any       { return p.exposedListener().refuses }
func (p *process) openListenerPlace() facts.Place { return p.exposedListener().at }

// exposedListener returns the first such listener. Its listener field is empty if there is none.
func (p *process) exposedListener() exposedListener {
	if all := p.exposedListeners(); len(all) > 0 {
		return all[0]
	}
	return exposedListener{at: p.container()}
}

func (p *process) exposedListeners() (all []exposedListener) {
	read := p.listenerConfig()
	if !read.known || p.mayBeBanzaiFork() {
		return nil
	}
	for _, listener := range read.listeners {
		way, at := p.exposure(listener.Port)
		if way == "" {
			continue
		}
		if identified := p.expectsHeader(listener.Name); identified || p.listenerAuth(listener.Name) == "nothing" {
			refuses := identified || (p.membership.Answer != mesh.No || p.isAmbient()) && p.mtlsOf(listener.Port) == "strict"
			all = append(all, exposedListener{listener.Name, way, refuses, at})
		}
	}
	return all
}

// exposure describes the hostPort or Service that exposes a pod port outside the cluster. It
// returns "" if none is known.
func (p *pod) exposure(number int) (way string, at facts.Place) {
	for _, container := range p.Pod.At("spec", "containers").Items() {
		if hostPort := declared(container, number).Get("hostPort"); hostPort != nil {
			return "hostPort " + hostPort.Value, facts.At(hostPort)
		}
	}
	for _, service := range slices.Concat(p.services, p.perPodServices) {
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

// externalPorts returns the ports that are exposed outside the cluster through the sidecar, except
// known Kafka and ZooKeeper ports.
func (p *pod) externalPorts() []ExternalPort {
	var numbers []int
	for _, container := range p.Pod.At("spec", "containers").Items() {
		for _, port := range container.Get("ports").Items() {
			number, _ := port.Get("containerPort").Int()
			numbers = append(numbers, int(number))
		}
	}
	for _, service := range slices.Concat(p.services, p.perPodServices) {
		for _, port := range service.Root.At("spec", "ports").Items() {
			numbers = append(numbers, p.target(port))
		}
	}
	slices.Sort(numbers)
	var all []ExternalPort
	for _, number := range slices.Compact(numbers) {
		_, intercepted := p.intercepted(number)
		if at := p.endpointAt(number); number == 0 || !intercepted || at != nil && at.serves != servesHTTP {
			continue
		}
		if way, _ := p.exposure(number); way != "" {
			all = append(all, ExternalPort{number, way})
		}
	}
	return all
}

// declared returns the container's entry for a port number, or nil.
func declared(container *document.Node, number int) *document.Node {
	for _, port := range container.Get("ports").Items() {
		if containerPort, ok := port.Get("containerPort").Int(); ok && int(containerPort) == number {
			return port
		}
	}
	return nil
}
