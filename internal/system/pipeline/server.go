package pipeline

import (
	"context"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Server returns the pods at an end with their listening ports, after admission unless SkipMutators
// is set. w is the recognized workload, or nil. Its cluster is left to the caller.
func (p *Pipeline) Server(ctx context.Context, request Request, end *links.End, w *workload.Workload) (*links.Server, error) {
	server := &links.Server{End: end}
	replicas := request.Replicas
	if replicas == nil {
		replicas = workload.Replicas(request.Root)
	}
	if w != nil && slices.ContainsFunc(w.Processes, func(one *workload.Process) bool { return one.Role.Serves() }) {
		server.Replicas = []links.Replica{} // other servers are often scaled up from zero
	}
	for _, replica := range replicas {
		server.Replicas = append(server.Replicas, links.Replica{Replica: replica})
	}
	if w == nil {
		return server, nil
	}
	w, state, err := p.admit(ctx, request, w)
	if w == nil || err != nil {
		return server, err
	}
	template := w
	w = p.withPodListeners(ctx, w, state, replicas)
	surface := pods.Look(ctx, w, state)
	for i := range surface.Ports {
		server.Ports = append(server.Ports, listeningPort(w, &surface.Ports[i]))
	}
	server.Complete = len(surface.Ports) > 0 && !slices.ContainsFunc(surface.Ports, func(port pods.Port) bool { return !port.TLSKnown }) &&
		len(w.Processes) == len(slices.DeleteFunc(slices.Clone(w.Pod.At("spec", "containers").Items()), mesh.IsInjected))
	for _, process := range w.Processes {
		computed := func(listener *broker.Listener) bool { return listener.Port == 0 }
		server.Complete = server.Complete && broker.Of(process).ListenersWhere(computed) == nil
	}
	if server.Broker = runsBroker(w); server.Broker {
		for i := range server.Replicas {
			server.Replicas[i].Advertised = p.advertised(ctx, template, state, &server.Replicas[i].Replica, server.Ports)
		}
	}
	return server, nil
}

// withPodListeners returns the workload as its first pod runs it, if that reveals listeners which the
// template does not, and which the last pod has too. Otherwise it returns w.
func (p *Pipeline) withPodListeners(ctx context.Context, w *workload.Workload, state surroundings.Surroundings, replicas []workload.Replica) *workload.Workload {
	at := slices.IndexFunc(w.Processes, func(one *workload.Process) bool { return one.Role.ServesKafka() })
	if at < 0 || len(replicas) == 0 || w.Processes[at].Complete() {
		return w
	}
	read := func(replica *workload.Replica) (pod *workload.Workload, listeners string) {
		pod = p.catalogue.Recognise(ctx, replica.Apply(w.Root, w.Object.Namespace), w.Object.Namespace, state)
		if pod == nil || len(pod.Processes) != len(w.Processes) || !pod.Processes[at].Complete() {
			return nil, ""
		}
		return pod, broker.Of(pod.Processes[at]).Value(broker.ListenersProperty).Text
	}
	first, listeners := read(&replicas[0])
	if listeners == "" || strings.Contains(listeners, ".invalid") {
		return w
	}
	if _, last := read(&replicas[len(replicas)-1]); last != listeners {
		return w
	}
	return first
}

func listeningPort(w *workload.Workload, port *pods.Port) links.ListeningPort {
	listening := links.ListeningPort{
		Number: port.Number, Name: port.Listener, TLS: mesh.Unknown, Advertised: port.Advertised, AdvertisedAt: port.AdvertisedAt, Missed: port.Missed,
		Protocol: links.Kafka, SASL: port.SASL, Certificate: port.Certificate, Mechanisms: port.Mechanisms, Quorum: port.Quorum, ClientsOnly: port.ClientsOnly,
		MeshIdentity: port.MeshIdentity, Labeled: w.Pod.At("metadata", "labels", identity.Label(port.Number)).Text() == identity.LabelValue, Loopback: port.Loopback,
	}
	if port.Process.Role == catalogue.ZooKeeper {
		listening.Protocol = links.ZooKeeper
	}
	if port.TLSKnown {
		listening.TLS = mesh.AnswerOf(port.TLS)
	}
	return listening
}

// advertised returns the addresses that one pod of a workload advertises, by port.
func (p *Pipeline) advertised(ctx context.Context, w *workload.Workload, state surroundings.Surroundings, replica *workload.Replica, ports []links.ListeningPort) map[int]string {
	namespace := w.Object.Namespace
	var byName map[string]string
	complete := false
	if process := BrokerOf(p.catalogue.Recognise(ctx, replica.Apply(w.Root, namespace), namespace, state)); process != nil {
		byName, complete = process.Advertised(replica.FQDN(namespace))
		if legacy := broker.Of(process).LegacyAdvertised(); legacy != nil {
			port := workload.HiddenPart
			if legacy.Port != 0 {
				port = strconv.Itoa(legacy.Port)
			}
			byName, complete = map[string]string{legacy.Name: net.JoinHostPort(legacy.Host, port)}, true
		}
	}
	byPort := map[int]string{}
	for i := range ports {
		address, ok := byName[ports[i].Name]
		if !ok && complete {
			address = links.NotAdvertised
		}
		byPort[ports[i].Number] = address
	}
	return byPort
}

// admitted returns an object's workload after admission into a mesh, or nil if it runs neither
// Kafka nor ZooKeeper.
func (p *Pipeline) admitted(ctx context.Context, request Request) (*workload.Workload, surroundings.Surroundings, error) {
	w := p.catalogue.Recognise(ctx, request.Root, request.Namespace, p.surroundings)
	if w == nil {
		return nil, nil, nil
	}
	return p.admit(ctx, request, w)
}

// admit is like admitted for a workload that is already recognized.
func (p *Pipeline) admit(ctx context.Context, request Request, w *workload.Workload) (*workload.Workload, surroundings.Surroundings, error) {
	state := p.stateFor(ctx, w)
	if request.SkipMutators || p.unpatched {
		return w, state, nil
	}
	admitted := Request{Root: request.Root.Copy(), Namespace: request.Namespace, SkipRules: true, Predict: true}
	if _, err := p.Review(ctx, admitted); err != nil {
		return nil, nil, err
	}
	return p.catalogue.Recognise(ctx, admitted.Root, request.Namespace, state), state, nil
}

// BrokerOf returns the broker among a workload's processes, or nil. w may be nil.
func BrokerOf(w *workload.Workload) *workload.Process {
	if w == nil {
		return nil
	}
	if at := slices.IndexFunc(w.Processes, func(one *workload.Process) bool { return one.Role == catalogue.Broker }); at >= 0 {
		return w.Processes[at]
	}
	return nil
}

func runsBroker(w *workload.Workload) bool { return BrokerOf(w) != nil }

// BlockedConnections maps clients to their connections that are certain to fail or that rely on
// protocol detection. Connections with the same cause in a manifest are merged under the first
// client.
type BlockedConnections map[verdict.Object][]*objects.Connection

// of returns the blocked connections of the object under review, as rule inputs.
func (e BlockedConnections) of(root *document.Node, name verdict.Object) (all []facts.Instance) {
	for _, one := range e[name] {
		own := *one
		own.Root = root
		all = append(all, &own)
	}
	return all
}
