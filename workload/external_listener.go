package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/verdict"
)

// podNameVariable is added to hold the pod's name if no existing variable does.
const podNameVariable = "SLUICE_POD_NAME"

// OutsideListener is a broker's listener for clients outside the mesh.
type OutsideListener struct {
	Process *Process
	// Name and Port identify the listener in the pod. Protocol is its Kafka security protocol.
	Name, Protocol string
	Port           int
	// PodName is the container variable that holds, or will hold, the pod's name.
	PodName string
	// Lists holds the properties to which the listener must be added. It is nil if the broker
	// already has the listener.
	Lists []List
}

// AsksNobody reports whether the listener is known to accept clients without a certificate or SASL.
func (l *OutsideListener) AsksNobody() bool {
	clientAuth, isSet := l.Process.ForListener(l.Name, "ssl.client.auth")
	return l.Lists == nil && l.Protocol == "SSL" && !strings.EqualFold(clientAuth.Value, "required") && (clientAuth.Known || !isSet && l.Process.Complete())
}

// List is a list-valued property that needs another entry.
type List struct {
	Property string
	// Value is the complete new value, in which $(NAME) refers to a container variable. Entry is
	// the added part, for messages.
	Value, Entry string
}

// ListenerProblem explains why an external listener cannot be added. Because is a lowercase clause.
type ListenerProblem struct {
	Why     verdict.Code
	Near    script.Place
	Because string
}

// outsideName is the external listener's name. The search for a free port starts at outsidePort.
const (
	outsideName = "OUTSIDE"
	outsidePort = 9094
)

// Outside returns the listener at which external clients reach each broker by its own hostname, or
// the changes needed to add one. Both results are nil if the workload has no broker.
func (w *Workload) Outside(to Exposure) (*OutsideListener, *ListenerProblem) {
	at := slices.IndexFunc(w.Processes, func(p *Process) bool { return p.Role == catalogue.Broker })
	if at < 0 {
		return nil, nil
	}
	p := w.Processes[at]
	switch {
	case p.Owner != nil:
		return nil, p.operatorProblem()
	case w.Object.Kind != "StatefulSet" && w.Pod.At("metadata", "labels", PodNameLabel) == nil:
		return nil, &ListenerProblem{verdict.ExposeNoName, script.At(w.Root), "only StatefulSet pods have the stable names that external clients need"}
	}
	listener, found := p.outside(to)
	if found != nil && found.Near.Node == nil {
		found.Near = script.At(p.Container)
	}
	return listener, found
}

// operatorProblem explains why an operator-managed broker gets no listener: only the operator can
// add one, and it may have done so already.
func (p *Process) operatorProblem() *ListenerProblem {
	for _, port := range p.Container.Get("ports").Items() {
		if strings.HasSuffix(port.Get("name").Text(), strings.ToLower(outsideName)) {
			return &ListenerProblem{verdict.ExposeAlready, script.At(port), fmt.Sprintf("%s already added an external listener to container %s, on port %s", p.Owner.Operator, p.Name(), script.Scalar(port.Get("containerPort")))}
		}
	}
	return &ListenerProblem{verdict.ExposeOperator, script.At(p.Container), OperatorListens(p.Owner)}
}

// OperatorListens explains where to configure the listeners of an operator's brokers.
func OperatorListens(owner *catalogue.Owner) string {
	return fmt.Sprintf("%s manages the brokers' listeners; add one in %s of the %s", owner.Operator, cmp.Or(owner.Fields[advertisedProperty], owner.Properties), owner.Resource)
}

const (
	listenersProperty  = "listeners"
	advertisedProperty = "advertised.listeners"
)

func (p *Process) outside(to Exposure) (*OutsideListener, *ListenerProblem) {
	setting, _ := p.Property(listenersProperty)
	advertised, isSet := p.Property(advertisedProperty)
	mapped, named := p.Property(protocolMapProperty)
	now, seen := asWritten(advertised)
	for _, each := range []struct {
		name    string
		setting Setting
		known   bool
	}{{listenersProperty, setting, setting.Known}, {advertisedProperty, advertised, seen || !isSet && p.Complete()}, {protocolMapProperty, mapped, mapped.Known || !named && p.Complete()}} {
		if !each.known {
			return nil, &ListenerProblem{verdict.ExposeUnknownValue, each.setting.Place, fmt.Sprintf("cannot determine %s of container %s", each.name, p.Name())}
		}
	}
	listeners := ReadListeners(setting.Value)
	protocols, _ := p.Protocols(listeners)
	for _, one := range ReadListeners(advertised.Written()) {
		if strings.HasSuffix(one.Host, "."+to.Host) {
			at := slices.IndexFunc(listeners, func(own Listener) bool { return own.Name == one.Name })
			if at < 0 {
				break
			}
			return &OutsideListener{Process: p, Name: one.Name, Protocol: protocols.Of(one.Name), Port: listeners[at].Port}, nil
		}
	}
	if slices.ContainsFunc(listeners, func(own Listener) bool { return own.Name == outsideName }) {
		return nil, &ListenerProblem{verdict.ExposeNameTaken, cmp.Or(advertised.Place, setting.Place), fmt.Sprintf(
			"container %s already has a listener %s, which does not advertise %s", p.Name(), outsideName, to.Of("POD"))}
	}
	protocol, found := p.chooseProtocol(listeners, &protocols)
	if found != nil {
		return nil, found
	}
	port := p.freePort(listeners)
	entry, address := fmt.Sprintf("%s://:%d", outsideName, port), fmt.Sprintf(":%d", to.Port)
	listen, _ := asWritten(setting)
	if now == "" {
		now = p.advertisedByDefault(listeners)
	}
	variable := p.podName()
	lists := []List{
		{listenersProperty, listen + "," + entry, entry},
		{advertisedProperty, now + "," + outsideName + "://" + to.Of("$("+variable+")") + address, outsideName + "://" + to.Of("POD") + address},
	}
	if protocols.Of(outsideName) != protocol {
		protocols.Set(outsideName, protocol)
		lists = append(lists, List{protocolMapProperty, literal(protocols.String()), outsideName + ":" + protocol})
	}
	return &OutsideListener{Process: p, Name: outsideName, Protocol: protocol, Port: port, PodName: variable, Lists: lists}, nil
}

