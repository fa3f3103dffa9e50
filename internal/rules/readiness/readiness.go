// Package readiness decides whether a broker lacks a readiness probe, and whether one can be added
// without blocking the next rollout or cold start.
package readiness

import (
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// The states of a missing probe. All but Addable name what must be settled before one is added.
const (
	Addable     = "addable"
	Unpublished = "unpublished"
	Ordered     = "ordered"
	Peers       = "peers"
	Port        = "port"
	Proxy       = "proxy"
	Rollout     = "rollout"
)

// States lists the values of Plan.State.
var States = []string{"", Addable, Unpublished, Ordered, Peers, Port, Proxy, Rollout}

// Broker is a Kafka process with the state that decides about its probe.
type Broker struct {
	Workload *workload.Workload
	Process  *workload.Process
	// Voters are the hostnames of the KRaft quorum. Dynamic is true if they are only bootstrap servers.
	Voters  []string
	Dynamic bool
	// Services are the known Services that select all of the workload's pods, or one of them.
	Services []surroundings.Object
	// Resolve resolves a hostname from the pod's namespace.
	Resolve func(host string) (mesh.Host, surroundings.Knowledge)
	// ProxyAnswers is true if a sidecar may accept the kubelet's connections in place of the broker.
	ProxyAnswers bool
}

// Plan is the way to a readiness probe.
type Plan struct {
	// State is empty if the broker needs no probe.
	State string
	// Port is the broker port to probe, or 0 if none is known to be suitable.
	Port int
	// Unpublished are the Services that need publishNotReadyAddresses first.
	Unpublished []surroundings.Object
}

// Missing reports whether a broker's pod becomes ready as soon as its container runs. Operators
// pace their own restarts, and a startup probe or a readiness gate delays readiness too.
func Missing(w *workload.Workload, p *workload.Process) bool {
	return p.Role == catalogue.Broker && p.Owner == nil && isRolled(w) &&
		p.Container.Get("readinessProbe").Entries() == nil && p.Container.Get("startupProbe").Entries() == nil &&
		len(w.Pod.At("spec", "readinessGates").Items()) == 0 && !probedByNeighbor(w, p)
}

// isRolled is false for a pod that no rollout replaces: a Job's, a bare one, or an unknown operator's.
func isRolled(w *workload.Workload) bool {
	kind := w.Object.Kind
	if kind == "Pod" {
		kind = workload.OwnerOf(w.Root).Kind
	}
	return slices.Contains([]string{"StatefulSet", "Deployment", "ReplicaSet", "DaemonSet", "Rollout"}, kind)
}

// probedByNeighbor reports whether another container's readiness probe connects to a broker port.
func probedByNeighbor(w *workload.Workload, p *workload.Process) bool {
	return slices.ContainsFunc(w.Pod.At("spec", "containers").Items(), func(container *document.Node) bool {
		port := container.At("readinessProbe", "tcpSocket", "port")
		return port != nil && slices.Contains(brokerPorts(p), workload.ContainerPort(container, port))
	})
}

// Plan returns the way to a probe for a broker that is Missing one.
func (b *Broker) Plan() Plan {
	var plan Plan
	if ports := brokerPorts(b.Process); len(ports) > 0 && !bindsToName(b.Process) {
		plan.Port = ports[0]
	}
	votes, known := b.mayVote(), true
	if votes {
		plan.Unpublished, known = b.unpublished()
	}
	spec := b.Workload.Root.Get("spec")
	switch kind := b.Workload.Object.Kind; {
	case votes && kind == "StatefulSet" && spec.Get("podManagementPolicy").Text() != "Parallel" && !b.isAlone():
		plan.State = Ordered
	case !known:
		plan.State = Peers
	case kind != "StatefulSet" && (kind != "Deployment" || spec.At("strategy", "type").Text() != "Recreate"):
		plan.State = Rollout // a surge pod with the same node ID never becomes ready
	case b.ProxyAnswers:
		plan.State = Proxy
	case plan.Port == 0:
		plan.State = Port
	case len(plan.Unpublished) > 0:
		plan.State = Unpublished
	default:
		plan.State = Addable
	}
	return plan
}

// isAlone reports whether the workload has one pod, and the voters name no second one.
func (b *Broker) isAlone() bool {
	replicas, set := b.Workload.Root.At("spec", "replicas").Int()
	siblings := slices.DeleteFunc(slices.Clone(b.Voters), func(host string) bool { return !workload.IsPodOf(host, b.Workload.Object.Name) })
	return (!set || replicas == 1) && len(siblings) < 2
}

// mayVote reports whether the quorum may depend on this pod. The broker ports only open once there
// is a quorum, so the pod must then start and be reachable while it is unready.
func (b *Broker) mayVote() bool {
	p := b.Process
	roles, set := p.Property(broker.RolesProperty)
	return set && !roles.Known || !set && (p.KRaft || !p.Complete()) || slices.ContainsFunc(b.Workload.Processes, func(one *workload.Process) bool {
		return one.Controller || one.Role == catalogue.ZooKeeper
	})
}

// unpublished returns the Services that hide unready voters. known is false if there may be others,
// or if publishing would send clients to unready brokers.
func (b *Broker) unpublished() (all []surroundings.Object, known bool) {
	services, known := b.voterServices()
	for _, service := range services {
		if service.Root.At("spec", "publishNotReadyAddresses").IsTrue() ||
			slices.ContainsFunc(all, func(other surroundings.Object) bool { return other.Root == service.Root }) {
			continue
		}
		all = append(all, service)
		shared := !surroundings.Headless(service) && !b.isAlone() && surroundings.Serves(service, b.Workload.Pod.At("metadata", "labels"))
		known = known && !shared
	}
	return all, known
}

// voterServices returns the Services through which the voters are reached.
func (b *Broker) voterServices() (all []surroundings.Object, known bool) {
	known = len(b.Voters) > 0
	for _, name := range b.Voters {
		if workload.IsLoopback(name) {
			continue
		}
		// A Service without a selector may route to another one, which is not followed.
		if host, found := b.Resolve(name); found == surroundings.Found && host.Service.Root.At("spec", "selector").Entries() != nil {
			all = append(all, host.Service)
		} else {
			known = false
		}
	}
	if !b.Dynamic {
		return all, known
	}
	// The voters of a dynamic quorum advertise their own addresses, under any of their per-pod names.
	named := false
	for _, service := range b.Services {
		governs := service.Root.At("metadata", "name").Text() == b.Workload.Root.At("spec", "serviceName").Text()
		if governs || workload.ServesOne(service, b.Workload.Object, b.Workload.Pod.At("metadata", "labels")) {
			all = append(all, service)
		}
		named = named || governs
	}
	return all, known && named
}

// brokerPorts returns the ports that the kubelet can reach and that open when the broker is ready.
// A controller listener opens long before that.
func brokerPorts(p *workload.Process) (ports []int) {
	config := broker.Of(p)
	if names := config.Value(broker.ControllerListenersProperty); names.Set && names.Unknown {
		return nil
	}
	for _, listener := range config.Listeners() {
		if listener.Port > 0 && listener.Port < 1<<16 && isWildcard(listener.Host) && !listener.Controller {
			ports = append(ports, listener.Port)
		}
	}
	return ports
}

// bindsToName reports whether a listener may bind to a DNS name, which an unready pod may not have.
func bindsToName(p *workload.Process) bool {
	return slices.ContainsFunc(broker.Of(p).Listeners(), func(listener broker.Listener) bool {
		return !isWildcard(listener.Host) && !workload.IsLoopback(listener.Host)
	})
}

func isWildcard(host string) bool { return host == "" || host == "0.0.0.0" || host == "[::]" }
