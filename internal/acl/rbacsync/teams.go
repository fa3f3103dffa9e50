package rbacsync

import (
	"context"
	"maps"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
	"github.com/sluice-dev/sluice/internal/strs"
)

// This file divides the result of a round among the namespaces.

// maxGrantees is the number of namespaces that get a status only because a team names them.
const maxGrantees = 100

// statusWriter is the part of teamstatus.Writer that a round uses.
type statusWriter interface {
	Expect(ctx context.Context, cluster string, bindings map[string][]string)
	Record(cluster string, byNamespace map[string]*teamstatus.Cluster)
	Namespaces() []string
}

// teams holds the status of each namespace.
type teams struct {
	entries map[string]*teamstatus.Cluster
	common  teamstatus.Cluster
}

func (t *teams) of(namespace string) *teamstatus.Cluster {
	if t.entries[namespace] == nil {
		t.entries[namespace] = new(t.common)
	}
	return t.entries[namespace]
}

// grantingBindings returns the names of the bindings that grant or delegate something, by namespace.
func (s *state) grantingBindings() map[string][]string {
	all := map[string][]string{}
	for _, outcome := range s.Outcomes {
		if outcome.Role != nil && len(outcome.ACLs)+len(outcome.REST)+len(outcome.Delegated) > 0 {
			all[outcome.Object.Namespace] = append(all[outcome.Object.Namespace], outcome.Object.Name)
		}
	}
	return all
}

// publishTeams records each namespace's status. It must follow report. e is nil after a failed round.
func (r *reconciler) publishTeams(s *state, e *effects) {
	t := &teams{map[string]*teamstatus.Cluster{}, teamstatus.Cluster{
		Name: r.cluster.Name, Namespace: r.cluster.Namespace, Checked: r.listed.UTC().Truncate(time.Second),
		Principal: s.principal, Addresses: r.bootstrap, MeshIdentity: s.meshIdentity && s.unnamed == nil,
		Identity: r.cluster.Identity, Tokens: s.tokens, Confirmed: new(e != nil),
	}}
	for _, namespace := range r.teams.Namespaces() {
		t.of(namespace)
	}
	t.addNamespaces(s.bindings, r.options.Clusters)
	for _, outcome := range s.Outcomes {
		if outcome.Role != nil {
			own, binding := t.of(outcome.Object.Namespace), bindingStatus(outcome, r.reported[outcome.Object.UID].effects)
			binding.AlsoFor = s.alsoFor[outcome.Object]
			own.Bindings = append(own.Bindings, binding)
		}
	}
	for _, one := range s.requests {
		if owner := t.of(one.owner); one.shown {
			owner.Requests = append(owner.Requests, one.Request)
		} else {
			owner.MoreRequests++
		}
	}
	for namespace, delegations := range s.Delegations {
		for _, one := range delegations {
			t.of(namespace).Delegated = append(t.of(namespace).Delegated, one.String())
		}
	}
	r.countRevoking(s, t)
	maps.DeleteFunc(t.entries, func(namespace string, _ *teamstatus.Cluster) bool {
		return len(validation.IsDNS1123Label(namespace)) > 0
	})
	if e != nil {
		t.addACLs(e.actual(), r.ledger.origins)
		t.addAccess(s, e.actual(), r.ledger.origins)
	}
	r.announce(s.requests)
	t.of(teamstatus.Others)
	r.teams.Record(r.cluster.Name, t.entries)
}

// countRevoking counts the permissions that are in force and no longer declared, for those who wait for their removal.
func (r *reconciler) countRevoking(s *state, t *teams) {
	unattributed := 0
	for b := range r.ledger.owned {
		if s.declares(b) {
			continue
		}
		namespaces := r.revokers(s, b)
		if len(namespaces) == 0 {
			unattributed++
		}
		for _, namespace := range namespaces {
			t.of(namespace).Revoking++
		}
	}
	for _, origins := range r.policies.revoking {
		for _, namespace := range namespacesOf(origins) {
			t.of(namespace).Revoking++
		}
	}
	t.common.Revoking = unattributed
	// A policy that was not read or written may still allow anything.
	failed := slices.ContainsFunc(r.policies, func(p *restPolicy) bool { return (p.err != nil || r.options.Shadow) && !apierrors.IsNotFound(p.err) })
	for namespace, entry := range t.entries {
		if entry.Revoking += unattributed; failed && (namespace == r.cluster.Namespace || slices.ContainsFunc(s.Delegations[namespace], isForREST)) {
			entry.Confirmed = new(false)
		}
	}
}

func isForREST(d kafkaroles.Delegation) bool { return slices.Contains(restapi.Resources, d.Resource) }

// addNamespaces adds those that have or get Kafka access on any cluster.
func (t *teams) addNamespaces(bindings []*kafkaroles.Binding, clusters []rolesconfig.Cluster) {
	named := map[string]int{}
	for _, binding := range bindings {
		t.of(binding.Namespace)
		trusted := slices.ContainsFunc(clusters, func(c rolesconfig.Cluster) bool { return c.Namespace == binding.Namespace })
		for _, subject := range binding.Subjects {
			if namespace, _, ok := subject.Account(); ok && t.entries[namespace] == nil && (trusted || named[binding.Namespace] < maxGrantees) {
				named[binding.Namespace]++
				t.of(namespace)
			}
		}
	}
}