// asWritten returns a property's value as it would be written in a container, with variable
// references intact.
func asWritten(s Setting) (string, bool) {
	if s.Known {
		return literal(s.Value), true
	}
	return s.Shape, s.Shape != "" && !strings.Contains(s.Shape, HiddenPart)
}

// advertisedByDefault returns Kafka's default for advertised.listeners: all listeners except the
// controller's.
func (p *Process) advertisedByDefault(listeners []Listener) string {
	var entries []string
	controllers := p.ControllerListeners()
	for _, one := range listeners {
		if slices.Contains(controllers, one.Name) && p.KRaft {
			continue
		}
		host := one.Host
		if listensOnAll(host) {
			host = ""
		}
		entries = append(entries, fmt.Sprintf("%s://%s:%d", one.Name, host, one.Port))
	}
	return strings.Join(entries, ",")
}

// podName returns the variable that holds the pod's name. It must precede the variable that refers
// to it, or the kubelet does not expand it.
func (p *Process) podName() string {
	at, _ := p.setBy(advertisedProperty)
	for _, entry := range p.Container.Get("env").Items() {
		switch name := entry.Get("name").Text(); {
		case name == at.variable.Name && name != "":
			return podNameVariable
		case entry.At("valueFrom", "fieldRef", "fieldPath").Text() == "metadata.name":
			return name
		}
	}
	return podNameVariable
}

// freePort returns a port that is not used by a listener or declared by a container.
func (p *Process) freePort(listeners []Listener) int {
	taken := map[int]bool{}
	for _, one := range listeners {
		taken[one.Port] = true
	}
	for _, container := range slices.Concat(p.pod.At("spec", "initContainers").Items(), p.pod.At("spec", "containers").Items()) {
		for _, port := range container.Get("ports").Items() {
			number, _ := port.Get("containerPort").Int()
			taken[int(number)] = true
		}
	}
	port := outsidePort
	for taken[port] {
		port++
	}
	return port
}

// chooseProtocol selects the external listener's security protocol. The broker must terminate TLS,
// because the gateway passes it through, and must authenticate clients.
func (p *Process) chooseProtocol(listeners []Listener, protocols *Protocols) (string, *ListenerProblem) {
	mapped := protocols.Of(outsideName)
	clientAuth, _ := p.ForListener(outsideName, "ssl.client.auth")
	certificate, password := strings.EqualFold(clientAuth.Value, "required"), p.supportsSASL(listeners, protocols)
	switch {
	case mapped != "" && !IsTLS(mapped) || !p.hasKeyStore(listeners, protocols):
		return "", &ListenerProblem{verdict.ExposeNoTLS, script.Place{}, fmt.Sprintf(
			"container %s has no keystore (ssl.keystore.location), which it needs because the gateway passes TLS through", p.Name())}
	case mapped == "SASL_SSL", mapped == "" && password && !certificate:
		return "SASL_SSL", nil
	case certificate:
		return "SSL", nil
	default:
		return "", &ListenerProblem{verdict.ExposeAsksNobody, clientAuth.Place, fmt.Sprintf(
			"container %s would not authenticate external clients: it requires neither a client certificate (ssl.client.auth: required) nor SASL", p.Name())}
	}
}

// ForListener returns a listener's own value of a property, falling back to the broker-wide value.
func (p *Process) ForListener(listener, name string) (Setting, bool) {
	if own, ok := p.Property(ListenerProperty(listener, name)); ok {
		return own, true
	}
	return p.Property(name)
}

// hasKeyStore reports whether the external listener would have a keystore: its own, a broker-wide
// one, or an implicit one. Another TLS listener without a configured keystore implies that the
// image's start script provides one.
func (p *Process) hasKeyStore(listeners []Listener, protocols *Protocols) bool {
	named := func(listener string) bool {
		return slices.ContainsFunc([]string{"ssl.keystore.location", "ssl.keystore.key"}, func(name string) bool {
			_, ok := p.ForListener(listener, name)
			return ok
		})
	}
	if _, replaced := p.ForListener(outsideName, "ssl.engine.factory.class"); replaced {
		return false
	}
	return named(outsideName) || slices.ContainsFunc(listeners, func(one Listener) bool {
		_, replaced := p.ForListener(one.Name, "ssl.engine.factory.class")
		return IsTLS(protocols.Of(one.Name)) && !replaced && !named(one.Name)
	})
}

// supportsSASL reports whether the external listener can use SASL: it has its own JAAS config, or
// there is a global one that another SASL listener uses.
func (p *Process) supportsSASL(listeners []Listener, protocols *Protocols) bool {
	for name := range p.Properties() {
		if strings.HasPrefix(name, ListenerProperty(outsideName, "")) && strings.HasSuffix(name, "sasl.jaas.config") {
			return true
		}
	}
	return slices.ContainsFunc(p.JavaOptions(), func(option Option) bool { return strings.HasPrefix(option.Text, "-Djava.security.auth.login.config=") }) &&
		slices.ContainsFunc(listeners, func(one Listener) bool { return strings.HasPrefix(protocols.Of(one.Name), "SASL_") })
}
