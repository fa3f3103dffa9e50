package kafkaroles

import (
	"cmp"
	"errors"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
)

// expand is access.RoleRule.Bindings with subjects and connectors. The resource "*" does not include them,
// because a Role that reads all of Kafka must not come to read the passwords in connector configs.
func expand(rule access.RoleRule) (all []access.Binding, err error) {
	var kafka []string
	for _, word := range rule.Resources {
		resource, isREST := restapi.Named(word)
		if !isREST {
			kafka = append(kafka, word)
			continue
		}
		some, _ := access.RoleRule{Resources: []string{"groups"}, Names: rule.Names, Verbs: rule.Verbs}.Bindings("") // the call below has the same verbs
		for _, b := range some {
			b.Resource = resource
			all = append(all, b)
		}
	}
	rule.Resources = kafka
	acls, err := rule.Bindings("")
	return append(acls, all...), err
}

func hasImpossibleRESTName(b access.Binding) bool {
	return restapi.Is(b) && restapi.CheckName(b.Pattern) != nil
}

var errNoMeshIdentity = errors.New("a sidecar knows only service accounts, so a User gets no subjects or connectors; bind the client's ServiceAccount")

// RESTResult is what the Roles allow on one Connect cluster or registry.
type RESTResult struct {
	*restapi.Grants
	// Rules are those of its AuthorizationPolicy.
	Rules []restapi.Rule
	// Fill is the share of the policy's capacity that they take, and at least 1 if something is refused.
	Fill float64
	// Included has an entry for each binding that concerns the server. It is false if the policy has no
	// room for some of its permissions. Refused holds those.
	Included map[*Object]bool
	Refused  *restapi.Grants
	// Origins holds the bindings that declare each permission in the policy.
	Origins map[access.Binding][]*Object
}

// Names reports whether a Role names the resource, and does not only imply it through a topic.
func (r *RESTResult) Names(resource access.Resource) bool {
	for b := range r.Origins {
		if b.Resource == resource {
			return true
		}
	}
	return false
}

// ErrPolicyFull explains a false entry of RESTResult.Included.
var ErrPolicyFull = errors.New("the policy is full, so it keeps the access in force and adds none; delete unused bindings, or replace single names with prefixes such as shop.*")

// Stored is what a server enforces now.
type Stored struct {
	// Policy is nil if there is none. Its rules show which grants are in force, also after a restart.
	Policy *restapi.Policy
	// Held lists permissions that stay in the policy even if no Role declares them, so that replacing a
	// binding does not free its room for another.
	Held []access.Binding
}

// restPart is what one binding, or the annotation of a Role, means for a server.
type restPart struct {
	*Outcome
	permissions []access.Binding
	// inForce holds those that the server enforces now, and widened those of which it enforces a part.
	inForce, widened []access.Binding
	// used is the weight of inForce in this and the older parts of its namespace.
	used int
}

// restParts returns the parts, oldest first.
func (o *Objects) restParts(target Target, api *restapi.API) (parts []*restPart) {
	target.Account, target.Also = api.Principal, nil
	for _, outcome := range o.Resolve(target).Outcomes {
		namespace := outcome.Object.Namespace
		permissions := slices.DeleteFunc(slices.Concat(outcome.REST, outcome.ACLs), func(b access.Binding) bool { return !api.Takes(b) })
		if len(permissions) > 0 && (len(api.RoleNamespaces) == 0 || namespace == target.Namespace || slices.Contains(api.RoleNamespaces, namespace)) {
			parts = append(parts, &restPart{Outcome: outcome, permissions: permissions})
		}
	}
	slices.SortStableFunc(parts, func(a, b *restPart) int { return a.Object.Created.Compare(b.Object.Created) })
	return parts
}

