package pods

import (
	"time"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// meshFacts describe a process's mesh membership, sidecar ordering and service links.
var meshFacts = []facts.Row{
	facts.Text("in_mesh", []string{"yes", "no", "unknown"},
		"whether the pod will have a sidecar, based on its labels and those of its namespace",
		(*process).inMesh, (*process).inMeshPlace),
	facts.MeshMode("the pod", func(p *process) mesh.Mode { return p.membership.Mode() }, (*process).inMeshPlace),
	facts.Boolean("hold",
		"whether the process starts after its sidecar, because of the annotation, a native sidecar, a postStart hook on an earlier istio-proxy container, or the image's own script",
		(*process).hold, (*process).holdPlace),
	facts.Text("proxy_config", []string{"absent", "valid", "malformed"},
		"the state of the annotation proxy.istio.io/config",
		(*process).proxyConfig, (*process).annotationPlace),
	facts.Text("proxy_config_error", nil,
		"the parse error for a malformed annotation; empty otherwise",
		(*process).proxyConfigError, (*process).annotationPlace),
	facts.Boolean("proxy_outlives_app",
		"whether the sidecar runs until the process has shut down, because of a native sidecar, EXIT_ON_ZERO_ACTIVE_CONNECTIONS, a drain duration close to the grace period, or a preStop hook on istio-proxy",
		func(p *process) any { return p.Sidecar.OutlivesApp(&p.config) }, (*process).proxyOutlivesAppPlace),
	facts.Boolean("proxy_waits_for_idle_tunnel",
		"whether a classic sidecar waits for its last connection, accepts HBONE, and has no EnvoyFilter that closes idle tunnels; false if any of these is unknown",
		(*process).waitsForIdleTunnel, (*process).idleTunnelPlace),
	facts.Number("proxy_drain_seconds",
		"how many seconds a classic sidecar drains after SIGTERM",
		(*process).proxyDrainSeconds, (*process).annotationPlace),
	facts.Boolean("service_links",
		"whether service links are enabled, which is the default",
		func(p *process) any { return !p.Pod.At("spec", "enableServiceLinks").IsFalse() }, (*process).serviceLinksPlace),
	facts.Boolean("service_links_patched",
		"whether service links are only disabled by a change that Sluice makes, and not in the manifest",
		(*process).serviceLinksPatched, (*process).container),
	facts.Text("service_links_harm", []string{"ignored", "become-settings", "stop-start"},
		"the effect of service link variables such as KAFKA_PORT on the image",
		func(p *process) any { return string(p.LinksHarm()) }, (*process).container),
	facts.Text("link_variable", nil,
		"the variable that has this effect, such as KAFKA_PORT; empty if there is none",
		func(p *process) any { return p.Distribution.LinkVariable }, (*process).container),
	facts.Text("link_service", nil,
		"the name of the Service that produces that variable, such as kafka",
		func(p *process) any { return p.Distribution.LinkService() }, (*process).container),
	facts.Text("link_service_seen", []string{"", "yes", "no", "unknown"},
		"whether that Service exists in the namespace: no if it is headless and produces no variables, unknown if it was not found",
		(*process).linkServiceSeen, (*process).container),
	facts.Text("inbound_delivery", []string{"pod-ip", "localhost", "unknown"},
		"the address to which sidecars forward inbound connections; pod-ip in ambient mode",
		(*process).inboundDelivery, (*process).container),
}

// defaultDrain is Istio's default terminationDrainDuration (pkg/config/mesh).
const defaultDrain = 5 * time.Second

func (p *process) containerName() any     { return p.Name() }
func (p *process) container() facts.Place { return facts.At(p.Container) }

func (p *process) inMesh() any              { return string(p.membership.Answer) }
func (p *process) inMeshPlace() facts.Place { return facts.At(p.membership.Node) }

func (p *pod) isAmbient() bool { return p.membership.Mode() == mesh.AmbientMode }

// inboundDelivery checks the injected sidecar first, because versions before 1.10 forward to
// localhost regardless of the mesh config.
func (p *process) inboundDelivery() any {
	if p.isAmbient() {
		return string(surroundings.DeliveryPodIP)
	}
	if version := catalogue.VersionNumber(p.Sidecar.Version()); catalogue.IstioDeliversToLocalhost.Of(version) {
		return string(surroundings.DeliveryLocalhost)
	}
	return string(p.delivery)
}

func (p *process) hold() any {
	if p.Sidecar.Expected() == mesh.NativeSidecar || mesh.PollsProxy(p.Container) {
		return true
	}
	if p.Sidecar.Container != nil {
		return p.Sidecar.HoldsBack(p.Container)
	}
	hold, _ := p.config.Hold()
	return hold
}

// holdPlace returns the injected sidecar, whose position and hook are decisive, or the annotation
// before injection.
func (p *process) holdPlace() facts.Place {
	if p.Sidecar.Container != nil {
		return facts.At(p.Sidecar.Container)
	}
	return p.annotationPlace()
}

func (p *process) proxyConfig() any {
	switch {
	case p.configErr != nil:
		return "malformed"
	case p.config.Annotation != nil:
		return "valid"
	default:
		return "absent"
	}
}

func (p *process) proxyConfigError() any {
	if p.configErr == nil {
		return ""
	}
	return p.configErr.Error()
}

var annotationKeys = []string{"metadata", "annotations", mesh.ProxyConfigAnnotation}

func (p *process) annotationPlace() facts.Place { return facts.Nearest(p.Pod, annotationKeys...) }

func (p *process) proxyOutlivesAppPlace() facts.Place {
	if entry := document.EnvEntry(p.Sidecar.Container, mesh.ExitOnZeroVariable); entry != nil {
		return facts.At(entry)
	}
	return p.annotationPlace()
}

func (p *process) waitsForIdleTunnel() any {
	return p.Sidecar.WaitsForConnections(&p.config) && (p.companion(verdict.CompanionIdleTunnels, "") != nil || p.keepsIdleTunnels())
}

func (p *process) idleTunnelPlace() facts.Place {
	if missing := p.companion(verdict.CompanionIdleTunnels, ""); missing != nil {
		return missingPlace(missing, p.Root, "metadata", "name")
	}
	return p.proxyOutlivesAppPlace()
}

func (p *process) proxyDrainSeconds() any {
	drain, set := p.config.TerminationDrain()
	if !set {
		drain = defaultDrain
	}
	return int(drain / time.Second)
}

func (p *process) serviceLinksPatched() any {
	links := p.Pod.At("spec", "enableServiceLinks")
	return links.IsFalse() && p.Container.Source.Written && (!links.Source.Written || links.Source.Replaced)
}

func (p *process) serviceLinksPlace() facts.Place {
	return facts.Nearest(p.Pod, "spec", "enableServiceLinks")
}

// linkServiceSeen only counts Services with a cluster IP, because the kubelet sets no variables for
// others (FromServices in pkg/kubelet/envvars).
func (p *process) linkServiceSeen() any {
	name := p.Distribution.LinkService()
	if name == "" {
		return ""
	}
	for _, service := range p.neighbors {
		if service.Root.At("metadata", "name").Text() != name {
			continue
		}
		if surroundings.Headless(service) || service.Root.At("spec", "type").Text() == "ExternalName" {
			return string(mesh.No)
		}
		return string(mesh.Yes)
	}
	return string(mesh.Unknown)
}
