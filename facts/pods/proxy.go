package pods

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/workload"
)

// proxyFacts describe the sidecar and how the process interacts with it.
var proxyFacts = []facts.Row{
	facts.Text("sidecar", []string{"native", "classic", "unknown"},
		"the sidecar type, from the injected container or the annotation; unknown if the mesh default applies",
		func(p *process) any { return SidecarKind(p.Workload) }, (*process).sidecarPlace),
	facts.Text("istio_version", nil,
		"the version in the sidecar's image; empty if there is no sidecar or the image does not indicate it",
		func(p *process) any { return p.Sidecar.Version() }, (*process).proxyImagePlace),
	facts.Text("istio_age", []string{"unknown", "resets", "ended", "supported"},
		"the status of that version: resets before 1.4.3, ended if it is end of life",
		func(p *process) any { return istioAge(p.Sidecar.Version(), time.Now()) }, (*process).proxyImagePlace),
	facts.Boolean("opted_out",
		"whether the pod disables injection with its own label or annotation",
		func(p *process) any { return p.membership.OptedOut }, (*process).inMeshPlace),
	facts.Text("namespace_mtls", []string{"strict", "permissive", "disable", "unknown"},
		"the PeerAuthentication mode for the pod as a whole",
		(*process).namespaceMTLS, (*process).container),
	facts.Boolean("host_network",
		"whether the pod uses hostNetwork",
		func(p *process) any { return p.Pod.At("spec", "hostNetwork").IsTrue() }, (*process).hostNetworkPlace),
	facts.Boolean("injection_asked",
		"whether the namespace or pod enables injection, even if no sidecar is injected",
		(*process).injectionAsked, (*process).container),
	facts.Text("ambient_label", []string{"", "enrolls", "opts-out"},
		"what istio.io/dataplane-mode asks for, even if it has no effect: enrolls if the pod or its namespace has the value ambient, opts-out if the pod has none in such a namespace",
		(*process).ambientLabel, (*process).ambientLabelPlace),
	facts.Boolean("proxy_stub",
		"whether the pod has an istio-proxy container with the image auto, which only Istio's injector replaces",
		func(p *process) any { return p.proxyStub() != nil }, func(p *process) facts.Place { return p.orContainer(p.proxyStub()) }),
	facts.Boolean("runs_as_proxy",
		"whether the container runs as UID or GID 1337, whose traffic bypasses the sidecar",
		func(p *process) any { return workload.RunsAsProxy(p.Pod, p.Container) != nil }, (*process).runsAsProxyPlace),
	facts.Text("tcp_probe", nil,
		"the container's first tcpSocket probe: startupProbe, readinessProbe or livenessProbe",
		(*process).tcpProbe, (*process).tcpProbePlace),
	facts.Boolean("rewrites_probes",
		"whether Istio rewrites the pod's probes to go through its agent, which is the default",
		func(p *process) any { return p.probesRewritten() }, (*process).rewritesProbesPlace),
	facts.Text("refused_probe", nil,
		"the first httpGet or grpc probe or hook that the sidecar rejects, because it is not rewritten and its port requires mTLS; empty if there is none",
		func(p *process) any { return p.rejectedRequest().name }, (*process).refusedProbePlace),
	facts.Number("refused_probe_port",
		"the port of that probe or hook; 0 if there is none",
		func(p *process) any { return p.rejectedRequest().port }, (*process).refusedProbePlace),
	facts.Number("grace_seconds",
		"the pod's termination grace period in seconds",
		func(p *process) any { return int(mesh.GracePeriod(p.Pod).Seconds()) }, (*process).gracePlace),
	facts.Text("grace", []string{"default", "enough", "short", "spent"},
		"whether that is enough: short if it is below the default of 30 seconds, spent if the preStop hook sleeps for all of it",
		(*process).grace, (*process).gracePlace),
	facts.Number("pre_stop_seconds",
		"how many seconds the container's preStop hook is known to sleep",
		(*process).preStopSeconds, (*process).preStopPlace),
}

func (p *process) sidecarPlace() facts.Place { return SidecarPlace(p.Workload) }

// SidecarPlace returns the place of the injected sidecar or, before injection, of the native
// sidecar annotation.
func SidecarPlace(w *workload.Workload) facts.Place {
	if w.Sidecar.Container != nil {
		return facts.At(w.Sidecar.Container)
	}
	return facts.Nearest(w.Pod, "metadata", "annotations", mesh.NativeSidecarAnnotation)
}

// SidecarKind returns the pod's actual or expected sidecar type: "native", "classic" or "unknown".
func SidecarKind(w *workload.Workload) string {
	switch w.Sidecar.Expected() {
	case mesh.NativeSidecar:
		return "native"
	case mesh.ClassicSidecar:
		return "classic"
	default:
		return "unknown"
	}
}

