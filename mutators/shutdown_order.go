package mutators

import (
	"cmp"
	"context"
	"fmt"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/network/proxyconfig"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
)

// exitOnZero makes pilot-agent keep Envoy running until the last connection closes, instead of for
// a fixed five seconds.
const exitOnZero = mesh.ExitOnZeroVariable

// slowShutdownRoles maps the roles that need the network for longer than the proxy survives SIGTERM
// to their names in messages. A Connect worker, which also runs MirrorMaker 2, gives its tasks five
// seconds to stop (task.shutdown.graceful.timeout.ms) and then commits offsets and leaves its
// group. ZooKeeper and the other roles exit immediately.
var slowShutdownRoles = map[catalogue.Role]string{
	catalogue.Broker: "the broker", catalogue.Controller: "the broker",
	catalogue.Connect: "the Connect worker", catalogue.MirrorMaker: "MirrorMaker",
}

// ShutdownOrder keeps the sidecar running through a broker's controlled shutdown. Without its
// sidecar, a KRaft broker waits five minutes for the controller's approval and is killed when the
// grace period ends, so every restart is unclean. A Connect worker loses its last offset commits.
type ShutdownOrder struct{}

// Name returns "shutdown-order".
func (ShutdownOrder) Name() string { return "shutdown-order" }

// Mutate sets EXIT_ON_ZERO_ACTIVE_CONNECTIONS for the sidecar of a process that shuts down slowly.
// It sets the annotation for a sidecar that Istio has yet to inject, and the environment of one
// that is already injected.
func (m ShutdownOrder) Mutate(ctx context.Context, review *Review) {
	last := ""
	for _, process := range review.Workload.Processes {
		if last = slowShutdownRoles[process.Role]; last != "" {
			break
		}
	}
	if last == "" {
		return
	}
	if node := nativeSidecar(review); node != nil {
		review.skip(verdict.ShutdownNative, node, "istio-proxy is a native sidecar, so it already stops last")
		return
	}
	m.annotate(ctx, review, last)
	if review.Workload.Sidecar.Kind == mesh.ClassicSidecar {
		m.setProxyEnv(review, last)
		m.labelForTunnels(ctx, review)
	}
}

// labelForTunnels selects the EnvoyFilter that keeps idle HBONE tunnels from counting as the last
// connection. Templates are left to the webhook, which comes with that filter: their labels are often
// shared with a selector through a YAML alias, which would keep inject from changing the object at all.
func (ShutdownOrder) labelForTunnels(ctx context.Context, review *Review) {
	pod := review.pod()
	config, err := mesh.ReadProxyConfig(pod)
	if waits, set := config.ExitOnZeroActiveConnections(); err != nil || set && !waits || pod.At("metadata", "labels", proxyconfig.IdleTunnelLabel) != nil ||
		mesh.HBONEOf(ctx, review.Workload.Sidecar, review.Workload.Object.Namespace, review.Surroundings).Accepted != mesh.Yes {
		return
	}
	review.change(verdict.ShutdownIdleTunnels, cmp.Or(pod.At("metadata", "labels"), pod), review.path(pod, "metadata", "labels", proxyconfig.IdleTunnelLabel),
		"the pod now selects the chart's EnvoyFilter that keeps istio-proxy from waiting for idle HBONE tunnels",
		func(e *document.Editor) { e.SetLabel(pod, proxyconfig.IdleTunnelLabel, "true") })
}

func (ShutdownOrder) annotate(ctx context.Context, review *Review, last string) {
	config, err := mesh.ReadProxyConfig(review.pod())
	_, near := review.annotation(mesh.ProxyConfigAnnotation)
	waits, set := config.ExitOnZeroActiveConnections()
	defaults := mesh.ProxyDefaults(review.Surroundings.Mesh(ctx))
	byDefault, _ := defaults.ExitOnZeroActiveConnections()
	switch {
	case err != nil:
		review.skip(verdict.ShutdownMalformed, near, fmt.Sprintf("cannot parse the proxy.istio.io/config annotation, so it was not changed: %v", err))
	case set && waits:
		review.skip(verdict.ShutdownAlready, near, "the proxy.istio.io/config annotation already keeps istio-proxy running until the last connection closes")
	case set:
		review.skip(verdict.ShutdownDeclined, near, fmt.Sprintf("the annotation sets %s: \"false\"; remove that key to let Sluice set it", exitOnZero))
	case byDefault:
		review.skip(verdict.ShutdownAlready, near, "the mesh's defaultConfig already keeps istio-proxy running until the last connection closes")
	default:
		proxySetting{
			config:  &config,
			keys:    []string{mesh.MetadataField, exitOnZero},
			value:   document.NewString("true"),
			message: fmt.Sprintf("istio-proxy now keeps running until %s has closed its last connection", last),
			set:     verdict.ShutdownSet, merged: verdict.ShutdownMerged, malformed: verdict.ShutdownMalformed,
		}.apply(review)
	}
}

func (ShutdownOrder) setProxyEnv(review *Review, last string) {
	proxy := review.Workload.Sidecar.Container
	if entry := document.EnvEntry(proxy, exitOnZero); entry != nil {
		if value := entry.Get("value"); value.Text() != "true" {
			review.skip(verdict.ShutdownDeclined, entry, fmt.Sprintf("istio-proxy already sets %s to a value other than \"true\"", exitOnZero))
		}
		return
	}
	review.change(verdict.ShutdownProxyEnv, proxy, review.path(proxy, "env"),
		fmt.Sprintf("istio-proxy now keeps running until %s has closed its last connection", last),
		func(e *document.Editor) { e.SetEnv(proxy, exitOnZero, "true") })
}
