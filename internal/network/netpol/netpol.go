// Package netpol evaluates Kubernetes NetworkPolicies for one connection, and finds the policies of
// other APIs that may apply to a pod.
package netpol

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Direction is the direction of traffic as seen from the pod that a policy selects.
type Direction struct {
	// Type is its name in policyTypes. Rules and peers are the fields that hold its rules and their peers.
	Type, Rules, peers string
}

// The two directions.
var (
	Ingress = Direction{"Ingress", "ingress", "from"}
	Egress  = Direction{"Egress", "egress", "to"}
)

// Peer is the other end of a connection.
type Peer struct {
	Namespace string
	// NamespaceLabels and Labels describe a pod and its namespace.
	NamespaceLabels, Labels Labels
	// IP is invalid if it is unknown.
	IP netip.Addr
	// External is true for a host outside the cluster, and HostNetwork for a pod with its node's address.
	External, HostNetwork bool
}

// Port is the destination of a connection.
type Port struct {
	Number int
	// Protocol is TCP or UDP.
	Protocol string
	// Pod declares the named ports. It is nil if they are unknown.
	Pod *document.Node
}

// Result is the decision of the policies in one direction.
type Result struct {
	Answer mesh.Answer
	// Node is the deciding field in Policy. For no, that is the first isolating policy.
	Policy surroundings.Object
	Node   *document.Node
	// Because explains an unknown answer, and Assumes is what a yes depends on.
	Because, Assumes string
}

// Rules are the rules of the policies that isolate a pod in one direction.
type Rules struct {
	// Policies is empty if the pod is not isolated.
	Policies  []surroundings.Object
	direction Direction
	namespace string
	all       []grant
	// byLabel holds the grants that require a label of the peer or its namespace, and others the
	// rest. A policy per client then does not make each connection cost more.
	byLabel map[label][]grant
	others  []grant
}

// grant is one peer of one rule. peer is nil for a rule that admits all peers.
type grant struct {
	policy     surroundings.Object
	rule, peer *document.Node
}

type label struct {
	ofNamespace bool
	key, value  string
}

// Prepare returns the rules in one direction of policies that select a pod in namespace.
func Prepare(selecting []surroundings.Object, namespace string, direction Direction) *Rules {
	r := &Rules{direction: direction, namespace: namespace, byLabel: map[label][]grant{}}
	for _, policy := range selecting {
		spec := policy.Root.Get("spec")
		if !isolates(spec, direction) {
			continue
		}
		r.Policies = append(r.Policies, policy)
		for _, rule := range spec.Get(direction.Rules).Items() {
			peers := rule.Get(direction.peers).Items()
			if len(peers) == 0 {
				peers = []*document.Node{nil}
			}
			for _, peer := range peers {
				r.add(grant{policy, rule, peer})
			}
		}
	}
	return r
}

// isolates applies the API server's default for policyTypes.
func isolates(spec *document.Node, direction Direction) bool {
	if types := spec.Get("policyTypes").Items(); len(types) > 0 {
		return slices.ContainsFunc(types, func(one *document.Node) bool { return one.Text() == direction.Type })
	}
	return direction == Ingress || len(spec.Get(direction.Rules).Items()) > 0
}

func (r *Rules) add(g grant) {
	r.all = append(r.all, g)
	for _, selector := range []string{"podSelector", "namespaceSelector"} {
		if required := g.peer.At(selector, "matchLabels").Entries(); len(required) > 0 {
			key := label{selector != "podSelector", required[0].Key, required[0].Value}
			r.byLabel[key] = append(r.byLabel[key], g)
			return
		}
	}
	r.others = append(r.others, g)
}

// candidates returns the grants that can match a peer.
func (r *Rules) candidates(peer *Peer) []grant {
	if !peer.Labels.Complete || !peer.NamespaceLabels.Complete || peer.HostNetwork || len(r.all) < indexFrom {
		return r.all
	}
	found := slices.Clone(r.others)
	for _, key := range peer.Labels.keys() {
		found = append(found, r.byLabel[label{false, key, peer.Labels.Known[key]}]...)
	}
	for _, key := range peer.NamespaceLabels.keys() {
		found = append(found, r.byLabel[label{true, key, peer.NamespaceLabels.Known[key]}]...)
	}
	return found
}