// revokers returns the namespaces that may have revoked an ACL: by changing its binding, or the delegation
// for it. It returns none if any namespace may have, under a delegation that ended before this leader's time.
func (r *reconciler) revokers(s *state, b access.Binding) []string {
	all := namespacesOf(r.ledger.origins[b])
	isDelegated := func(namespace string) bool { return s.Delegations.Allowed(namespace, b.Pattern)&b.Operation != 0 }
	if len(all) == 0 {
		if all = slices.DeleteFunc(slices.Collect(maps.Keys(s.Delegations)), func(namespace string) bool { return !isDelegated(namespace) }); len(all) == 0 && !b.Deny && kafkaroles.Delegable(b.Resource) {
			return nil
		}
	} else if !slices.ContainsFunc(all, func(namespace string) bool { return !isDelegated(namespace) }) {
		return all
	}
	if slices.Contains(all, r.cluster.Namespace) {
		return all
	}
	return append(all, r.cluster.Namespace)
}

func namespacesOf(objects []*kafkaroles.Object) (all []string) {
	for _, object := range objects {
		if !slices.Contains(all, object.Namespace) {
			all = append(all, object.Namespace)
		}
	}
	return all
}

// bindingStatus combines the problems of a binding with what became of its ACLs.
func bindingStatus(outcome *kafkaroles.Outcome, effects []notice) teamstatus.Binding {
	b := teamstatus.Binding{Name: outcome.Object.Name, Version: outcome.Object.Version, Role: outcome.Role.Name, RoleVersion: outcome.Role.Version}
	var applied, pending, requested bool
	for _, problem := range outcome.Problems {
		requested, b.Failed = requested || problem.IsRequest(), b.Failed || !problem.IsRequest() && !problem.IsHarmless()
		b.Reasons = append(b.Reasons, teamstatus.Reason{Code: string(problem.Reason), Message: strs.Truncate(problem.Err.Error(), maxNote)})
	}
	for _, n := range effects {
		switch n.reason {
		case reasonApplied:
			if applied = true; condition(outcome.ACLs) == "" {
				continue
			}
		case reasonOtherACL: // the note quotes an ACL that is not the team's
			n.note = "another ACL allows this too, and stays when the binding is deleted"
		case reasonNotApplied: // and so may this one
			pending, n.note = true, "it is not in force yet, and the controller keeps trying; see the binding's Events"
		case reasonShadow:
			pending = true
		case reasonNotOwned:
		default:
			b.Failed = true
		}
		b.Reasons = append(b.Reasons, teamstatus.Reason{Code: n.reason, Message: strs.Truncate(n.note, maxNote)})
	}
	switch {
	case pending:
		b.State = teamstatus.Pending
	case applied && (b.Failed || requested):
		b.State = teamstatus.PartlyApplied
	case requested && !slices.ContainsFunc(outcome.Problems, func(p *kafkaroles.Problem) bool { return p.Reason == reasonDeclined }):
		b.State = teamstatus.Requested
	case !applied && len(b.Reasons) > 0:
		b.State, b.Failed = teamstatus.Refused, true
	default:
		b.State = teamstatus.Applied
	}
	return b
}

// addACLs sets the ACLs that each namespace may see.
func (t *teams) addACLs(actual []access.Binding, origins map[access.Binding][]*kafkaroles.Object) {
	byPrincipal, byGrantor := map[string][]access.Binding{}, map[string][]access.Binding{}
	var denies []access.Binding
	for _, b := range actual {
		switch {
		case b.Validate() != nil: // it applies to no client, and would make the status unreadable
		case b.Deny:
			denies = append(denies, b)
		default:
			byPrincipal[b.Principal] = append(byPrincipal[b.Principal], b)
			for _, namespace := range namespacesOf(origins[b]) {
				byGrantor[namespace] = append(byGrantor[namespace], b)
			}
		}
	}
	for namespace, entry := range t.entries {
		isOwn, visible := entry.AccountsOf(namespace), byGrantor[namespace]
		for principal, acls := range byPrincipal {
			if isOwn(principal) {
				visible = append(visible, acls...)
			}
		}
		if len(byPrincipal[access.Everybody]) <= maxPublic {
			entry.ACLs = withDenies(append(visible, byPrincipal[access.Everybody]...), denies, isOwn)
		}
	}
}

// maxPublic limits the ACLs for all principals, because every namespace gets a copy.
const maxPublic = 500

// withDenies returns sorted Allow ACLs, with the Deny ACLs that affect them or name a namespace's own accounts.
func withDenies(allows, denies []access.Binding, isOwn func(principal string) bool) []teamstatus.ACL {
	all := slices.Clone(allows)
	for _, deny := range denies {
		if isOwn(deny.Principal) || slices.ContainsFunc(allows, func(b access.Binding) bool {
			return (deny.Principal == access.Everybody || deny.Principal == b.Principal) && kafkaroles.Overlap(deny.Pattern, b.Pattern)
		}) {
			all = append(all, deny)
		}
	}
	slices.SortFunc(all, access.Binding.Compare)
	acls := make([]teamstatus.ACL, 0, len(all))
	for _, b := range slices.Compact(all) {
		acls = append(acls, teamstatus.ACL(b))
	}
	return acls
}
