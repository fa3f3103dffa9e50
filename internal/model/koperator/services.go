package koperator

import (
	"cmp"
	"context"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// The ports of the JMX exporter in each node, and of Cruise Control's REST API.
var (
	metricsPort       = operated.Port{Name: "metrics", Number: 9020, TLS: mesh.No, Inside: true}
	cruiseControlPort = operated.Port{Name: "cc", Number: 8090, TLS: mesh.No, Inside: true}
)

// Ports implements operated.Model.
func (m *Model) Ports(g *operated.Group) (all []operated.Port) {
	if g.Component == operated.CruiseControl {
		return []operated.Port{cruiseControlPort}
	}
	for _, l := range m.Listeners {
		quorum := l.ForControllers() && m.KRaft()
		if quorum && !g.Controller || !quorum && !g.Broker {
			continue
		}
		port := operated.Port{
			Name: "tcp-" + strings.TrimPrefix(l.Name, "tcp-"), Number: l.Port, Listener: l.Name, TLS: mesh.AnswerOf(m.Config.ListenerOn(l.Port).TerminatesTLS()),
			Declared: l.Node, Internal: l.Internal(), Quorum: quorum, Inside: !l.External && l.Node.Get("externalListenerForHostname").Text() == "",
		}
		if l.External {
			port.Exposure = "external listener " + l.Name
		}
		all = append(all, port)
	}
	return append(all, metricsPort)
}

// Bootstrap returns the name of the Service that selects all brokers.
func (m *Model) Bootstrap() string {
	if m.Headless() {
		return m.headlessService(false)
	}
	return m.Object.Name + "-all-broker"
}

func (m *Model) headlessService(controllers bool) string {
	if controllers {
		return m.Object.Name + "-controller-headless"
	}
	return m.Object.Name + "-headless"
}

func (m *Model) cruiseControlService() string { return m.cruiseControl().Name + "-svc" }

// Services implements operated.Model. It leaves out those of Envoy or Contour for external listeners.
func (m *Model) Services() (all []surroundings.Object) {
	switch ports := m.servicePorts(); {
	case !m.Headless():
		all = append(all, m.service(m.Bootstrap(), false, slices.DeleteFunc(ports, func(port operated.Port) bool { return port == metricsPort })))
	case m.KRaft():
		all = append(all,
			m.service(m.headlessService(false), true, ports, operated.Text(brokerLabel, "true")),
			m.service(m.headlessService(true), true, ports, operated.Text(controllerLabel, "true")))
	default:
		all = append(all, m.service(m.Bootstrap(), true, ports))
	}
	if len(m.Of(operated.CruiseControl)) > 0 {
		all = append(all, m.Service(m.cruiseControlService(), m.Selector(operated.CruiseControl), m.Selector(operated.CruiseControl), false, cruiseControlPort, metricsPort))
	}
	return all
}

// BrokerServices implements operated.Model.
func (m *Model) BrokerServices() (all []surroundings.Object) {
	if m.Headless() {
		return nil
	}
	ports := m.servicePorts()
	for _, g := range m.Nodes() {
		for _, id := range g.IDs {
			all = append(all, m.service(m.pod(id).Name, false, ports, operated.Text(idLabel, strconv.FormatInt(id, 10))))
		}
	}
	return all
}

// servicePorts returns the ports of the nodes' Services, which are the same whatever a node's roles.
func (m *Model) servicePorts() []operated.Port {
	ports := operated.AllPorts(m, operated.Node)
	additional := m.spec("additionalPorts").Items()
	for _, port := range additional[:min(len(additional), maxListeners)] {
		if number, ok := port.Get("containerPort").Int(); ok {
			ports = append(ports, operated.Port{Name: port.Get("name").Text(), Number: int(number)})
		}
	}
	return ports
}

// service builds a Service that selects the nodes with some more labels. It has the same labels itself.
func (m *Model) service(name string, headless bool, ports []operated.Port, more ...*document.Node) surroundings.Object {
	selector := m.Selector(operated.Node).Entries()
	return m.Service(name, operated.Merge(selector, more, m.propagated()), operated.Merge(selector, more), headless, ports...)
}

// NetworkPolicies implements operated.Model. Koperator creates none.
func (*Model) NetworkPolicies(context.Context, surroundings.Surroundings) []surroundings.Object {
	return nil
}

// RESTAPI implements operated.Model. Koperator runs no Connect workers.
func (*Model) RESTAPI(context.Context, surroundings.Surroundings) *operated.RESTAPI { return nil }

// Undecided implements operated.Model. The resource lists all nodes, so nothing is assumed.
func (*Model) Undecided(context.Context, *operated.Group, surroundings.Kind, surroundings.Surroundings) string {
	return ""
}

// Advertised implements operated.Model. The address of an external listener is only known from the status.
func (m *Model) Advertised(g *operated.Group, port *operated.Port, pod *workload.Replica) string {
	if port.Listener == "" || port.Quorum {
		return ""
	}
	id := g.IDs[0]
	if pod != nil {
		id, _ = strconv.ParseInt(pod.Labels.Get(idLabel).Text(), 10, 32)
	}
	if port.Inside {
		return net.JoinHostPort(m.nodeHost(id, false), strconv.Itoa(port.Number))
	}
	statuses := m.Resource.Root.At("status", "listenerStatuses")
	for _, status := range cmp.Or(statuses.At("externalListeners", port.Listener), statuses.At("internalListeners", port.Listener)).Items() {
		if status.Get("name").Text() == "broker-"+strconv.FormatInt(id, 10) {
			return status.Get("address").Text()
		}
	}
	return net.JoinHostPort(workload.HiddenPart, workload.HiddenPart)
}

// nodeHost returns the DNS name of a node, in its role as a controller or as a broker.
func (m *Model) nodeHost(id int64, controller bool) string {
	if m.Headless() {
		return m.pod(id).Name + "." + m.Host(m.headlessService(controller))
	}
	return m.Host(m.pod(id).Name)
}
