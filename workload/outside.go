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

// podNameVariable holds the name of the pod where no other variable of the container does.
const podNameVariable = "SLUICE_POD_NAME"

// OutsideListener is the listener by which clients outside of the mesh reach a broker.
type OutsideListener struct {
	Process *Process
	// Name and Port are those of the listener in the pod, and Protocol is Kafka's security protocol.
	Name, Protocol string
	Port           int
	// PodName is the variable of the container that holds the name of its pod, or will.
	PodName string
	// Lists are the properties that it has to be an entry of; none where the broker has it.
	Lists []List
}

// AsksNobody reports whether clients certainly come in there without a certificate or a login.
func (l *OutsideListener) AsksNobody() bool {
	asked, told := l.Process.ForListener(l.Name, "ssl.client.auth")
	return l.Lists == nil && l.Protocol == "SSL" && !strings.EqualFold(asked.Value, "required") && (asked.Known || !told && l.Process.Complete())
}

// List is a property that gets another entry.
type List struct {
	Property string
	// Value is the whole property as a container says it, where $(NAME) stands for a variable; Entry is what
	// is new in it, for people.
	Value, Entry string
}

// ListenerProblem is why there is no such listener: half a sentence, and where to look.
type ListenerProblem struct {
	Why     verdict.Code
	Near    script.Place
	Because string
}

// outsideName is the name of the listener, and outsidePort the first of which its port is chosen.
const (
	outsideName = "OUTSIDE"
	outsidePort = 9094
)

// Outside finds the listener by which clients outside reach each broker of a workload by its own name, or what
// such a listener takes. Both are nil where no broker runs.
func (w *Workload) Outside(to Exposure) (*OutsideListener, *ListenerProblem) {
	at := slices.IndexFunc(w.Processes, func(p *Process) bool { return p.Role == catalogue.Broker })
	if at < 0 {
		return nil, nil
	}
	p := w.Processes[at]
	switch {
	case p.Owner != nil:
		return nil, p.operated()
	case w.Object.Kind != "StatefulSet" && w.Pod.At("metadata", "labels", PodNameLabel) == nil:
		return nil, &ListenerProblem{verdict.ExposeNoName, script.At(w.Root), "only pods of a StatefulSet keep the name by which clients would find them again"}
	}
	listener, found := p.outside(to)
	if found != nil && found.Near.Node == nil {
		found.Near = script.At(p.Container)
	}
	return listener, found
}

// operated is why the listener of an operator's broker stays as it is: nobody but the operator can add one, and it may
// have done so.
func (p *Process) operated() *ListenerProblem {
	for _, port := range p.Container.Get("ports").Items() {
		if strings.HasSuffix(port.Get("name").Text(), strings.ToLower(outsideName)) {
			return &ListenerProblem{verdict.ExposeAlready, script.At(port), fmt.Sprintf("%s has given container %s one already, on port %s", p.Owner.Operator, p.Name(), script.Scalar(port.Get("containerPort")))}
		}
	}
	return &ListenerProblem{verdict.ExposeOperator, script.At(p.Container), OperatorListens(p.Owner)}
}

// OperatorListens says where an operator takes the listeners of its brokers from.
func OperatorListens(owner *catalogue.Owner) string {
	return fmt.Sprintf("%s decides which listeners its brokers have; ask for one in %s of the %s", owner.Operator, cmp.Or(owner.Fields[advertisedProperty], owner.Properties), owner.Resource)
}

const (
	listenersProperty  = "listeners"
	advertisedProperty = "advertised.listeners"
)

func (p *Process) outside(to Exposure) (*OutsideListener, *ListenerProblem) {
	setting, _ := p.Property(listenersProperty)
	advertised, told := p.Property(advertisedProperty)
	mapped, named := p.Property(protocolMapProperty)
	now, seen := asWritten(advertised)
	for _, each := range []struct {
		name    string
		setting Setting
		known   bool
	}{{listenersProperty, setting, setting.Known}, {advertisedProperty, advertised, seen || !told && p.Complete()}, {protocolMapProperty, mapped, mapped.Known || !named && p.Complete()}} {
		if !each.known {
			return nil, &ListenerProblem{verdict.ExposeUnknownValue, each.setting.Place, fmt.Sprintf("Sluice cannot see %s of container %s", each.name, p.Name())}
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
			"container %s has a listener %s already, which advertises another name than %s", p.Name(), outsideName, to.Of("POD"))}
	}
	protocol, found := p.secured(listeners, &protocols)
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

// asWritten is what a property says, as a container says it: with references to variables.
func asWritten(s Setting) (string, bool) {
	if s.Known {
		return literal(s.Value), true
	}
	return s.Shape, s.Shape != "" && !strings.Contains(s.Shape, HiddenPart)
}

// advertisedByDefault is what Kafka advertises where nobody says it: its listeners, but for those of controllers.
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

// podName is the variable that holds the name of the pod. The kubelet knows those that stand before the one that
// refers to them.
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

// freePort is one on which nothing of the pod listens.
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

// secured chooses the protocol of the listener: one with TLS of the broker's own, since the gateway passes on what
// clients send, and by which the broker learns who they are.
func (p *Process) secured(listeners []Listener, protocols *Protocols) (string, *ListenerProblem) {
	said := protocols.Of(outsideName)
	asked, _ := p.ForListener(outsideName, "ssl.client.auth")
	certificate, password := strings.EqualFold(asked.Value, "required"), p.asksPassword(listeners, protocols)
	switch {
	case said != "" && !IsTLS(said) || !p.hasKeyStore(listeners, protocols):
		return "", &ListenerProblem{verdict.ExposeNoTLS, script.Place{}, fmt.Sprintf(
			"container %s has no key store for it (ssl.keystore.location), and the gateway passes on the TLS of clients", p.Name())}
	case said == "SASL_SSL", said == "" && password && !certificate:
		return "SASL_SSL", nil
	case certificate:
		return "SSL", nil
	default:
		return "", &ListenerProblem{verdict.ExposeAsksNobody, asked.Place, fmt.Sprintf(
			"container %s would ask nobody there who he is: it demands no certificate (ssl.client.auth: required), and no login", p.Name())}
	}
}

// ForListener is a property that a listener may have for itself.
func (p *Process) ForListener(listener, name string) (Setting, bool) {
	if own, ok := p.Property(ListenerProperty(listener, name)); ok {
		return own, true
	}
	return p.Property(name)
}

// hasKeyStore reports whether the listener finds a key store: one for it or for all, or that of another listener
// for which nobody names one, as the scripts of some images write it.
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

// asksPassword reports whether clients can log in there: the listener has a JAAS configuration of its own, or
// there is one for all, by which those of another listener do.
func (p *Process) asksPassword(listeners []Listener, protocols *Protocols) bool {
	for name := range p.Properties() {
		if strings.HasPrefix(name, ListenerProperty(outsideName, "")) && strings.HasSuffix(name, "sasl.jaas.config") {
			return true
		}
	}
	return slices.ContainsFunc(p.JavaOptions(), func(option Option) bool { return strings.HasPrefix(option.Text, "-Djava.security.auth.login.config=") }) &&
		slices.ContainsFunc(listeners, func(one Listener) bool { return strings.HasPrefix(protocols.Of(one.Name), "SASL_") })
}
