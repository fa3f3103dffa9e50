package links

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// proxySide is the side of a sidecar, by its name in an EnvoyFilter's match.context.
type proxySide string

const (
	inbound  proxySide = "SIDECAR_INBOUND"
	outbound proxySide = "SIDECAR_OUTBOUND"
	gateway  proxySide = "GATEWAY"
)

// checkExtensions returns unknown if an EnvoyFilter or a Wasm module may change how a proxy handles
// TCP connections on a port.
func (c *Connection) checkExtensions(ctx context.Context, e *End, side proxySide, port int) outcome {
	scopes := c.world.scopesOf(ctx, e)
	for _, namespace := range scopes {
		for _, filter := range c.world.selecting(ctx, surroundings.EnvoyFilter, namespace, e.labels()) {
			if patch := tcpPatch(filter, side, port); patch != nil {
				return notModeled("EnvoyFilter "+nameOf(filter)+" patches the proxy of "+e.displayName(), filter, patch)
			}
		}
		for _, plugin := range slices.Concat(c.world.selecting(ctx, surroundings.WasmPlugin, namespace, e.labels()), c.world.selecting(ctx, surroundings.TrafficExtension, namespace, e.labels())) {
			if kind := networkType(plugin); kind != nil {
				return notModeled(plugin.Root.Get("kind").Text()+" "+nameOf(plugin)+" adds a network filter to the proxy of "+e.displayName(), plugin, kind)
			}
		}
	}
	found := c.gap(ctx, surroundings.EnvoyFilter, func(version surroundings.Object) bool {
		return e.selects()(version) && tcpPatch(version, side, port) != nil
	}, scopes...)
	for _, kind := range []surroundings.Kind{surroundings.WasmPlugin, surroundings.TrafficExtension} {
		found.worsen(c.gap(ctx, kind, func(version surroundings.Object) bool { return e.selects()(version) && networkType(version) != nil }, scopes...))
	}
	return found
}

// checkTunnelPatches returns unknown if an EnvoyFilter may change how a sidecar terminates HBONE. That
// is an HTTP listener on its own port, so patches for HTTP apply to Kafka's connections too.
func (c *Connection) checkTunnelPatches(ctx context.Context, pod *End) outcome {
	for _, namespace := range c.world.scopesOf(ctx, pod) {
		for _, filter := range c.world.selecting(ctx, surroundings.EnvoyFilter, namespace, pod.labels()) {
			if patch := cmp.Or(tcpPatch(filter, inbound, mesh.HBONEPort), tunnelPatch(filter)); patch != nil {
				return notModeled("EnvoyFilter "+nameOf(filter)+" may patch the HBONE listener of "+pod.displayName(), filter, patch)
			}
		}
	}
	return outcome{}
}

// tunnelPatch returns the first patch of an HTTP filter that may apply to the HBONE listener, or nil.
func tunnelPatch(filter surroundings.Object) *document.Node {
	if targetsGateway(filter) || isHarmless(filter) {
		return nil
	}
	for _, patch := range filter.Root.At("spec", "configPatches").Items() {
		listener := patch.At("match", "listener")
		port, hasPort := cmp.Or(listener.Get("portNumber"), listener.At("filterChain", "destinationPort")).Int()
		if patch.Get("applyTo").Text() == "HTTP_FILTER" && (!hasPort || port == mesh.HBONEPort) &&
			slices.Contains([]string{"", "ANY", string(inbound)}, patch.At("match", "context").Text()) && slices.Contains([]string{"", "connect_terminate"}, listener.Get("name").Text()) {
			return patch
		}
	}
	return nil
}

// networkType returns the field that makes a Wasm module a network filter of sidecars, or nil.
func networkType(plugin surroundings.Object) *document.Node {
	spec := plugin.Root.Get("spec")
	if kind := cmp.Or(spec.Get("wasm"), spec).Get("type"); kind.Text() == "NETWORK" && !targetsGateway(plugin) {
		return kind
	}
	return nil
}

var (
	// httpTargets are the values of applyTo that only concern HTTP.
	httpTargets = []string{"HTTP_FILTER", "HTTP_ROUTE", "ROUTE_CONFIGURATION", "VIRTUAL_HOST", "EXTENSION_CONFIG"}
	// telemetryFilters are the name prefixes of the EnvoyFilters that Istio itself installed before 1.20.
	telemetryFilters = []string{"stats-filter-", "tcp-stats-filter-", "metadata-exchange-", "tcp-metadata-exchange-", "stackdriver-filter-", "tcp-stackdriver-filter-"}
	// tuning lists the fields of a merged tcp_proxy, listener or cluster that do not decide whether a
	// connection is established. The election retry filter of sluice companions sets only these.
	tuning = []string{
		"@type", "name", "access_log", "backoff_options", "idle_timeout", "max_connect_attempts",
		"per_connection_buffer_limit_bytes", "socket_options", "upstream_connection_options",
	}
)

// tcpPatch returns the first patch of an EnvoyFilter that may affect a TCP connection, or nil.
func tcpPatch(filter surroundings.Object, side proxySide, port int) *document.Node {
	if targetsGateway(filter) && side != gateway || isHarmless(filter) {
		return nil
	}
	for _, patch := range filter.Root.At("spec", "configPatches").Items() {
		match := patch.Get("match")
		otherPort := slices.ContainsFunc([]*document.Node{match.At("listener", "portNumber"), match.At("listener", "filterChain", "destinationPort"), match.At("cluster", "portNumber")},
			func(node *document.Node) bool {
				number, set := node.Int()
				return set && int(number) != port && number != virtualOutboundPort && number != virtualInboundPort
			})
		switch context := match.Get("context").Text(); {
		case otherPort, context != "" && context != "ANY" && context != string(side):
		case slices.Contains(httpTargets, patch.Get("applyTo").Text()):
		case strings.HasSuffix(match.At("listener", "filterChain", "filter", "name").Text(), "http_connection_manager"):
		case patch.At("patch", "operation").Text() == "MERGE" && onlyTunes(patch.At("patch", "value")):
		default:
			return patch
		}
	}
	return nil
}

// The ports of the listeners that receive all redirected traffic.
const virtualOutboundPort, virtualInboundPort = 15001, 15006

// isHarmless reports whether an EnvoyFilter is one of Sluice's for mesh identity, or Istio's for telemetry.
func isHarmless(filter surroundings.Object) bool {
	name := filter.Root.At("metadata", "name").Text()
	return strings.HasPrefix(name, strings.TrimSuffix(identity.FilterName(0), "0")) ||
		slices.ContainsFunc(telemetryFilters, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

func onlyTunes(value *document.Node) bool {
	return !slices.ContainsFunc(value.Entries(), func(field *document.Node) bool {
		return !slices.Contains(tuning, field.Key) && (field.Key != "typed_config" || !onlyTunes(field))
	})
}
