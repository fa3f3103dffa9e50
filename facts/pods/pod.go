package pods

import (
	"context"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// pod is a pod with at least one process, or the template of one, as the facts of all
// its subjects see it.
type pod struct {
	*workload.Workload
	membership mesh.Membership
	delivery   surroundings.Delivery
	// rewrites says whether Istio rewrites the probes of pods that do not say.
	rewrites  bool
	config    mesh.ProxyConfig
	configErr error
	policies
	// services are those that select the pod, among neighbours, all Services of the
	// namespace that are known. Those of a cluster are all; what files show may be a part
	// of them.
	services, neighbours []surroundings.Object
	processes            []*process
	// single are the Services that select one pod of the StatefulSet each, as clients outside of
	// the cluster need them.
	single []surroundings.Object
	// ends are the ports on which they listen, once somebody has asked.
	ends []endpoint
	// limitRanges are those of the namespace, as far as they are known.
	limitRanges []surroundings.Object
	namespace   surroundings.Namespace
	// resolve says which Service the name means that the pod dials.
	resolve func(host string) (mesh.Host, surroundings.Knowledge)
	// brokers are the servers of Kafka that a host stands for, as far as documents describe them.
	brokers func(host string) []*process
	// budgets are the PodDisruptionBudgets that select the pod; budgetsKnown is false when
	// there may be more.
	budgets      []surroundings.Object
	budgetsKnown bool
	fleet        fleet
	// poolBeside is as racked_beside, for a pool of Strimzi's.
	poolBeside func() string
	// companions are missing beside the workload.
	companions []facts.Companion
	// described is what an operator's resource says of the pod; nil for a pod or template.
	described *operators.DescribedPod
}

// process is one process of a pod.
type process struct {
	*pod
	*workload.Process
	seen seen
	// limits is the file with the limits of clients; nil without one.
	limits *limits
}

// seen is what several facts of a process need, each taken once, when it is first asked
// for.
type seen struct {
	sockets *sockets
	options []workload.Option
	opted   bool
	builder *foundBuilder
	copying *copying
	// perListener says whether properties of single listeners may be set.
	perListener, asked bool
	// listeners and servers are those that the configuration lists.
	listeners         []workload.Listener
	servers           []server
	listened, counted bool
}

func (p *process) Named() facts.Subject { return facts.Subject(p.Role) }
func (p *process) Called() string       { return "container " + p.Name() }

// ContainerName is the container that findings about the process are about.
func (p *process) ContainerName() string { return p.Name() }
func (p *pod) Within() facts.Home {
	return facts.Home{Object: surroundings.Object{Root: p.Root}, Name: p.Object}
}

// Observe finds what is to be judged of a pod with a process and of what surrounds it: its
// processes first.
func Observe(ctx context.Context, w *workload.Workload, around surroundings.Surroundings, missing []facts.Companion) []facts.Instance {
	p := look(ctx, w, around)
	p.companions = missing
	var all []facts.Instance
	for _, one := range p.processes {
		all = append(all, one)
	}
	return p.clientLimits(ctx, p.certificates(ctx, p.credentials(p.addServices(all)), around), around)
}

// look takes what matters of a pod and its surroundings.
func look(ctx context.Context, w *workload.Workload, around surroundings.Surroundings) *pod {
	whole := around.Mesh(ctx)
	p := &pod{Workload: w, membership: w.InMesh(ctx, around), delivery: whole.Delivery, rewrites: around.RewritesProbes()}
	p.config, p.configErr = mesh.ReadProxyConfig(w.Pod)
	if w.Sidecar.Container == nil {
		p.config.Inherit(mesh.ProxyDefaults(whole)) // one that is there shows what came of it
	}
	p.policies = policiesOf(ctx, w, around)
	p.resolve = func(host string) (mesh.Host, surroundings.Knowledge) {
		return mesh.ResolveHost(ctx, around, host, w.Object.Namespace)
	}
	p.brokers = func(name string) []*process {
		host, _ := p.resolve(name)
		return brokersBehind(ctx, host, around)
	}
	p.findServices(ctx, around)
	p.findBudgets(ctx, around)
	p.fleet = fleetOf(ctx, w.Object.Namespace, around)
	p.limitRanges, _ = around.Objects(ctx, surroundings.LimitRange, w.Object.Namespace)
	p.namespace, _ = around.Namespace(ctx, w.Object.Namespace)
	for _, one := range w.Processes {
		p.processes = append(p.processes, &process{pod: p, Process: one})
	}
	p.findLimits(ctx, around)
	return p
}
