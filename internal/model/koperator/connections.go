package koperator

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/surroundings"
)

// Targets implements operated.Model. A broker also uses the admin port, for Cruise Control's metrics.
func (m *Model) Targets(from *operated.Group) (all []operated.Target) {
	if from.Component == operated.CruiseControl {
		return m.brokers(from)
	}
	all = m.nodes(from, m.port(Listener.ForControllers))
	if replication := m.port(Listener.ForReplication); from.Broker {
		if all = append(all, m.nodes(from, replication)...); m.adminPort() != replication {
			all = append(all, m.brokers(from)...)
		}
	}
	return all
}

// OperatorTargets implements operated.Model. Koperator reads each node's Kafka version from its metrics,
// and a reconciliation fails without them.
//
// Sources: pkg/util/client/common.go and pkg/jmxextractor of adobe/koperator.
func (m *Model) OperatorTargets(context.Context, surroundings.Surroundings) []operated.Target {
	all := slices.Concat(m.brokers(nil), m.nodes(nil, metricsPort.Number))
	for _, g := range m.Of(operated.CruiseControl) {
		all = append(all, operated.Target{Group: g, Host: m.Host(m.cruiseControlService()), Port: cruiseControlPort.Number})
	}
	return all
}

// OperatorPorts implements operated.Model.
func (m *Model) OperatorPorts(component operated.Component) []int {
	if component == operated.CruiseControl {
		return []int{cruiseControlPort.Number}
	}
	return slices.DeleteFunc([]int{metricsPort.Number, m.adminPort()}, func(port int) bool { return port == 0 })
}

// Unguarded implements operated.Model. Koperator sets up no authentication for Cruise Control.
func (m *Model) Unguarded() (ports []int, because string) {
	for _, l := range m.Listeners {
		if auth := m.Config.ListenerOn(l.Port).Auth; l.Internal() && auth != broker.AuthCertificate && auth != broker.AuthSASL {
			ports = append(ports, l.Port)
		}
	}
	if len(m.Of(operated.CruiseControl)) > 0 {
		ports = append(ports, cruiseControlPort.Number)
	}
	return ports, "only the mesh authenticates clients there"
}

// brokers are the two steps of a Kafka client on the admin port.
func (m *Model) brokers(from *operated.Group) []operated.Target {
	each := m.nodes(from, m.adminPort())
	if len(each) == 0 {
		return nil
	}
	return append([]operated.Target{{Group: each[0].Group, Host: m.Host(m.Bootstrap()), Port: each[0].Port}}, each...)
}

// maxPeers bounds the connections that are traced from one node to one port.
const maxPeers = 6

// nodes returns one node of each group that listens on a port. A pod's connection to itself does not
// pass through its sidecar, so it is left out. from is nil for the operator, which is traced to every
// running pod; for the others, one pod of a template is enough.
func (m *Model) nodes(from *operated.Group, port int) (all []operated.Target) {
	pools, groups := map[string]bool{}, m.Nodes()
	// Each node starts after itself, so that all of them are reached in spite of maxPeers.
	next := 1 + slices.IndexFunc(groups, func(g *operated.Group) bool { return from != nil && g.Workload == from.Workload })
	if next > 0 && len(groups) > maxPeers {
		groups = slices.Concat(groups[next:], groups[:next])
	}
	for _, g := range groups {
		if next > 0 && len(all) == maxPeers {
			break
		}
		at := slices.IndexFunc(g.IDs, func(id int64) bool { return from == nil || m.pod(id) != from.Workload })
		if at < 0 || pools[g.Pool] || !operated.Listens(m, g, port) {
			continue
		}
		pools[g.Pool] = from != nil && g.Pool != ""
		asController := g.Controller && (port == metricsPort.Number || port == m.port(Listener.ForControllers))
		all = append(all, operated.Target{Group: g, Host: m.nodeHost(g.IDs[at], asController), Port: port})
	}
	return all
}

// adminPort is where Koperator and Cruise Control connect to the brokers, or 0.
func (m *Model) adminPort() int {
	return m.port(func(l Listener) bool { return l.ForAdministration() || l.ForReplication() })
}

// port returns the port of the first listener that matches, or 0.
func (m *Model) port(matches func(Listener) bool) int {
	if at := slices.IndexFunc(m.Listeners, matches); at >= 0 {
		return m.Listeners[at].Port
	}
	return 0
}
