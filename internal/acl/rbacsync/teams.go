package rbacsync

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
)

// This file divides the result of a round among the namespaces.

// Limits on what one team can make the controller write to other namespaces.
const (
	// maxGrantees is the number of namespaces that get a status only because a team names them.
	maxGrantees = 100
	// maxRequested is the number of ACLs that an owner is asked for. The rest follow on approval.
	maxRequested = 100
)

// statusWriter is the part of teamstatus.Writer that a round uses.
type statusWriter interface {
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

// publishTeams records each namespace's status. It must follow report. e is nil after a failed round.
func (r *reconciler) publishTeams(s *state, e *effects) {
	t := &teams{map[string]*teamstatus.Cluster{}, teamstatus.Cluster{
		Name: r.cluster.Name, Namespace: r.cluster.Namespace, Checked: r.listed.UTC().Truncate(time.Second),
		Principal: s.principal, Addresses: r.bootstrap, MeshIdentity: s.meshIdentity && s.unnamed == nil,
		Identity: r.cluster.Identity, Tokens: s.tokens,
	}}
	for _, namespace := range r.teams.Namespaces() {
		t.of(namespace)
	}
	t.addNamespaces(s.bindings, r.options.Clusters)
	requested := map[[2]string]int{}
	for _, outcome := range s.Outcomes {
		if outcome.Role != nil {
			own, binding := t.of(outcome.Object.Namespace), bindingStatus(outcome, r.reported[outcome.Object.UID].effects)
			binding.AlsoFor = s.alsoFor[outcome.Object]
			own.Bindings = append(own.Bindings, binding)
			t.addRequests(outcome, requested)
		}
	}
	for namespace, delegations := range s.Delegations {
		for _, one := range delegations {
			t.of(namespace).Delegated = append(t.of(namespace).Delegated, one.String())
		}
	}
	for b := range r.ledger.owned {
		if !s.declares(b) && !r.options.Shadow {
			for _, namespace := range r.grantors(s, b) {
				t.of(namespace).Revoking++
			}
		}
	}
	for _, origins := range r.policies.revoking {
		for _, namespace := range namespacesOf(origins) {
			t.of(namespace).Revoking++
		}
	}
	maps.DeleteFunc(t.entries, func(namespace string, _ *teamstatus.Cluster) bool {
		return len(validation.IsDNS1123Label(namespace)) > 0
	})
	if e != nil {
		t.addACLs(e.actual(), r.ledger.origins)
	}
	r.announce(t)
	r.teams.Record(r.cluster.Name, t.entries)
}

// addNamespaces adds those that have or get Kafka access on any cluster.
func (t *teams) addNamespaces(bindings []*kafkaroles.Binding, clusters []Cluster) {
	named := map[string]int{}
	for _, binding := range bindings {
		t.of(binding.Namespace)
		trusted := slices.ContainsFunc(clusters, func(c Cluster) bool { return c.Namespace == binding.Namespace })
		for _, subject := range binding.Subjects {
			if namespace, _, ok := subject.Account(); ok && t.entries[namespace] == nil && (trusted || named[binding.Namespace] < maxGrantees) {
				named[binding.Namespace]++
				t.of(namespace)
			}
		}
	}
}

// grantors returns the namespaces that granted an ACL, or that may have if it was before this leader's time.
func (r *reconciler) grantors(s *state, b access.Binding) []string {
	all := namespacesOf(r.ledger.origins[b])
	if len(all) > 0 {
		return all
	}
	for namespace := range s.Delegations {
		if s.Delegations.Allowed(namespace, b.Pattern) != 0 {
			all = append(all, namespace)
		}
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
		b.Reasons = append(b.Reasons, teamstatus.Reason{Code: string(problem.Reason), Message: shorten(problem.Err.Error())})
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
		b.Reasons = append(b.Reasons, teamstatus.Reason{Code: n.reason, Message: shorten(n.note)})
	}
	switch {
	case pending:
		b.State = teamstatus.Pending
	case applied && (b.Failed || requested):
		b.State = teamstatus.PartlyApplied
	case requested:
		b.State = teamstatus.Requested
	case !applied && len(b.Reasons) > 0:
		b.State, b.Failed = teamstatus.Refused, true
	default:
		b.State = teamstatus.Applied
	}
	return b
}

// addRequests shows a binding's open requests to their owners. count holds the ACLs by requester and owner.
func (t *teams) addRequests(outcome *kafkaroles.Outcome, count map[[2]string]int) {
	byOwner := map[string]map[string][]teamstatus.ACL{}
	for _, one := range outcome.Requests {
		pair := [2]string{outcome.Object.Namespace, one.Owner}
		if one.Approved || count[pair] == maxRequested {
			continue
		}
		if count[pair]++; byOwner[one.Owner] == nil {
			byOwner[one.Owner] = map[string][]teamstatus.ACL{}
		}
		byOwner[one.Owner][one.Account] = append(byOwner[one.Owner][one.Account], teamstatus.ACL(one.ACL))
	}
	for owner, accounts := range byOwner {
		t.of(owner).Requests = append(t.of(owner).Requests, teamstatus.Request{Namespace: outcome.Object.Namespace, Binding: outcome.Object.Name, Accounts: accounts})
	}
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

// announce records an Event in the owner's namespace for each open request, and repeats it before it expires.
func (r *reconciler) announce(t *teams) {
	next := map[string]time.Time{}
	for owner, entry := range t.entries {
		for _, request := range entry.Requests {
			id := request.ID(r.cluster.Name)
			if next[owner+id] = r.announced[owner+id]; time.Since(next[owner+id]) < repeatWarnings {
				continue
			}
			next[owner+id] = time.Now()
			from := request.Namespace + "/" + request.Binding
			// The note may be cut short, so it has no command that approves unseen.
			r.events.recordOn(corev1.ObjectReference{APIVersion: "v1", Kind: "ConfigMap", Namespace: owner, Name: teamstatus.ConfigMap, FieldPath: from}, r.cluster.Name,
				[]notice{{reasonRequested, fmt.Sprintf("run sluice acl status -n %s to review the request of RoleBinding %s: %s", owner, from, strings.Join(request.Describe(), "; "))}})
		}
	}
	r.announced = next
}
