package pods

import (
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/mesh"
)

func (p *process) clientsKnownBy() any {
	if !p.Role.ServesKafka() {
		return ""
	}
	listeners := p.knownListeners()
	if len(listeners) == 0 || p.mayBeBanzaiFork() {
		return string(broker.AuthUnknown)
	}
	for _, most := range []broker.Auth{broker.AuthCertificate, broker.AuthUnknown, broker.AuthSASL} {
		if slices.ContainsFunc(listeners, func(listener broker.Listener) bool { return p.authOf(&listener) == most }) {
			return string(most)
		}
	}
	return string(broker.AuthNone)
}

// authOf returns how a listener will authenticate clients. The webhook may yet give it mesh identity.
func (p *process) authOf(listener *broker.Listener) broker.Auth {
	if listener.IsPlaintext() && p.AwaitsIdentity {
		return broker.AuthUnknown
	}
	return listener.Auth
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
	if len(listeners) == 0 || !p.brokerConfig().ListenersKnown() || p.mayBeBanzaiFork() {
		return mesh.Unknown
	}
	answer := mesh.Yes
	for _, name := range listeners {
		listener := p.brokerConfig().Listener(name)
		switch auth := p.authOf(listener); {
		case auth == broker.AuthNone && (listener.Builder.IsEmpty() || knownBuilders[listener.Builder.Text].certificate):
			return mesh.No
		case auth == broker.AuthNone || auth == broker.AuthUnknown:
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

func (p *process) openListenerPlace() facts.Place { return p.exposedListener().at }

// exposedListener returns the first such listener. Its listener field is empty if there is none.
func (p *process) exposedListener() exposedListener {
	if all := p.exposedListeners(); len(all) > 0 {
		return all[0]
	}
	return exposedListener{at: p.container()}
}

func (p *process) exposedListeners() (all []exposedListener) {
	if p.mayBeBanzaiFork() {
		return nil
	}
	for _, listener := range p.knownListeners() {
		way, at := p.exposure(listener.Port)
		if way == "" {
			continue
		}
		if listener.MeshIdentity || p.authOf(&listener) == broker.AuthNone {
			refuses := listener.MeshIdentity || (p.membership.Answer != mesh.No || p.isAmbient()) && p.mtlsOf(listener.Port) == "strict"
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
