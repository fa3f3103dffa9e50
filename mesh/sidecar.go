package mesh

import (
	"regexp"
	"strings"
	"time"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strs"
)

// SidecarName is the name of Istio's proxy container.
const SidecarName = "istio-proxy"

// The containers that Sluice injects to delay an application: an init container after a native
// sidecar, and a regular container after a classic one.
const (
	WaitContainer = "sluice-wait"
	GateContainer = "sluice-gate"
)

// NativeSidecarAnnotation overrides the injector's default choice between a native and a classic
// sidecar.
const NativeSidecarAnnotation = "sidecar.istio.io/nativeSidecar"

// defaultGracePeriod is the default terminationGracePeriodSeconds.
const defaultGracePeriod = 30 * time.Second

// drainSlack is how long before the end of the grace period a proxy may exit and still count as
// outliving the application. It equals Istio's default drain duration.
const drainSlack = 5 * time.Second

// AutoImage is the image of a stub container that customizes the proxy that Istio will inject
// (AutoImage in pkg/kube/inject of istio/istio).
const AutoImage = "auto"

// Sidecar describes a pod's Istio proxy.
type Sidecar struct {
	Kind SidecarKind
	// Container is the istio-proxy container, or nil for NoSidecar.
	Container *document.Node
	// Pod is the pod or pod template.
	Pod *document.Node
}

// SidecarKind distinguishes classic from native sidecars.
type SidecarKind string

// The values of SidecarKind.
const (
	NoSidecar SidecarKind = "none"
	// ClassicSidecar is an istio-proxy in spec.containers.
	ClassicSidecar SidecarKind = "classic"
	// NativeSidecar is an istio-proxy in spec.initContainers with restartPolicy Always. It starts
	// before and stops after the application.
	NativeSidecar SidecarKind = "native"
)

// FindSidecar returns the Istio proxy of a pod or pod template. A stub container with AutoImage
// does not count.
func FindSidecar(pod *document.Node) Sidecar {
	for _, container := range pod.At("spec", "initContainers").Items() {
		if isSidecar(container) && container.Get("restartPolicy").Text() == "Always" {
			return Sidecar{Kind: NativeSidecar, Container: container, Pod: pod}
		}
	}
	for _, container := range pod.At("spec", "containers").Items() {
		if isSidecar(container) {
			return Sidecar{Kind: ClassicSidecar, Container: container, Pod: pod}
		}
	}
	return Sidecar{Kind: NoSidecar, Pod: pod}
}

func isSidecar(container *document.Node) bool {
	return container.Get("name").Text() == SidecarName && container.Get("image").Text() != AutoImage
}

// Expected returns the kind of the pod's sidecar or, before injection, the kind that its annotation
// requests. NoSidecar means that the mesh default applies.
func (s Sidecar) Expected() SidecarKind {
	if s.Container != nil {
		return s.Kind
	}
	switch s.Pod.At("metadata", "annotations", NativeSidecarAnnotation).Text() {
	case "true":
		return NativeSidecar
	case "false":
		return ClassicSidecar
	default:
		return NoSidecar
	}
}

// First reports whether a classic sidecar is the pod's first container. The kubelet starts
// containers in order.
func (s Sidecar) First() bool { return s.Kind == ClassicSidecar && s.Container.Index() == 0 }

// Waits reports whether a classic sidecar has the postStart hook that delays the next container
// until the proxy is ready.
func (s Sidecar) Waits() bool {
	if s.Kind != ClassicSidecar {
		return false
	}
	words := strs.Of(s.Container.At("lifecycle", "postStart", "exec", "command").Items(), (*document.Node).Text)
	// The command may also be a shell line, or use the agent's full path.
	return strings.Contains(strings.Join(words, " "), "pilot-agent wait")
}

// HoldsBack reports whether container is guaranteed to start after the sidecar is ready.
func (s Sidecar) HoldsBack(container *document.Node) bool {
	switch s.Kind {
	case NativeSidecar:
		return true
	case ClassicSidecar:
		return s.Waits() && s.Container.Index() < container.Index()
	default:
		return false
	}
}

// PollsProxy reports whether a container's start script waits for the proxy itself. The Koperator
// and Pravega scripts do so if this variable shows that there is a sidecar.
func PollsProxy(container *document.Node) bool {
	source := document.EnvEntry(container, "ENVOY_SIDECAR_STATUS").At("valueFrom", "fieldRef", "fieldPath")
	return source.Text() == "metadata.annotations['sidecar.istio.io/status']"
}

// GracePeriod returns the time between SIGTERM and SIGKILL for a pod's containers.
func GracePeriod(pod *document.Node) time.Duration {
	seconds, ok := pod.At("spec", "terminationGracePeriodSeconds").Int()
	if !ok || seconds < 0 || seconds > int64(time.Duration(1<<63-1)/time.Second) {
		return defaultGracePeriod
	}
	return time.Duration(seconds) * time.Second
}

// OutlivesApp reports whether the proxy keeps running until the application has shut down. A native
// sidecar does. A classic one does if it waits for the last connection, drains for the whole grace
// period, or has a preStop hook.
func (s Sidecar) OutlivesApp(config *ProxyConfig) bool {
	if s.Expected() == NativeSidecar || s.Container.At("lifecycle", "preStop") != nil {
		return true
	}
	return s.WaitsForConnections(config) || config.drainSet && config.drain >= GracePeriod(s.Pod)-drainSlack
}

// WaitsForConnections reports whether the proxy has EXIT_ON_ZERO_ACTIVE_CONNECTIONS.
func (s Sidecar) WaitsForConnections(config *ProxyConfig) bool {
	waits := config.exitOnZero
	// After injection, pilot-agent reads the container's variable.
	if entry := document.EnvEntry(s.Container, ExitOnZeroVariable); entry != nil {
		waits = proxyBool(entry.Get("value"))
	}
	return waits.value
}

// versionTag matches Istio image tags such as "1.29.0" and "1.29.0-distroless".
var versionTag = regexp.MustCompile(`^(\d{1,2}\.\d{1,2})(\.\d{1,2})?(?:-|$)`)

// Version returns the Istio version in the proxy's image tag, such as "1.29.0", or "" if there is
// none. For a floating minor version tag it returns patch version 0.
func (s Sidecar) Version() string {
	found := versionTag.FindStringSubmatch(catalogue.ParseReference(s.Container.Get("image").Text()).Tag)
	switch {
	case found == nil:
		return ""
	case found[2] == "":
		return found[1] + ".0"
	default:
		return found[1] + found[2]
	}
}

// IsInjected reports whether a container is Istio's proxy or Sluice's gate rather than an application.
func IsInjected(container *document.Node) bool {
	name := container.Get("name").Text()
	return name == SidecarName || name == GateContainer
}
