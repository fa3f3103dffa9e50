package kafkaroles

import (
	"errors"
	"slices"
	"sort"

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
	// Included has an entry for each binding that concerns the server. It is false if the policy has no
	// room for it.
	Included map[*Object]bool
	// Origins holds the included bindings that declare each permission.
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
var ErrPolicyFull = errors.New("the policy is too large to hold this binding; replace the namespace's single names with prefixes such as shop.*")

// ResolveREST returns what the objects allow on a server that belongs to the target Kafka cluster. If the
// policy would be too large, the namespaces that use most of it lose their newest bindings, so that no team
// can block the revocations of another.
func (o *Objects) ResolveREST(target Target, api *restapi.API) *RESTResult {
	target.Account, target.Also = api.Principal, nil
	type part struct {
		object      *Object
		permissions []access.Binding
		// used is the weight of this and the older parts of its namespace.
		used int
	}
	var parts []part
	used, most := map[string]int{}, 0
	for _, outcome := range o.Resolve(target).Outcomes {
		namespace := outcome.Object.Namespace
		permissions := slices.DeleteFunc(slices.Concat(outcome.REST, outcome.ACLs), func(b access.Binding) bool {
			_, _, isAccount := api.Account(b.Principal)
			return !restapi.Concerns(api.Resource(), b) || !isAccount && b.Principal != access.Everybody
		})
		if len(permissions) > 0 && (len(api.RoleNamespaces) == 0 || namespace == target.Namespace || slices.Contains(api.RoleNamespaces, namespace)) {
			if outcome.Role != nil { // Deny ACLs always count
				used[namespace] += weight(permissions)
			}
			parts, most = append(parts, part{outcome.Object, permissions, used[namespace]}), max(most, used[namespace])
		}
	}
	result := &RESTResult{Included: map[*Object]bool{}}
	fits := func(share int) (ok bool) {
		var all []access.Binding
		result.Origins = map[access.Binding][]*Object{}
		for _, one := range parts {
			if result.Included[one.object] = one.used <= share; one.used > share {
				continue
			}
			all = append(all, one.permissions...)
			for _, b := range one.permissions {
				result.Origins[b] = append(result.Origins[b], one.object)
			}
		}
		result.Grants = restapi.NewGrants(api.Resource(), all)
		result.Rules, ok = api.Compile(result.Grants)
		return ok
	}
	if !fits(most) {
		fits(sort.Search(most, func(share int) bool { return !fits(share) }) - 1)
	}
	return result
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
