package mutators

import (
	"context"
	"fmt"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
)

// HoldApplication starts the application after the sidecar. Traffic redirection is in place before
// any container runs, so a container that starts before the sidecar has no network: brokers exit,
// and ZooKeeper backs off for up to a minute.
type HoldApplication struct{}

// Name returns "hold-application".
func (HoldApplication) Name() string { return "hold-application" }

// Mutate sets holdApplicationUntilProxyStarts for a sidecar that Istio has yet to inject, and
// reorders the containers of a pod that already has one.
func (m HoldApplication) Mutate(ctx context.Context, review *Review) {
	if node := nativeSidecar(review); node != nil {
		review.skip(verdict.HoldNative, node, "istio-proxy is a native sidecar, so it already starts first")
		return
	}
	m.annotate(ctx, review)
	if review.Workload.Sidecar.Kind == mesh.ClassicSidecar {
		m.order(review)
	}
}

func (HoldApplication) annotate(ctx context.Context, review *Review) {
	config, err := mesh.ReadProxyConfig(review.pod())
	_, near := review.annotation(mesh.ProxyConfigAnnotation)
	hold, set := config.Hold()
	defaults := mesh.ProxyDefaults(review.Surroundings.Mesh(ctx))
	byDefault, _ := defaults.Hold()
	switch {
	case err != nil:
		review.skip(verdict.HoldMalformed, near, fmt.Sprintf("cannot parse the proxy.istio.io/config annotation, so it was not changed: %v", err))
	case set && hold:
		review.skip(verdict.HoldAlready, near, "the proxy.istio.io/config annotation already makes the application wait for istio-proxy")
	case set:
		review.skip(verdict.HoldDeclined, near, fmt.Sprintf("the annotation sets %s: false; remove that key to let Sluice set it", mesh.HoldField))
	case byDefault:
		review.skip(verdict.HoldAlready, near, "the mesh's defaultConfig already makes the application wait for istio-proxy")
	default:
		proxySetting{
			config:  &config,
			keys:    []string{mesh.HoldField},
			value:   document.NewBool(true),
			message: "the application now starts after istio-proxy is ready",
			set:     verdict.HoldSet, merged: verdict.HoldMerged, malformed: verdict.HoldMalformed,
		}.apply(review)
	}
}

// order applies the annotation's effect to an already injected pod, as Istio's injector would. The
// proxy becomes the first container, and its postStart hook blocks the next container until the
// proxy is ready.
func (HoldApplication) order(review *Review) {
	proxy := review.Workload.Sidecar.Container
	if proxy.Index() > 0 {
		review.change(verdict.HoldReordered, proxy, review.path(proxy),
			"moved istio-proxy to the front of the container list so that it starts first",
			func(e *document.Editor) { e.MoveToFront(proxy) })
	}
	if review.Workload.Sidecar.Waits() {
		return
	}
	if hook := proxy.At("lifecycle", "postStart"); hook != nil {
		review.skip(verdict.HoldDeclined, hook, "istio-proxy has a custom postStart hook that does not wait for the proxy to be ready")
		return
	}
	review.change(verdict.HoldWaits, proxy, review.path(proxy, "lifecycle", "postStart"),
		"istio-proxy now delays the next container until the proxy is ready",
		func(e *document.Editor) {
			command := document.NewSequence(document.NewString("pilot-agent"), document.NewString("wait"))
			exec := document.NewMapping(command.WithKey("command"))
			e.Set(e.Ensure(proxy, "lifecycle", document.Mapping), "postStart", document.NewMapping(exec.WithKey("exec")))
		})
}

// nativeSidecar returns the proxy container if it is a native sidecar, and nil otherwise. An
// annotation that requests a native sidecar is not enough, because Istio honors it only since 1.24.
// Settings for a classic sidecar have no effect on a native one.
func nativeSidecar(review *Review) *document.Node {
	if review.Workload.Sidecar.Kind != mesh.NativeSidecar {
		return nil
	}
	return review.Workload.Sidecar.Container
}