// ResolveREST returns what the objects allow on a server that belongs to the target Kafka cluster. If the
// policy cannot hold everything, it keeps the grants in force, and adds the oldest of the others that fit.
func (o *Objects) ResolveREST(target Target, api *restapi.API, stored Stored) *RESTResult {
	parts, draft := o.restParts(target, api), api.NewDraft()
	all := slices.Clone(stored.Held)
	for _, part := range parts {
		all = append(all, part.permissions...)
	}
	if !draft.Add(all, api.Capacity()) {
		keepInForce(draft, parts, stored, api.Ceiling())
		addInOrder(draft, parts, func(part *restPart) []access.Binding { return part.permissions }, api.Capacity())
	}
	result := &RESTResult{Grants: draft.Grants(), Rules: draft.Rules(), Included: map[*Object]bool{}, Origins: map[access.Binding][]*Object{}}
	var refused []access.Binding
	for _, part := range parts {
		result.Included[part.Object] = true
		for _, b := range part.permissions {
			if draft.Has(b) {
				result.Origins[b] = append(result.Origins[b], part.Object)
			} else {
				result.Included[part.Object], refused = false, append(refused, b)
			}
		}
	}
	if result.Refused, result.Fill = restapi.NewGrants(api.Resource(), refused), api.Fill(result.Rules); refused != nil {
		result.Fill = max(result.Fill, 1)
	}
	return result
}

// keepInForce adds the Deny ACLs and the grants in force. Revocations must work even if those exceed the
// limit, so then those give way whose change has made the policy grow.
func keepInForce(draft *restapi.Draft, parts []*restPart, stored Stored, limit restapi.Limit) {
	var denies, kept []access.Binding
	used, enforces := map[string]int{}, stored.Policy != nil && !stored.Policy.IsOpen()
	for _, part := range parts {
		for _, b := range part.permissions {
			switch {
			case b.Deny:
				denies = append(denies, b)
			case !enforces:
			case stored.Policy.InForce(b):
				part.inForce = append(part.inForce, b)
			case stored.Policy.PartlyInForce(b):
				part.widened = append(part.widened, b)
			}
		}
		used[part.Object.Namespace] += weight(part.inForce)
		part.used, kept = used[part.Object.Namespace], append(kept, part.inForce...)
	}
	draft.Add(denies, limit) // without a grant they take no room
	if !draft.Add(kept, limit) {
		for _, tier := range byGrowth(parts, denies, stored.Policy) {
			if !draft.Add(inForceOf(tier), limit) {
				addInOrder(draft, tier, func(part *restPart) []access.Binding { return part.inForce }, limit)
			}
		}
	}
	// Refusing these would take away the narrower grants that they replace.
	addInOrder(draft, parts, func(part *restPart) []access.Binding { return part.widened }, limit)
	draft.Add(stored.Held, limit)
}

func inForceOf(parts []*restPart) (all []access.Binding) {
	for _, part := range parts {
		all = append(all, part.inForce...)
	}
	return all
}

// byGrowth orders the parts by their claim to the room that they had: first the namespaces that take no more
// than before, and within those the accounts whose rules are unchanged. Small namespaces go first in each tier.
func byGrowth(parts []*restPart, denies []access.Binding, stored *restapi.Policy) (tiers [4][]*restPart) {
	byNamespace := map[string][]access.Binding{}
	for _, part := range parts {
		byNamespace[part.Object.Namespace] = append(byNamespace[part.Object.Namespace], part.inForce...)
	}
	grew, changed := stored.Outgrown(byNamespace), stored.Changed(slices.Concat(denies, inForceOf(parts)))
	for _, part := range slices.SortedStableFunc(slices.Values(parts), func(a, b *restPart) int { return cmp.Compare(a.used, b.used) }) {
		tier := 0
		if grew[part.Object.Namespace] {
			tier += 2
		}
		if slices.ContainsFunc(part.inForce, func(b access.Binding) bool { return changed[b.Principal] }) {
			tier++
		}
		tiers[tier] = append(tiers[tier], part)
	}
	return tiers
}

// maxRefusals bounds the work for the bindings of one namespace that do not fit.
const maxRefusals = 20

// addInOrder adds some permissions of each part, if they fit together.
func addInOrder(draft *restapi.Draft, parts []*restPart, of func(*restPart) []access.Binding, limit restapi.Limit) {
	refusals := map[string]int{}
	for _, part := range parts {
		if namespace := part.Object.Namespace; refusals[namespace] < maxRefusals && !draft.Add(of(part), limit) {
			refusals[namespace]++
		}
	}
}

// weight estimates the space that permissions take in a policy. The rule of each principal repeats those
// for all principals.
func weight(permissions []access.Binding) (sum int) {
	const shortName, principals = 32, 100
	for _, b := range permissions {
		one := 1 + len(b.Name)/shortName
		if b.Principal == access.Everybody {
			one *= principals
		}
		sum += one
	}
	return sum
}
