package graph

import (
	"context"
	"maps"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/rules/reviewed"
	"github.com/sluice-dev/sluice/internal/system/memo"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/surroundings"
)

// localKinds only decide the connections from or to their own namespace, or none at all.
var localKinds = append([]surroundings.Kind{
	surroundings.AuthorizationPolicy, kafkaroles.RoleKind, kafkaroles.BindingKind, surroundings.PeerAuthentication, surroundings.NetworkPolicy, reviewed.Pod,
}, reviewed.Workloads...)

// WithPolicies returns a network that shares the members of n, or nil unless only AuthorizationPolicies and Roles
// have changed. The caller knows that no member was read from those.
func (n *Network) WithPolicies(ctx context.Context, p *pipeline.Pipeline, applied []pipeline.Request, changed []memo.Scope) *Network {
	if n.move != nil || slices.ContainsFunc(changed, func(scope memo.Scope) bool { return !slices.Contains(localKinds[:3], scope.Kind) }) {
		return nil
	}
	next := *n
	next.Members, next.Unlisted, next.reviewed = slices.Clone(n.Members), slices.Clone(n.Unlisted), maps.Clone(n.reviewed)
	for _, request := range applied {
		next.reviewed[nameIn(surroundings.Object{Root: request.Root}, request.Namespace)] = true
	}
	for i, member := range n.Members {
		if n.runsController(member) { // the policies decide which address it uses
			own := *member
			own.client = new(*member.client)
			own.client.Dials, next.Members[i] = slices.Clone(own.client.Dials), &own
		}
	}
	next.useState(ctx, p)
	return &next
}

// DerivesFrom lets the network reuse the outcomes of an earlier one that the changed objects cannot affect.
func (n *Network) DerivesFrom(ctx context.Context, before *Network, changed []memo.Scope) {
	t, local := n.tracing(), true
	if !slices.Equal(n.otherReads(), before.otherReads()) {
		return
	}
	for _, scope := range changed {
		if !slices.Contains(localKinds, scope.Kind) || scope.Namespace == "" {
			return
		}
		if scope.Kind.Group != kafkaroles.RoleKind.Group {
			t.changed, local = append(t.changed, scope.Namespace), local && scope.Namespace != n.state.Mesh(ctx).RootNamespace
		}
	}
	if t.accounts = n.relisted(ctx, before, changed); t.accounts == nil && !local {
		return
	}
	// Only the last step of a series of changes is kept.
	earlier := before.tracing()
	earlier.origin, earlier.inherited = nil, nil
	t.origin, t.inherited = before, make(map[*workloadPods]*Member, len(before.Members))
	for _, member := range before.Members {
		if before.isPlainClient(member) {
			t.inherited[member.read] = member
		}
	}
}

// otherReads returns the workloads that are more than clients. They can decide the connections of any namespace.
func (n *Network) otherReads() (all []*workloadPods) {
	for _, member := range n.Members {
		if member.read != nil && !n.isPlainClient(member) {
			all = append(all, member.read)
		}
	}
	return all
}

// isSpared reports whether a member is known to have the connections that it has in the origin.
func (n *Network) isSpared(member *Member) bool {
	t := n.traced
	return t.accounts != nil && t.inherited[member.read] != nil && member.Object.Namespace != "" && n.isPlainClient(member) &&
		(len(t.accounts) == 0 || !t.accounts[member.Account()])
}

// relisted returns the service accounts that AuthorizationPolicies start or cease to list. It returns nil if the
// policies differ in another way, or if other clients may connect through one of those accounts.
func (n *Network) relisted(ctx context.Context, before *Network, changed []memo.Scope) map[string]bool {
	sides := map[listing]int{}
	for _, scope := range changed {
		isRole := scope.Kind.Group == kafkaroles.RoleKind.Group
		if !isRole && (scope.Kind != surroundings.AuthorizationPolicy || !addListings(ctx, sides, scope.Namespace, before.state, n.state)) {
			return nil
		}
	}
	accounts := map[string]bool{}
	for one, in := range sides {
		if in != 1|2 {
			accounts[one.account] = true
		}
	}
	for account := range accounts {
		namespace := objectref.AccountOf(account).Namespace
		if gateways, _ := n.state.Objects(ctx, surroundings.KubernetesGateway, namespace); account == "" || len(gateways) > 0 {
			return nil
		}
	}
	if len(n.routes)+len(n.entries) > 0 && slices.ContainsFunc(n.Members, func(member *Member) bool {
		return accounts[member.Account()] && (member.client == nil || !slices.ContainsFunc(member.client.Dials, func(to links.Address) bool { return member.client.UsageOf(to).Protocol == links.Kafka }))
	}) {
		return nil
	}
	return accounts
}

// addListings sets bit 1 for the listings of a namespace's policies that only the first state has, and bit 2 for
// the second. It reports whether all policies could be read.
func addListings(ctx context.Context, sides map[listing]int, namespace string, states ...surroundings.Surroundings) bool {
	policies := map[*document.Node]int{}
	for side, state := range states {
		all, _ := state.Objects(ctx, surroundings.AuthorizationPolicy, namespace)
		for _, object := range all {
			policies[object.Root] |= 1 << side
		}
		if len(surroundings.Gaps(ctx, state, surroundings.AuthorizationPolicy, namespace)) > 0 {
			return false
		}
	}
	for root, in := range policies {
		if in != 1|2 {
			for _, one := range listingsOf(root, namespace) {
				sides[one] |= in
			}
		}
	}
	return true
}
