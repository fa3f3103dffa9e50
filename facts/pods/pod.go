package pods

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/drift"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/network/proxyconfig"
	"github.com/sluice-dev/sluice/internal/rules/featurefacts"
	"github.com/sluice-dev/sluice/internal/rules/readiness"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// pod is a pod or pod template with at least one recognized process, and the state that all of its
// subjects share.
type pod struct {
	*workload.Workload
	membership mesh.Membership
	delivery   surroundings.Delivery
	// rewrites is whether Istio rewrites probes by default.
	rewrites  bool
	config    mesh.ProxyConfig
	configErr error
	// keepsIdleTunnels is whether the sidecar is known to leave idle HBONE tunnels open.
	keepsIdleTunnels func() bool
	// hasIstioObjects is whether the input has a mesh config or an object of Istio's APIs.
	hasIstioObjects func() bool
	// withoutSidecar is whether a Service selects a pod that has no sidecar.
	withoutSidecar func(service surroundings.Object) mesh.Answer
	policies
	// neighbors are all known Services in the namespace, and services are those that select the
	// pod. The lists are complete for a live cluster but may be partial for manifests.
	services, neighbors []surroundings.Object
	processes           []*process
	// perPodServices are the Services that each select one pod of the StatefulSet, as used for
	// external access.
	perPodServices []surroundings.Object
	// ends caches the endpoints of the processes; see endpointAt.
	ends []endpoint
	// limitRanges are the known LimitRanges in the namespace.
	limitRanges []surroundings.Object
	namespace   surroundings.Namespace
	// resolve resolves a hostname to a Service, from the pod's namespace.
	resolve func(host string) (mesh.Host, surroundings.Knowledge)
	// recognize recognizes a variant of the workload.
	recognize func(root *document.Node) *workload.Workload
	// waypointOf returns the waypoint that has a principal, or "".
	waypointOf func(principal string) string
	// brokers returns the known Kafka processes behind a hostname.
	brokers func(host string) []*process
	// isOldProducer returns whether the settings or one of these brokers list the pod as an old producer.
	isOldProducer func(brokers ...*workload.Process) bool
	// budgets are the PodDisruptionBudgets that select the pod. budgetsKnown is false if there may
	// be more.
	budgets      []surroundings.Object
	budgetsKnown bool
	fleet        fleet
	// poolWithRack computes the fact racked_beside for a Strimzi node pool.
	poolWithRack func() string
	// companions are the workload's missing companion objects.
	companions []facts.Companion
	// conflicts are the fields that an operator compares and Istio overwrites.
	conflicts []drift.Conflict
	// described is set if the pod is derived from an operator's resource, and nil for a real pod or
	// template.
	described *operators.DescribedPod
}

// process is a recognized process in a pod.
type process struct {
	*pod
	*workload.Process
	cache processCache
	// limits is the client limits file, or nil.
	limits *limits
}

// processCache holds lazily computed values that several facts share.
type processCache struct {
	startupProblem *broker.Problem
	config         *broker.Config
	options        []workload.Option
	hasOptions     bool
	builder        *foundBuilder
	replication    *replication
	probe          *readiness.Plan
	// perListener is whether the config may contain per-listener properties.
	perListener, hasPerListener bool
	// servers are parsed from the config.
	servers    []server
	hasServers bool
}

// brokerConfig returns the process's config. For ZooKeeper and clients, only its properties are meaningful.
func (p *process) brokerConfig() *broker.Config {
	if p.cache.config == nil {
		p.cache.config = broker.Of(p.Process)
	}
	return p.cache.config
}

func (p *process) Named() facts.Subject { return facts.Subject(p.Role) }
func (p *process) Called() string       { return "container " + p.Name() }

// ContainerName returns the name of the container that runs the process.
func (p *process) ContainerName() string { return p.Name() }
func (p *pod) Within() facts.Home {
	return facts.Home{Object: surroundings.Object{Root: p.Root}, Name: p.Object}
}

// Observe returns the instances to check for a workload: its processes first, and then its
// Services, credentials, Certificates and client limits. missing lists the workload's missing
// companion objects.
func Observe(ctx context.Context, w *workload.Workload, state surroundings.Surroundings, missing []facts.Companion) []facts.Instance {
	p := newPod(ctx, w, state)
	p.companions = missing
	var all []facts.Instance
	for _, one := range p.processes {
		all = append(all, one)
	}
	return p.clientLimits(ctx, p.certificates(ctx, p.credentials(p.addMemberServices(p.addServices(all))), state), state)
}

// newPod collects the state of a workload and the related cluster objects.
func newPod(ctx context.Context, w *workload.Workload, state surroundings.Surroundings) *pod {
	whole := state.Mesh(ctx)
	p := &pod{Workload: w, membership: w.InMesh(ctx, state), delivery: whole.Delivery, rewrites: state.RewritesProbes()}
	p.config, p.configErr = mesh.ReadProxyConfig(w.Pod)
	if w.Sidecar.Container == nil {
		p.config.Inherit(mesh.ProxyDefaults(whole)) // an injected sidecar already reflects the defaults
	}
	p.keepsIdleTunnels = func() bool {
		return proxyconfig.KeepsIdleTunnels(ctx, w.Sidecar, w.Object.Namespace, state) == mesh.Yes
	}
	p.hasIstioObjects = func() bool {
		return whole.Config != nil || slices.ContainsFunc(istioKinds, func(kind surroundings.Kind) bool { return len(state.NamespacesWith(kind, "")) > 0 })
	}
	lacking := map[*document.Node]mesh.Answer{} // each port of a Service asks
	p.withoutSidecar = func(service surroundings.Object) mesh.Answer {
		if lacking[service.Root] == "" {
			lacking[service.Root] = selectsPodWithoutSidecar(ctx, service, w.Object.Namespace, state)
		}
		return lacking[service.Root]
	}
	p.conflicts = drift.OfPod(ctx, w, state)
	p.policies = policiesOf(ctx, w, state)
	p.resolve = func(host string) (mesh.Host, surroundings.Knowledge) {
		resolution := topology.Resolve(ctx, state, topology.Origin{Namespace: w.Object.Namespace, Pod: w.Pod}, host)
		service, _ := resolution.Service()
		return service, resolution.Known
	}
	p.recognize = func(root *document.Node) *workload.Workload {
		return workload.Recognise(ctx, root, w.Object.Namespace, state)
	}
	p.brokers = func(name string) []*process {
		host, _ := p.resolve(name)
		return brokersBehind(ctx, host, state)
	}
	p.isOldProducer = func(brokers ...*workload.Process) bool { return featurefacts.IsOldProducer(state, w, brokers...) }
	p.waypointOf = func(principal string) string { return mesh.WaypointOfPrincipal(ctx, state, principal) }
	p.findServices(ctx, state)
	p.findBudgets(ctx, state)
	p.fleet = fleetOf(ctx, w.Object.Namespace, state)
	p.limitRanges, _ = state.Objects(ctx, surroundings.LimitRange, w.Object.Namespace)
	p.namespace, _ = state.Namespace(ctx, w.Object.Namespace)
	for _, one := range w.Processes {
		p.processes = append(p.processes, &process{pod: p, Process: one})
	}
	p.findLimits(ctx, state)
	return p
}
