package istio

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	cluster "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	listener "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	rbac "github.com/envoyproxy/go-control-plane/envoy/config/rbac/v3"
	rbacfilter "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/rbac/v3"
	tcp "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/tcp_proxy/v3"
	internal "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/internal_upstream/v3"
	tls "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	matcher "github.com/envoyproxy/go-control-plane/envoy/type/matcher/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/sluice-dev/sluice/links"
)

// wire describes a connection's transport and its ALPN protocols.
type wire struct {
	links.Wire
	protocols []string
	// innerTLS is true for TLS inside HBONE, and waypoint for a connection that goes to one.
	innerTLS, waypoint bool
}

// sends returns the transport that a cluster uses for an endpoint with that metadata.
func sends(t *testing.T, c *cluster.Cluster, endpoint *core.Metadata) wire {
	t.Helper()
	socket := c.GetTransportSocket()
	for _, match := range c.GetTransportSocketMatches() {
		if within(match.GetMatch(), endpoint.GetFilterMetadata()["envoy.transport_socket_match"]) {
			socket = match.GetTransportSocket()
			break
		}
	}
	if socket == nil || socket.GetName() == "envoy.transport_sockets.raw_buffer" {
		return wire{Wire: links.Plain}
	}
	if tunnel := (&internal.InternalUpstreamTransport{}); socket.GetTypedConfig().MessageIs(tunnel) {
		if err := socket.GetTypedConfig().UnmarshalTo(tunnel); err != nil {
			t.Fatal(err)
		}
		return wire{Wire: links.HBONE, innerTLS: tunnel.GetTransportSocket().GetTypedConfig().MessageIs(&tls.UpstreamTlsContext{})}
	}
	settings := &tls.UpstreamTlsContext{}
	if err := socket.GetTypedConfig().UnmarshalTo(settings); err != nil {
		t.Fatal(err)
	}
	protocols := settings.GetCommonTlsContext().GetAlpnProtocols()
	if slices.Contains(protocols, "istio") {
		return wire{Wire: links.Mutual, protocols: protocols}
	}
	return wire{Wire: links.Originated, protocols: protocols}
}

// leavingBy returns the cluster for outbound traffic that matches no listener.
func leavingBy(t *testing.T, outbound *listener.Listener) string {
	t.Helper()
	for _, chain := range append(outbound.GetFilterChains(), outbound.GetDefaultFilterChain()) {
		for _, filter := range chain.GetFilters() {
			settings := &tcp.TcpProxy{}
			if chain.GetFilterChainMatch().GetDestinationPort() == nil && filter.GetTypedConfig().MessageIs(settings) {
				if err := filter.GetTypedConfig().UnmarshalTo(settings); err != nil {
					t.Fatal(err)
				}
				return settings.GetCluster()
			}
		}
	}
	t.Fatal("nothing takes what leaves the mesh")
	return ""
}

// within reports whether metadata contains all wanted fields.
func within(wanted, metadata *structpb.Struct) bool {
	for key, value := range wanted.GetFields() {
		if !proto.Equal(value, metadata.GetFields()[key]) {
			return false
		}
	}
	return true
}

// chainFor selects a filter chain as Envoy does: an exact match on a criterion excludes chains
// without that criterion. It returns nil if none matches.
func chainFor(t *testing.T, l *listener.Listener, port int, as wire) *listener.FilterChain {
	t.Helper()
	transport, protocols := "raw_buffer", []string(nil)
	if as.Wire != links.Plain && inspectsTLS(t, l, port) {
		transport, protocols = "tls", as.protocols
	}
	chains := narrow(l.GetFilterChains(), func(m *listener.FilterChainMatch) (fits, open bool) {
		return m.GetDestinationPort().GetValue() == uint32(port), m.GetDestinationPort() == nil
	})
	chains = narrow(chains, func(m *listener.FilterChainMatch) (fits, open bool) {
		return m.GetTransportProtocol() == transport, m.GetTransportProtocol() == ""
	})
	chains = narrow(chains, func(m *listener.FilterChainMatch) (fits, open bool) {
		all := m.GetApplicationProtocols()
		return slices.ContainsFunc(protocols, func(one string) bool { return slices.Contains(all, one) }), len(all) == 0
	})
	switch len(chains) {
	case 0:
		return l.GetDefaultFilterChain()
	case 1:
		return chains[0]
	}
	t.Fatalf("several filter chains for port %d: %v", port, chains)
	return nil
}

func narrow(chains []*listener.FilterChain, match func(*listener.FilterChainMatch) (fits, open bool)) []*listener.FilterChain {
	var fitting, others []*listener.FilterChain
	for _, chain := range chains {
		switch fits, open := match(chain.GetFilterChainMatch()); {
		case fits:
			fitting = append(fitting, chain)
		case open:
			others = append(others, chain)
		}
	}
	if len(fitting) > 0 {
		return fitting
	}
	return others
}

// inspectsTLS reports whether a listener runs the TLS inspector on a port.
func inspectsTLS(t *testing.T, l *listener.Listener, port int) bool {
	t.Helper()
	for _, filter := range l.GetListenerFilters() {
		if filter.GetName() == "envoy.filters.listener.tls_inspector" {
			return filter.GetFilterDisabled() == nil || !covers(t, filter.GetFilterDisabled(), port)
		}
	}
	return false
}

