package mesh

import (
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

const (
	// HBONEPort is the port on which ztunnel, waypoints and sidecars accept HBONE tunnels.
	HBONEPort = 15008
	// TunnelLabel makes ztunnel send HBONE to a pod with a sidecar if its value is "http".
	TunnelLabel = "networking.istio.io/tunnel"
	// HBONEVariable is the proxyMetadata variable that makes a sidecar accept HBONE, and the injector
	// set TunnelLabel. Istio's ambient profile sets it for the mesh.
	HBONEVariable = "ISTIO_META_ENABLE_HBONE"
)

// HBONE describes how a pod with a sidecar receives connections from ambient clients.
type HBONE struct {
	// Sent is whether ztunnel sends HBONE to the pod. Otherwise it sends plaintext.
	Sent Answer
	// Accepted is whether ztunnel sends HBONE and the sidecar listens for it.
	Accepted Answer
	// Reason is a lowercase clause, and Node is the deciding field of the pod, or the pod.
	Reason string
	Node   *document.Node
}

// HBONEOf determines whether a pod's sidecar, present or future, accepts HBONE.
func HBONEOf(ctx context.Context, proxy Sidecar, namespace string, state surroundings.Surroundings) HBONE {
	label := proxy.Pod.At("metadata", "labels", TunnelLabel)
	listens, source := proxyVariable(ctx, proxy, namespace, state, HBONEVariable)
	switch {
	case label.Text() == "http" && listens == No:
		return HBONE{Yes, No, "the pod has the label " + TunnelLabel + "=http, but " + source + " does not set " + HBONEVariable + " to true", label}
	case label.Text() == "http":
		return HBONE{Yes, Yes, "the pod has the label " + TunnelLabel + "=http", label}
	case label.Text() != "":
		return HBONE{No, No, "the pod's label " + TunnelLabel + " is not http", label}
	case proxy.Container != nil:
		return HBONE{No, No, "the sidecar was injected without the label " + TunnelLabel + "=http", proxy.Container}
	case listens == Yes:
		return HBONE{Yes, Yes, source + " sets " + HBONEVariable, proxy.Pod}
	case listens == No:
		return HBONE{No, No, source + " does not set " + HBONEVariable + " to true", proxy.Pod}
	default:
		return HBONE{Unknown, Unknown, "the mesh config, which sets " + HBONEVariable + ", is unknown", proxy.Pod}
	}
}

// HasAmbientProfile reports whether the mesh config is known to enable HBONE for all sidecars.
func HasAmbientProfile(config surroundings.Mesh) bool {
	defaults := ProxyDefaults(config)
	return defaults.Field(MetadataField).Get(HBONEVariable).Text() == "true"
}

// SendsHBONE reports whether a pod's sidecar tunnels to ambient pods, as it does unless that is
// switched off for it.
func SendsHBONE(ctx context.Context, proxy Sidecar, namespace string, state surroundings.Surroundings) bool {
	disabled, _ := proxyVariable(ctx, proxy, namespace, state, "ISTIO_META_DISABLE_HBONE_SEND")
	return disabled != Yes
}

// proxyVariable reports whether a sidecar has a variable set to "true", and names what decides it.
// The sources are in Istio's order of precedence (EffectiveProxyConfig in pilot/pkg/model).
func proxyVariable(ctx context.Context, proxy Sidecar, namespace string, state surroundings.Surroundings, name string) (set Answer, source string) {
	isTrue := func(value *document.Node) Answer { return AnswerOf(value.Text() == "true") }
	if entry := document.EnvEntry(proxy.Container, name); entry != nil || document.EnvEntry(proxy.Container, "PROXY_CONFIG") != nil {
		return isTrue(entry.Get("value")), SidecarName
	}
	if proxy.Container != nil {
		return Unknown, SidecarName // an export omits the variables
	}
	inResource := func(namespace string, selecting bool) (*document.Node, string) {
		configs, _ := state.Objects(ctx, surroundings.ProxyConfig, namespace)
		for _, config := range configs {
			selector, value := config.Root.At("spec", "selector", "matchLabels"), config.Root.At("spec", "environmentVariables", name)
			if value != nil && selecting == (len(selector.Entries()) > 0) && (!selecting || surroundings.HasLabels(proxy.Pod.At("metadata", "labels"), selector)) {
				return value, "ProxyConfig " + config.Root.At("metadata", "name").Text()
			}
		}
		return nil, ""
	}
	if value, source := inResource(namespace, true); value != nil {
		return isTrue(value), source
	}
	own, _ := ReadProxyConfig(proxy.Pod) // the injector rejects a pod with a malformed annotation
	if value := own.Field(MetadataField).Get(name); value != nil {
		return isTrue(value), "the annotation " + ProxyConfigAnnotation
	}
	labels, _ := state.Namespace(ctx, namespace)
	config := state.MeshOf(ctx, RevisionOf(proxy.Pod, labels.Labels))
	for _, scope := range []string{namespace, config.RootNamespace} {
		if value, source := inResource(scope, false); value != nil {
			return isTrue(value), source
		}
	}
	if config.Proxy == nil && config.Config == nil {
		return Unknown, "the mesh config"
	}
	defaults := ProxyDefaults(config)
	return isTrue(defaults.Field(MetadataField).Get(name)), "the mesh config"
}
