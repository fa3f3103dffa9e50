package mesh

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// Outbound is a connection from a pod to a Service port.
type Outbound struct {
	// Namespace and Labels describe the client pod.
	Namespace string
	Labels    *document.Node
	// Service and Port are the destination.
	Service Host
	Port    int
}

// ClientTLS is the TLS config that a client's sidecar uses for a connection.
type ClientTLS struct {
	// Mode is ISTIO_MUTUAL, MUTUAL, SIMPLE or DISABLE.
	Mode string
	// Rule is the applicable DestinationRule, and Node is the field that sets the mode. Node is nil
	// if the rule has no TLS settings, or if it is unknown which of several rules applies.
	Rule surroundings.Object
	Node *document.Node
	// Policy is the applicable trafficPolicy. Settings is its port-level entry, or else Policy
	// itself.
	Policy, Settings *document.Node
}

// TLSMode returns just the mode from TLSOf.
func TLSMode(ctx context.Context, state surroundings.Surroundings, o Outbound) (mode string, known surroundings.Knowledge) {
	tls, known := TLSOf(ctx, state, o)
	return tls.Mode, known
}

// TLSOf returns the TLS settings that DestinationRules apply to a connection. Absent means that no
// rule sets a mode, so auto mTLS applies.
//
// Istio searches the client's namespace, then the Service's, then the root namespace
// (destinationRule in pilot/pkg/model). It stops at the first match, even if that rule selects
// other pods.
func TLSOf(ctx context.Context, state surroundings.Surroundings, o Outbound) (ClientTLS, surroundings.Knowledge) {
	config := state.Mesh(ctx)
	result, root := surroundings.Absent, config.RootNamespace
	private := slices.Contains(textsOf(config.Config.Get("defaultDestinationRuleExportTo")), ".")
	own := ruleScope{o.Namespace, ownRules, private}
	if o.Namespace == root {
		own.kind = privateRules // mesh-wide rules come last, as for any other pod
	}
	for _, from := range []ruleScope{own, {o.Service.Namespace, exportedRules, private}, {root, exportedRules, private}} {
		rules, complete := state.Objects(ctx, surroundings.DestinationRule, from.namespace)
		if groups := o.groups(rules, from); len(groups) > 0 {
			return o.choose(groups)
		}
		if !complete {
			result = surroundings.Unknown
		}
	}
	return ClientTLS{}, result
}

// choose returns the settings that apply to the client. Rules with a matching workloadSelector take
// precedence over rules without one.
func (o *Outbound) choose(groups []*group) (ClientTLS, surroundings.Knowledge) {
	var selecting, general []*group
	for _, each := range groups {
		switch {
		case each.selector == nil:
			general = append(general, each)
		case surroundings.HasLabels(o.Labels, each.selector.Get("matchLabels")):
			selecting = append(selecting, each)
		}
	}
	counting, chosen := selecting, 0
	if len(selecting) == 0 {
		counting, chosen = general, len(general)-1 // Istio uses the last one
	}
	if len(counting) == 0 {
		return ClientTLS{}, surroundings.Absent
	}
	var deciding []surroundings.Object
	for _, each := range counting {
		deciding = append(deciding, each.deciding()...)
	}
	if _, certain := oldest(deciding, func(rule surroundings.Object) string { return o.read(rule, false).Mode }); !certain {
		return ClientTLS{Rule: deciding[0]}, surroundings.Unknown
	}
	tls := o.read(counting[chosen].deciding()[0], counting[chosen].selector != nil)
	if tls.Mode == "" {
		return tls, surroundings.Absent
	}
	return tls, surroundings.Found
}

// read returns a rule's settings for the port. Port-level settings replace the top-level ones
// entirely.
func (o *Outbound) read(rule surroundings.Object, selecting bool) ClientTLS {
	policy := rule.Root.At("spec", "trafficPolicy")
	found := ClientTLS{Rule: rule, Policy: policy, Settings: policy}
	for _, settings := range policy.Get("portLevelSettings").Items() {
		if number, ok := settings.At("port", "number").Int(); ok && int(number) == o.Port {
			found.Settings = settings
			break
		}
	}
	found.Mode, found.Node = TLSIn(found.Settings)
	// Sidecars get no credentials for a rule without a workloadSelector, and fall back to
	// plaintext.
	if secret := found.Settings.At("tls", "credentialName"); !selecting && secret.Text() != "" && !strings.HasPrefix(secret.Text(), "configmap://") &&
		(found.Mode == "SIMPLE" || found.Mode == "MUTUAL") {
		found.Mode, found.Node = disable, secret
	}
	return found
}

const disable = "DISABLE"

// TLSIn returns the TLS mode in a DestinationRule's settings and the node that sets it. The mode is
// "" without a tls field, and DISABLE if that has no mode.
func TLSIn(settings *document.Node) (mode string, node *document.Node) {
	tls := settings.Get("tls")
	if !present(tls) {
		return "", nil
	}
	node = tls.Get("mode")
	if mode = node.Text(); mode == "" {
		return disable, tls
	}
	return mode, node
}

func present(node *document.Node) bool { return node != nil && node.Kind != document.Null }

// NamedBy reports whether a fully qualified or wildcard hostname matches the Service.
func (h Host) NamedBy(host string) bool { return h.matches(host, "") >= 0 }

// NamedIn is like NamedBy for a host in a rule of that namespace, which may be a short name.
func (h Host) NamedIn(namespace, host string) bool { return h.matches(host, namespace) >= 0 }

// matches returns how specifically a rule's host matches the Service, or -1 if it does not.
func (h Host) matches(host, namespace string) int {
	name := h.Name + "." + h.Namespace
	switch suffix, wildcard := strings.CutPrefix(host, "*"); {
	case host == "":
		return -1
	case !wildcard && !strings.Contains(host, "."):
		// A short name is relative to the rule's namespace.
		if host == h.Name && namespace == h.Namespace {
			return exactMatch
		}
	case !wildcard:
		if host, _, ok := strings.Cut(host, "."+serviceLabel+"."); ok && host == name {
			return exactMatch
		}
	default:
		// Accept any cluster domain after the name.
		before, _, inCluster := strings.Cut(suffix, "."+serviceLabel+".")
		switch {
		case inCluster && (before == "" || strings.HasPrefix(before, ".") && strings.HasSuffix(name, before)),
			!inCluster && strings.HasSuffix(defaultServiceSuffix, suffix):
			return len(suffix)
		}
	}
	return -1
}

// defaultServiceSuffix is the suffix of Service hostnames with the default cluster domain.
const defaultServiceSuffix = "." + serviceLabel + ".cluster.local"

// exactMatch outranks any wildcard match, since a hostname has at most 253 characters.
const exactMatch = 1 << 10