func covers(t *testing.T, predicate *listener.ListenerFilterChainMatchPredicate, port int) bool {
	t.Helper()
	switch rule := predicate.GetRule().(type) {
	case *listener.ListenerFilterChainMatchPredicate_DestinationPortRange:
		return int(rule.DestinationPortRange.GetStart()) <= port && port < int(rule.DestinationPortRange.GetEnd())
	case *listener.ListenerFilterChainMatchPredicate_NotMatch:
		return !covers(t, rule.NotMatch, port)
	case *listener.ListenerFilterChainMatchPredicate_OrMatch:
		return slices.ContainsFunc(rule.OrMatch.GetRules(), func(one *listener.ListenerFilterChainMatchPredicate) bool { return covers(t, one, port) })
	}
	t.Fatalf("not read: %v", predicate)
	return false
}

// takes reports whether a chain delivers a connection to a plaintext application. Only Istio mTLS
// carries an identity.
func takes(chain *listener.FilterChain, as wire) bool {
	if chain.GetTransportSocket() != nil {
		return as.Wire == links.Mutual
	}
	return chain != nil && as.Wire == links.Plain
}

// client is the input of RBAC filters. It has a principal only with Istio mTLS.
type client struct {
	identity string
	port     int
}

// admits reports whether all RBAC filters of a chain allow a client.
func admits(t *testing.T, chain *listener.FilterChain, who client) bool {
	t.Helper()
	for _, filter := range chain.GetFilters() {
		settings := &rbacfilter.RBAC{}
		if !filter.GetTypedConfig().MessageIs(settings) {
			continue
		}
		if err := filter.GetTypedConfig().UnmarshalTo(settings); err != nil {
			t.Fatal(err)
		}
		rules, fits := settings.GetRules(), false
		for _, policy := range rules.GetPolicies() {
			fits = fits || slices.ContainsFunc(policy.GetPermissions(), func(one *rbac.Permission) bool { return who.may(t, one) }) &&
				slices.ContainsFunc(policy.GetPrincipals(), func(one *rbac.Principal) bool { return who.is(t, one) })
		}
		if rules != nil && (rules.GetAction() == rbac.RBAC_ALLOW && !fits || rules.GetAction() == rbac.RBAC_DENY && fits) {
			return false
		}
	}
	return true
}

func (c client) may(t *testing.T, permission *rbac.Permission) bool {
	t.Helper()
	fits := func(one *rbac.Permission) bool { return c.may(t, one) }
	switch rule := permission.GetRule().(type) {
	case *rbac.Permission_Any:
		return rule.Any
	case *rbac.Permission_AndRules:
		return !slices.ContainsFunc(rule.AndRules.GetRules(), func(one *rbac.Permission) bool { return !fits(one) })
	case *rbac.Permission_OrRules:
		return slices.ContainsFunc(rule.OrRules.GetRules(), fits)
	case *rbac.Permission_NotRule:
		return !fits(rule.NotRule)
	case *rbac.Permission_DestinationPort:
		return int(rule.DestinationPort) == c.port
	}
	t.Fatalf("not read: %v", permission)
	return false
}

func (c client) is(t *testing.T, principal *rbac.Principal) bool {
	t.Helper()
	fits := func(one *rbac.Principal) bool { return c.is(t, one) }
	switch identifier := principal.GetIdentifier().(type) {
	case *rbac.Principal_Any:
		return identifier.Any
	case *rbac.Principal_AndIds:
		return !slices.ContainsFunc(identifier.AndIds.GetIds(), func(one *rbac.Principal) bool { return !fits(one) })
	case *rbac.Principal_OrIds:
		return slices.ContainsFunc(identifier.OrIds.GetIds(), fits)
	case *rbac.Principal_NotId:
		return !fits(identifier.NotId)
	case *rbac.Principal_Authenticated_:
		return c.identity != "" && matches(t, identifier.Authenticated.GetPrincipalName(), c.identity)
	case *rbac.Principal_FilterState: // behind HBONE
		return c.identity != "" && identifier.FilterState.GetKey() == "io.istio.peer_principal" && matches(t, identifier.FilterState.GetStringMatch(), c.identity)
	}
	t.Fatalf("not read: %v", principal)
	return false
}

func matches(t *testing.T, pattern *matcher.StringMatcher, text string) bool {
	t.Helper()
	switch kind := pattern.GetMatchPattern().(type) {
	case *matcher.StringMatcher_Exact:
		return text == kind.Exact
	case *matcher.StringMatcher_Prefix:
		return strings.HasPrefix(text, kind.Prefix)
	case *matcher.StringMatcher_Suffix:
		return strings.HasSuffix(text, kind.Suffix)
	case *matcher.StringMatcher_SafeRegex:
		return regexp.MustCompile("^(?:" + kind.SafeRegex.GetRegex() + ")$").MatchString(text)
	}
	t.Fatalf("not read: %v", pattern)
	return false
}
