package pods

import (
	"slices"
	"strconv"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/workload"
)

var rewriteKeys = []string{"metadata", "annotations", "sidecar.istio.io/rewriteAppHTTPProbers"}

// probesRewritten reports whether Istio rewrites the pod's probes to go through its agent. An
// annotation that is not a boolean is ignored (ShouldRewriteAppHTTPProbers in pkg/kube/inject).
func (p *pod) probesRewritten() bool {
	if explicit, err := strconv.ParseBool(p.Pod.At(rewriteKeys...).Text()); err == nil {
		return explicit
	}
	return p.rewrites
}

// request is a probe or hook request from the kubelet to a container.
type request struct {
	container, at *document.Node
	// name is the probe or hook field.
	name string
	port int
}

// requests are the container fields that can define one.
var requests = [][]string{{"startupProbe"}, {"readinessProbe"}, {"livenessProbe"}, {"lifecycle", "postStart"}, {"lifecycle", "preStop"}}

// plainRequests returns the kubelet requests that reach the sidecar without mTLS. TCP probes are
// omitted, because they succeed in any mTLS mode.
func (p *pod) plainRequests() []request {
	if p.probesRewritten() || p.isAmbient() { // the kubelet bypasses ztunnel
		return nil
	}
	var all []request
	for _, container := range slices.Concat(p.Pod.At("spec", "containers").Items(), p.Pod.At("spec", "initContainers").Items()) {
		for _, keys := range requests {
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

func (p *process) refusedProbe() any     { return p.rejectedRequest().name }
func (p *process) refusedProbePort() any { return p.rejectedRequest().port }

func (p *process) refusedProbePlace() facts.Place {
	if at := p.rejectedRequest().at; at != nil {
		return facts.Nearest(at, "port")
	}
	return p.container()
}
