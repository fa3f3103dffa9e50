package pods

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// bindFacts describe the addresses to which a broker binds its listeners.
var bindFacts = []facts.Row{
	facts.Text("unreached_listener", nil,
		"the first broker listener that is bound to an address the sidecar does not forward to; empty if there is none; controller listeners are ignored",
		(*process).unreachedListener, (*process).listenersPlace),
	facts.Text("unreached_address", []string{"", "pod", "loopback"},
		"that address: pod if the mesh forwards to localhost, loopback otherwise",
		(*process).unreachedAddress, (*process).listenersPlace),
}

func (p *process) listenersPlace() facts.Place { return p.settingPlace(broker.ListenersProperty) }

func (p *process) unreachedListener() any {
	name, _ := p.unreached()
	return name
}

func (p *process) unreachedAddress() any {
	_, address := p.unreached()
	return address
}

// unreached returns the first listener that the sidecar cannot reach. A listener on localhost is
// assumed to be pod-internal unless it advertises another address.
func (p *process) unreached() (name, address string) {
	found := first(p.unreachedListeners())
	return found.name, found.address
}

// boundListener is a listener and the kind of address that it is bound to.
type boundListener struct{ name, address string }

func (p *process) unreachedListeners() (all []boundListener) {
	if p.Role != catalogue.Broker {
		return nil
	}
	for _, listener := range p.listeners() {
		if address := p.unreachableBinding(listener.Listener); address != "" && !listener.Controller {
			all = append(all, boundListener{listener.Name, address})
		}
	}
	return all
}

// unreachableBinding returns "pod" or "loopback" if a listener is bound to an address that the
// sidecar does not forward to, and "" otherwise.
func (p *process) unreachableBinding(listener workload.Listener) string {
	if _, intercepted := p.intercepted(listener.Port); !intercepted {
		return ""
	}
	setting, _ := p.Property(broker.ListenersProperty)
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

// isPodHost reports whether a bind host is known to be a single address.
func (p *process) isPodHost(host string, setting workload.Setting) bool {
	address, err := netip.ParseAddr(strings.Trim(host, "[]"))
	switch {
	case host == "", err == nil && address.IsUnspecified():
		return false
	default:
		return !strings.ContainsAny(host, "$`") || addressKind(p.Container, host, setting.Node) != ""
	}
}

// advertisesElsewhere reports whether the named listener advertises an address other than
// localhost.
func (p *process) advertisesElsewhere(name string) bool {
	return slices.ContainsFunc(p.brokerConfig().Advertised(), func(listener workload.Listener) bool {
		return listener.Name == name && listener.Host != "" && !workload.IsLoopback(listener.Host)
	})
}
