package objects

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// sidecarTable holds the facts about a native sidecar other than istio-proxy.
var sidecarTable = []facts.Row{
	facts.Text("subject", []string{string(facts.Sidecar)},
		"the subject name (constant)",
		func(*sidecar) any { return string(facts.Sidecar) }, (*sidecar).place),
	facts.Text("container", nil,
		"the container name, such as kroxylicious-proxy",
		func(s *sidecar) any { return s.container.Get("name").Text() }, (*sidecar).place),
	facts.Text("proxy", []string{"first", "later", "unknown"},
		"whether istio-proxy starts before it; unknown if the sidecar type depends on the mesh default",
		(*sidecar).proxy, (*sidecar).place),
	facts.Number("startup_port",
		"the port of its startup probe; 0 if it has no network probe or the port bypasses istio-proxy",
		(*sidecar).startupPort, (*sidecar).place),
	facts.Boolean("startup_refused",
		"whether istio-proxy rejects that probe, because the port accepts only mTLS and Istio has not rewritten the probe",
		(*sidecar).startupRefused, (*sidecar).place),
	facts.Text("in_mesh", facts.Answers,
		"whether the pod will have istio-proxy",
		func(s *sidecar) any { return string(s.membership.Answer) }, (*sidecar).place),
	facts.MeshMode("the pod", func(s *sidecar) mesh.Mode { return s.membership.Mode() }, (*sidecar).place),
}

// sidecar is an init container that keeps running alongside the application. The kubelet does not
// start later containers until its startup probe succeeds.
type sidecar struct {
	facts.Home
	*workload.Workload
	container  *document.Node
	membership mesh.Membership
	strict     func(port int) bool
}

// kroxylicious is the name of the sidecar that the Kroxylicious webhook injects
// (InjectionDecision.java).
const kroxylicious = "kroxylicious-proxy"

// sidecars returns all native sidecars in a pod with a recognized process, and Kroxylicious in any
// pod.
func sidecars(ctx context.Context, w *workload.Workload, in facts.Home, state surroundings.Surroundings) (all []facts.Instance) {
	for _, container := range w.Pod.At("spec", "initContainers").Items() {
		name := container.Get("name").Text()
		if container.Get("restartPolicy").Text() != "Always" || name == mesh.SidecarName || len(w.Processes) == 0 && name != kroxylicious {
			continue
		}
		all = append(all, &sidecar{in, w, container, w.InMesh(ctx, state), func(port int) bool {
			found, _ := mesh.PeerMode(ctx, state, mesh.Inbound{Namespace: w.Object.Namespace, Labels: w.Pod.At("metadata", "labels"), Port: port})
			return found.Mode == "STRICT"
		}})
	}
	return all
}

func (s *sidecar) Named() facts.Subject { return facts.Sidecar }
func (s *sidecar) Called() string       { return "container " + s.container.Get("name").Text() }
func (s *sidecar) Within() facts.Home   { return s.Home }

func (s *sidecar) place() facts.Place { return facts.Nearest(s.container, "startupProbe") }

func (s *sidecar) proxy() any {
	proxy := s.Sidecar.Container
	switch kind := s.Sidecar.Expected(); {
	case kind == mesh.ClassicSidecar, kind == mesh.NativeSidecar && proxy != nil && proxy.Index() > s.container.Index():
		return "later"
	case kind == mesh.NativeSidecar:
		return "first"
	default:
		return string(mesh.Unknown)
	}
}

// startup returns the handler and port of the startup probe, if it goes through istio-proxy.
func (s *sidecar) startup() (way string, asked *document.Node, port int) {
	for _, way := range []string{"httpGet", "grpc", "tcpSocket"} {
		asked := s.container.At("startupProbe", way)
		if port := workload.ContainerPort(s.container, asked.Get("port")); port != 0 && mesh.InboundBypass(s.Pod, port) == nil {
			return way, asked, port
		}
	}
	return "", nil, 0
}

func (s *sidecar) startupPort() any {
	_, _, port := s.startup()
	return port
}

// rewrittenPath is the path prefix of probes that Istio has rewritten.
const rewrittenPath = "/app-health/"

// startupRefused is only true after injection. Istio rewrites the probes of the containers that
// exist at that point, and Kroxylicious is injected later.
func (s *sidecar) startupRefused() any {
	way, asked, port := s.startup()
	return slices.Contains([]string{"httpGet", "grpc"}, way) && s.Sidecar.Container != nil &&
		!strings.HasPrefix(asked.Get("path").Text(), rewrittenPath) && s.strict(port)
}
