package pods

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// reachFacts are the facts about the addresses to which a broker binds its listeners.
var reachFacts = []facts.Row{
	facts.Text("unreached_listener", nil,
		"the first listener of a broker to whose address the proxy does not deliver; empty when there is none, and for those of controllers",
		(*process).unreachedListener, (*process).listenersPlace),
	facts.Text("unreached_address", []string{"", "pod", "loopback"},
		"what that address is: the pod's own where the mesh delivers to localhost, or localhost elsewhere",
		(*process).unreachedAddress, (*process).listenersPlace),
}

func (p *process) listenersPlace() facts.Place { return p.settingPlace(listenersProperty) }

func (p *process) unreachedListener() any {
	name, _ := p.unreached()
	return name
}

func (p *process) unreachedAddress() any {
	_, address := p.unreached()
	return address
}

// unreached finds a listener that the proxy misses. One on localhost is meant for the pod
// alone, unless others are told to dial it by another address.
func (p *process) unreached() (name, address string) {
	if p.Role != catalogue.Broker {
		return "", ""
	}
	controllers := p.ControllerListeners()
	for _, listener := range p.listeners() {
		if address = p.missed(listener); address != "" && !slices.Contains(controllers, listener.Name) {
			return listener.Name, address
		}
	}
	return "", ""
}

// missed says to which address a listener is bound that the proxy misses; empty where it delivers.
func (p *process) missed(listener workload.Listener) string {
	if _, passes := p.passes(listener.Port); !passes {
		return ""
	}
	setting, _ := p.Property(listenersProperty)
	toLocalhost := p.inboundDelivery() == string(surroundings.DeliveryLocalhost)
	switch loopback := workload.IsLoopback(listener.Host); {
	case toLocalhost && !loopback && p.isPodHost(listener.Host, setting):
		return "pod"
	case !toLocalhost && loopback && p.advertisesElsewhere(listener.Name):
		return "loopback"
	default:
		return ""
	}
}

// isPodHost reports whether a host to bind to is certainly one address alone.
func (p *process) isPodHost(host string, setting workload.Setting) bool {
	address, err := netip.ParseAddr(strings.Trim(host, "[]"))
	switch {
	case host == "", err == nil && address.IsUnspecified():
		return false
	default:
		return !strings.ContainsAny(host, "$`") || addressKind(p.Container, host, setting.Node) != ""
	}
}

// advertisesElsewhere reports whether others are told to dial a listener by an address
// that is not localhost.
func (p *process) advertisesElsewhere(name string) bool {
	setting, _ := p.Property("advertised.listeners")
	return slices.ContainsFunc(workload.ReadListeners(setting.Written()), func(listener workload.Listener) bool {
		return listener.Name == name && listener.Host != "" && !workload.IsLoopback(listener.Host)
	})
}