// indexFrom is the number of grants from which the index is faster than a scan.
const indexFrom = 16

// Allow reports whether the rules admit a connection with a peer.
func (r *Rules) Allow(peer *Peer, port Port) Result {
	if len(r.Policies) == 0 {
		return Result{Answer: mesh.Yes}
	}
	best := Result{Answer: mesh.No, Policy: r.Policies[0], Node: r.Policies[0].Root.Get("spec")}
	if rules := best.Node.Get(r.direction.Rules); rules != nil {
		best.Node = rules
	}
	for _, g := range r.candidates(peer) {
		ports := matchPorts(g.rule.Get("ports").Items(), port)
		if ports == mesh.No {
			continue
		}
		found := r.matchPeer(g.peer, peer)
		found.Policy, found.Node = g.policy, g.rule
		if found.Answer == mesh.Yes && ports == mesh.Unknown {
			found.Answer, found.Because = mesh.Unknown, "it names a port of pods that are not visible; add their manifests"
		}
		switch {
		case found.Answer == mesh.Yes && found.Assumes == "":
			return found
		case found.Answer == mesh.Yes, found.Answer == mesh.Unknown && best.Answer == mesh.No:
			best = found
		}
	}
	return best
}

// Uncovered is a rule that admits pods on one port, but not on another through which they connect.
type Uncovered struct {
	// Node is the rule in Policy, and Port is the port that it admits.
	Policy surroundings.Object
	Node   *document.Node
	Port   int
	// Closed is true if no rule admits any peer on the other port.
	Closed bool
}

// Uncovered returns the first rule that admits pods on one of ports while no rule is known to admit
// the same pods on via, or nil. If among is not nil, the rule has to admit one of those peers.
func (r *Rules) Uncovered(ports []Port, via Port, among []*Peer) *Uncovered {
	admits := func(g grant, port Port) bool { return matchPorts(g.rule.Get("ports").Items(), port) != mesh.No }
	covering := slices.DeleteFunc(slices.Clone(r.all), func(g grant) bool { return !admits(g, via) })
	for _, g := range r.all {
		at := slices.IndexFunc(ports, func(port Port) bool { return admits(g, port) })
		switch {
		case at < 0, admits(g, via), present(g.peer.Get("ipBlock")):
		case slices.ContainsFunc(covering, func(other grant) bool { return covers(other.peer, g.peer) }):
		case among != nil && !slices.ContainsFunc(among, func(peer *Peer) bool {
			return r.matchPeer(g.peer, peer).Answer != mesh.No && r.Allow(peer, via).Answer != mesh.Yes
		}):
		default:
			return &Uncovered{g.policy, g.rule, ports[at].Number, len(covering) == 0}
		}
	}
	return nil
}

// covers reports whether a rule's peer is sure to match all pods that another one matches.
func covers(peer, other *document.Node) bool {
	namespaces, pods := peer.Get("namespaceSelector"), peer.Get("podSelector")
	switch {
	case peer == nil:
		return true
	case present(peer.Get("ipBlock")):
		return false
	case len(pods.Entries()) > 0 && !document.Equal(pods, other.Get("podSelector")):
		return false
	case !present(namespaces):
		return other != nil && !present(other.Get("namespaceSelector"))
	default:
		return len(namespaces.Entries()) == 0 || document.Equal(namespaces, other.Get("namespaceSelector"))
	}
}

