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

// sidecarTable is the fact table of a native sidecar beside istio-proxy.
var sidecarTable = []facts.Row{
	facts.Text("subject", []string{string(facts.Sidecar)},
		"always the same",
		(*sidecar).subject, (*sidecar).place),
	facts.Text("container", nil,
		"its name, as in kroxylicious-proxy",
		(*sidecar).named, (*sidecar).place),
	facts.Text("proxy", []string{"first", "later", "unknown"},
		"whether istio-proxy starts before it; unknown where the mesh decides",
		(*sidecar).proxy, (*sidecar).place),
	facts.Number("startup_port",
		"the port on which the kubelet asks it whether it has started, through the pod's redirection; 0 where it asks none, or none that is redirected",
		(*sidecar).startupPort, (*sidecar).place),
	facts.Boolean("startup_refused",
		"whether istio-proxy refuses that, because the port accepts only mTLS and Istio has not rewritten the probe",
		(*sidecar).startupRefused, (*sidecar).place),
	facts.Text("in_mesh", facts.Answers,
		"whether the pod will have istio-proxy",
		(*sidecar).inMesh, (*sidecar).place),
}

// sidecar is an init container that goes on running beside the application. The kubelet starts nothing
// behind it before its startup probe has succeeded.
type sidecar struct {
	facts.Home
	*workload.Workload
	container  *document.Node
	membership mesh.Membership
	strict     func(port int) bool
}

// kroxylicious is what the webhook of that name calls its sidecar (InjectionDecision.java).
const kroxylicious = "kroxylicious-proxy"

// sidecars finds those of a pod that runs Kafka, and Kroxylicious in any pod.
func sidecars(ctx context.Context, w *workload.Workload, in facts.Home, around surroundings.Surroundings) (all []facts.Instance) {
	for _, container := range w.Pod.At("spec", "initContainers").Items() {
		name := container.Get("name").Text()
		if container.Get("restartPolicy").Text() != "Always" || name == mesh.SidecarName || len(w.Processes) == 0 && name != kroxylicious {
			continue
		}
		all = append(all, &sidecar{in, w, container, w.InMesh(ctx, around), func(port int) bool {
			found, _ := mesh.PeerMode(ctx, around, mesh.Inbound{Namespace: w.Object.Namespace, Labels: w.Pod.At("metadata", "labels"), Port: port})
			return found.Mode == "STRICT"
		}})
	}
	return all
}

func (s *sidecar) Named() facts.Subject { return facts.Sidecar }
func (s *sidecar) Called() string       { return "container " + s.container.Get("name").Text() }
func (s *sidecar) Within() facts.Home   { return s.Home }

func (s *sidecar) subject() any { return string(facts.Sidecar) }
func (s *sidecar) named() any   { return s.container.Get("name").Text() }
func (s *sidecar) inMesh() any  { return string(s.membership.Answer) }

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

// startup is how the kubelet asks over the network.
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

// rewrittenPath begins the paths by which Istio's agent takes probes over.
const rewrittenPath = "/app-health/"

// startupRefused is certain once istio-proxy is there: Istio rewrites the probes of those containers
// that it finds when it brings its own, and Kroxylicious' comes after it.
func (s *sidecar) startupRefused() any {
	way, asked, port := s.startup()
	return slices.Contains([]string{"httpGet", "grpc"}, way) && s.Sidecar.Container != nil &&
		!strings.HasPrefix(asked.Get("path").Text(), rewrittenPath) && s.strict(port)
}