func (p *process) proxyImagePlace() facts.Place {
	if p.Sidecar.Container == nil {
		return p.container()
	}
	return facts.Nearest(p.Sidecar.Container, "image")
}

// namespaceMTLS queries port 0, which no port-level policy can match.
func (p *process) namespaceMTLS() any { return p.peerMode(0) }

func (p *process) hostNetworkPlace() facts.Place { return facts.Nearest(p.Pod, "spec", "hostNetwork") }

func (p *process) injectionAsked() any {
	labels := p.Pod.At("metadata", "labels")
	return p.namespace.Labels["istio-injection"] == "enabled" || p.namespace.Labels["istio.io/rev"] != "" ||
		labels.Get("sidecar.istio.io/inject").Text() == "true" || labels.Get("istio.io/rev") != nil
}

func (p *process) ambientLabel() any {
	own := p.Pod.At("metadata", "labels", mesh.DataplaneModeLabel).Text()
	switch {
	case own != "ambient" && !mesh.IsAmbientNamespace(p.namespace.Labels):
		return ""
	case own == "none":
		return "opts-out"
	default:
		return "enrolls"
	}
}

func (p *process) ambientLabelPlace() facts.Place {
	return facts.Nearest(p.Pod, "metadata", "labels", mesh.DataplaneModeLabel)
}

// proxyStub returns the image field of a container that customizes the future sidecar, or nil.
func (p *process) proxyStub() *document.Node {
	for _, container := range slices.Concat(p.Pod.At("spec", "containers").Items(), p.Pod.At("spec", "initContainers").Items()) {
		if image := container.Get("image"); container.Get("name").Text() == mesh.SidecarName && image.Text() == mesh.AutoImage {
			return image
		}
	}
	return nil
}

func (p *process) runsAsProxyPlace() facts.Place {
	return p.orContainer(workload.RunsAsProxy(p.Pod, p.Container))
}

// probes are a container's probe fields, most important first.
var probes = []string{"readinessProbe", "livenessProbe", "startupProbe"}

func (p *process) tcpProbe() any { return first(p.tcpProbes()) }

func (p *process) tcpProbes() (all []string) {
	for _, probe := range probes {
		if p.Container.At(probe, "tcpSocket") != nil {
			all = append(all, probe)
		}
	}
	return all
}

func (p *process) tcpProbePlace() facts.Place {
	if probe, _ := p.tcpProbe().(string); probe != "" {
		return facts.Nearest(p.Container, probe, "tcpSocket")
	}
	return p.container()
}

func (p *process) rewritesProbesPlace() facts.Place { return facts.Nearest(p.Pod, rewriteKeys...) }

func (p *process) gracePlace() facts.Place {
	return facts.Nearest(p.Pod, "spec", "terminationGracePeriodSeconds")
}

func (p *process) grace() any {
	seconds, asked := p.Pod.At("spec", "terminationGracePeriodSeconds").Int()
	slept, _ := p.preStop()
	switch {
	case slept > 0 && slept >= int(mesh.GracePeriod(p.Pod).Seconds()):
		return "spent"
	case !asked:
		return "default"
	case seconds < 30:
		return "short"
	default:
		return "enough"
	}
}

func (p *process) preStopSeconds() any {
	slept, _ := p.preStop()
	return slept
}

func (p *process) preStopPlace() facts.Place {
	_, node := p.preStop()
	return p.orContainer(node)
}

// preStop returns how long the preStop hook sleeps, from its sleep action or the first sleep in its
// command.
func (p *process) preStop() (seconds int, at *document.Node) {
	hook := p.Container.At("lifecycle", "preStop")
	if slept, ok := hook.At("sleep", "seconds").Int(); ok {
		return int(slept), hook.At("sleep", "seconds")
	}
	command := hook.At("exec", "command")
	var words []string
	for _, word := range command.Items() {
		words = append(words, strings.Fields(word.Text())...)
	}
	for i, word := range words[:max(len(words)-1, 0)] {
		number, err := strconv.Atoi(strings.TrimRight(words[i+1], ";"))
		if (word == "sleep" || strings.HasSuffix(word, "/sleep")) && err == nil {
			return number, command
		}
	}
	return 0, nil
}

// istioAge returns the fact istio_age for a proxy version on the given day.
func istioAge(version string, today time.Time) string {
	switch number := catalogue.VersionNumber(version); {
	case number == 0:
		return "unknown"
	case catalogue.IstioResetsConnections.Of(number):
		return "resets"
	case catalogue.IstioEnded(number, today):
		return "ended"
	default:
		return "supported"
	}
}