func matchPorts(ports []*document.Node, to Port) mesh.Answer {
	if len(ports) == 0 {
		return mesh.Yes
	}
	answer := mesh.No
	for _, entry := range ports {
		if protocolOf(entry) != to.Protocol {
			continue
		}
		port := entry.Get("port")
		first, numeric := port.Int()
		last, _ := entry.Get("endPort").Int()
		switch {
		case !present(port), numeric && first <= int64(to.Number) && int64(to.Number) <= max(first, last):
			return mesh.Yes
		case numeric:
		case to.Pod == nil:
			answer = mesh.Unknown
		case workload.NamedPort(to.Pod, port.Text(), to.Protocol) == to.Number:
			return mesh.Yes
		}
	}
	return answer
}

func protocolOf(port *document.Node) string {
	if protocol := port.Get("protocol").Text(); protocol != "" {
		return protocol
	}
	return "TCP"
}

func present(node *document.Node) bool { return node != nil && node.Kind != document.Null }

func (r *Rules) matchPeer(written *document.Node, peer *Peer) Result {
	switch {
	case written == nil:
		return Result{Answer: mesh.Yes}
	case present(written.Get("ipBlock")):
		return matchBlock(written.Get("ipBlock"), peer)
	case peer.External:
		return Result{Answer: mesh.No}
	case peer.HostNetwork:
		return Result{Answer: mesh.Unknown, Because: "network plugins differ in how selectors apply to pods with hostNetwork; use --probe"}
	}
	namespace, pod := mesh.Yes, peer.Labels.Match(written.Get("podSelector"))
	switch selector := written.Get("namespaceSelector"); {
	case present(selector):
		namespace = peer.NamespaceLabels.Match(selector)
	case peer.Namespace == r.namespace:
	case peer.Namespace == "" || r.namespace == "":
		namespace = mesh.Unknown
	default:
		namespace = mesh.No
	}
	switch {
	case namespace == mesh.No || pod == mesh.No:
		return Result{Answer: mesh.No}
	case namespace == mesh.Unknown && (peer.Namespace == "" || r.namespace == ""):
		return Result{Answer: mesh.Unknown, Because: "it selects by namespace, and a manifest names none; set --namespace"}
	case namespace == mesh.Unknown:
		return Result{Answer: mesh.Unknown, Because: fmt.Sprintf("it selects by the labels of namespace %s, which are unknown; add that Namespace with --context-file", peer.Namespace)}
	case pod == mesh.Unknown:
		return Result{Answer: mesh.Unknown, Because: "it selects by the labels of pods that are not visible; add their manifests"}
	default:
		return Result{Answer: mesh.Yes}
	}
}

func matchBlock(block *document.Node, peer *Peer) Result {
	var ranges mesh.Ranges
	ranges.Add(block.Get("cidr").Text())
	for _, except := range block.Get("except").Items() {
		ranges.Remove(except.Text())
	}
	result := Result{Answer: ranges.Holds(peer.IP, peer.External)}
	switch {
	case result.Answer == mesh.Unknown:
		result.Because = fmt.Sprintf("it admits the range %s, and the address is unknown; use --probe", block.Get("cidr").Text())
	case result.Answer == mesh.Yes && !peer.External && !peer.HostNetwork:
		result.Assumes = "the network plugin applies ipBlock rules to pod addresses, which Cilium does not"
	}
	return result
}

// NamesPort reports whether a rule lists a port, or the one to which OpenShift maps DNS, for peers
// that this package cannot tell from the component that usually listens there: an address range, or
// a namespace of the platform.
func (r *Rules) NamesPort(port Port) bool {
	return slices.ContainsFunc(r.all, func(g grant) bool {
		ports := g.rule.Get("ports").Items()
		namespace := g.peer.At("namespaceSelector", "matchLabels", NameLabel).Text()
		platform := namespace == "kube-system" || strings.HasPrefix(namespace, "openshift-") || strings.Contains(namespace, "istio")
		listed := matchPorts(ports, port) == mesh.Yes || port.Protocol == "UDP" && matchPorts(ports, Port{Number: openShiftDNSPort, Protocol: "UDP"}) == mesh.Yes
		return len(ports) > 0 && listed && (platform || present(g.peer.Get("ipBlock")))
	})
}

const openShiftDNSPort = 5353
