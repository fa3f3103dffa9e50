package proxyconfig

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// This file keeps an idle HBONE tunnel from delaying a pod's shutdown.
//
// With EXIT_ON_ZERO_ACTIVE_CONNECTIONS, pilot-agent waits until no listener has a connection. It
// counts a tunnel rather than the connections inside, and ztunnel pools an unused tunnel for five
// minutes. No pod setting changes either, so an EnvoyFilter makes the sidecar close such a tunnel.

// IdleTunnelLabel selects the chart's EnvoyFilter if its value is "true". Only new pods get it, because
// patching the listener of a running sidecar closes its open tunnels.
const IdleTunnelLabel = "sluice.dev/close-idle-tunnels"

// listener is the sidecar's listener that terminates HBONE.
const listener = "connect_terminate"

// IdleTunnelMatch returns the match of the EnvoyFilter's NETWORK_FILTER patch. It selects only sidecars that
// wait for their last connection.
func IdleTunnelMatch() map[string]any {
	return map[string]any{
		"context": "SIDECAR_INBOUND",
		"proxy":   map[string]any{"metadata": map[string]any{mesh.ExitOnZeroVariable: "true"}},
		"listener": map[string]any{
			"name":        listener,
			"filterChain": map[string]any{"filter": map[string]any{"name": "envoy.filters.network.http_connection_manager"}},
		},
	}
}

// IdleTunnelPatch returns the change. The timeout runs only while a tunnel has no streams, so it cannot close
// an open connection, however long that is silent.
func IdleTunnelPatch() map[string]any {
	return map[string]any{
		"operation": "MERGE",
		"value": map[string]any{"typed_config": map[string]any{
			"@type":                        "type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager",
			"common_http_protocol_options": map[string]any{"idle_timeout": "5s"},
		}},
	}
}

// KeepsIdleTunnels reports whether a pod has a classic sidecar that accepts HBONE and leaves idle tunnels open.
// The answer is Unknown if no EnvoyFilter that closes them was seen, but there may be more.
func KeepsIdleTunnels(ctx context.Context, proxy mesh.Sidecar, namespace string, state surroundings.Surroundings) mesh.Answer {
	if proxy.Expected() != mesh.ClassicSidecar || mesh.HBONEOf(ctx, proxy, namespace, state).Accepted != mesh.Yes {
		return mesh.No
	}
	kept, labels := mesh.Yes, proxy.Pod.At("metadata", "labels")
	if proxy.Container == nil && labels.Get(IdleTunnelLabel) == nil { // the webhook adds it after injection
		labels = document.View(append(slices.Clip(labels.Entries()), document.NewString("true").WithKey(IdleTunnelLabel))...)
	}
	for _, scope := range []string{namespace, state.Mesh(ctx).RootNamespace} {
		filters, complete := state.Objects(ctx, surroundings.EnvoyFilter, scope)
		for _, filter := range filters {
			spec := filter.Root.Get("spec")
			if surroundings.HasLabels(labels, spec.At("workloadSelector", "labels")) &&
				slices.ContainsFunc(spec.Get("configPatches").Items(), setsIdleTimeout) {
				return mesh.No
			}
		}
		if !complete {
			kept = mesh.Unknown
		}
	}
	return kept
}

func setsIdleTimeout(patch *document.Node) bool {
	return patch.At("match", "listener", "name").Text() == listener &&
		patch.At("patch", "value", "typed_config", "common_http_protocol_options", "idle_timeout") != nil
}
