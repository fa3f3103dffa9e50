package pods

import (
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/drift"
	"github.com/sluice-dev/sluice/internal/rules/readiness"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

var rewriteKeys = []string{"metadata", "annotations", string(drift.Probes)}

// probesRewritten reports whether Istio rewrites the pod's probes to go through its agent.
func (p *pod) probesRewritten() bool {
	return drift.Probes.Applies(p.rewrites, p.Pod.At("metadata", "annotations"))
}

// request is a probe or hook request from the kubelet to a container.
type request struct {
	container, at *document.Node
	// name is the probe or hook field.
	name string
	port int
}

// plainRequests returns the kubelet requests that reach the sidecar without mTLS. TCP probes are
// omitted, because they succeed in any mTLS mode.
func (p *pod) plainRequests() []request {
	if p.probesRewritten() || p.isAmbient() { // the kubelet bypasses ztunnel
		return nil
	}
	var all []request
	for _, container := range slices.Concat(p.Pod.At("spec", "containers").Items(), p.Pod.At("spec", "initContainers").Items()) {
		for _, keys := range drift.HandlerFields {
			for _, way := range []string{"httpGet", "grpc"} {
				asked := container.At(keys...).Get(way)
				port := workload.ContainerPort(container, asked.Get("port"))
				if _, ok := p.intercepted(port); ok && port != 0 && !slices.Contains(reservedPorts, port) {
					all = append(all, request{container, asked, keys[len(keys)-1], port})
				}
			}
		}
	}
	return all
}

// rejectedRequest returns the first kubelet request that the sidecar rejects. Requests to
// containers without a recognized process are attributed to the first process.
func (p *process) rejectedRequest() request { return first(p.rejectedRequests()) }

func (p *process) rejectedRequests() (all []request) {
	for _, one := range p.plainRequests() {
		owner := slices.IndexFunc(p.processes, func(other *process) bool { return other.Container == one.container })
		if p.processes[max(owner, 0)] == p && p.peerMode(one.port) == "strict" {
			all = append(all, one)
		}
	}
	return all
}

func (p *process) refusedProbePlace() facts.Place {
	if at := p.rejectedRequest().at; at != nil {
		return facts.Nearest(at, "port")
	}
	return p.container()
}

// readinessFacts describe a broker without a readiness probe.
var readinessFacts = []facts.Row{
	facts.Text("missing_probe", readiness.States,
		"empty unless a broker has no readiness probe, startup probe, readiness gate or operator; addable if a probe is safe, or else the obstacle: unpublished for unpublished_services, ordered for voters under OrderedReady, peers if unready voters may be unreachable, port if no port is known to suit, proxy if the sidecar would answer, rollout outside a StatefulSet or a Deployment with Recreate",
		func(p *process) any { return p.probePlan().State }, (*process).missingProbePlace),
	facts.Number("probe_port",
		"the port for the missing probe; 0 if there is none",
		func(p *process) any { return p.probePlan().Port }, (*process).missingProbePlace),
	facts.Text("unpublished_services", nil,
		"the voters' Services that need publishNotReadyAddresses before that probe is added, separated by commas",
		(*process).unpublishedServices, (*process).unpublishedPlace),
}

// probePlan returns the way to a missing readiness probe. The result is cached.
func (p *process) probePlan() *readiness.Plan {
	if p.cache.probe != nil {
		return p.cache.probe
	}
	p.cache.probe = &readiness.Plan{}
	if !readiness.Missing(p.Workload, p.Process) {
		return p.cache.probe
	}
	broker := readiness.Broker{
		Workload: p.Workload, Process: p.Process, Services: slices.Concat(p.services, p.perPodServices), Resolve: p.resolve,
		ProxyAnswers: p.membership.Answer != mesh.No && !p.probesRewritten(),
	}
	members, _ := p.members()
	for _, member := range members {
		broker.Voters, broker.Dynamic = append(broker.Voters, member.host), broker.Dynamic || member.bootstrap
	}
	*p.cache.probe = broker.Plan()
	return p.cache.probe
}

func (p *process) missingProbePlace() facts.Place {
	return facts.Nearest(p.Container, "readinessProbe")
}

func (p *process) unpublishedServices() any {
	return strs.Join(p.probePlan().Unpublished, ", ", func(service surroundings.Object) string { return service.Root.At("metadata", "name").Text() })
}

// unpublishedPlace is in the first of the Services. Each pass of check --fix edits one.
func (p *process) unpublishedPlace() facts.Place {
	services := p.probePlan().Unpublished
	if len(services) == 0 {
		return p.container()
	}
	at, in := facts.Nearest(services[0].Root, "spec", "publishNotReadyAddresses"), facts.HomeOf(services[0], p.Object.Namespace)
	at.In = &in
	return at
}
