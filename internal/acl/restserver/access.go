package restserver

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
)

// Access holds all that decides the requests to one server.
type Access struct {
	// Server is nil if none is visible.
	Server *Server
	API    *restapi.API
	// Grants holds what the visible Roles allow, and may be nil if Hidden is set: then others may exist.
	Grants *restapi.Grants
	Hidden error
	// Unenforced explains why the server's sidecar does not enforce Roles.
	Unenforced error

	policy  *restapi.Policy
	running bool
	// refused holds what the Roles allow and the policy has no room for. closed is why it denies all.
	refused *restapi.Grants
	closed  error
}

// NewAccess returns an Access without Roles. trustDomain only counts if server is nil. running is true
// if the server is that of a live cluster.
func NewAccess(ctx context.Context, server *Server, resource access.Resource, trustDomain string, running bool) *Access {
	a := &Access{Server: server, API: &restapi.API{Resources: resource.Word() + "s", TrustDomain: trustDomain, Format: restapi.CurrentFormat}, running: running}
	if server == nil {
		return a
	}
	if a.policy, a.Unenforced = server.Enforced(ctx); a.policy != nil {
		a.API, a.closed = &a.policy.API, server.checkFilter(ctx, a.policy)
	} else {
		a.API, _ = server.API(ctx) // Unenforced has the obstacle that matters here
	}
	return a
}

// Resolve sets Grants.
func (a *Access) Resolve(objects *kafkaroles.Objects, target kafkaroles.Target) {
	result := objects.ResolveREST(target, a.API, kafkaroles.Stored{Policy: a.policy})
	a.Grants, a.refused = result.Grants, result.Refused
}

// NeedsRole reports whether a Role could allow an operation, and none does.
func (a *Access) NeedsRole(principal string, need access.Requirement) bool {
	return a.Grants != nil && a.API.Check(need) == nil && a.Grants.Allowing(principal, need) == nil && a.refused.Allowing(principal, need) == nil
}

// Decision is the answer for one operation.
type Decision struct {
	Answer mesh.Answer
	// By is the permission that allows it. Without one, Because gives the reason.
	By      *access.Binding
	Because string
	// Stale is set if the server's policy and the Roles disagree.
	Stale error
}

// Principals returns those that have any permission, sorted.
func (a *Access) Principals() []string {
	all := a.API.UnrestrictedPrincipals()
	if a.Grants != nil {
		all = append(all, a.Grants.Principals()...)
	}
	if a.policy != nil {
		all = append(all, a.policy.Principals()...)
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(principal string) bool { return principal == access.Everybody })
}

// Decide answers for a principal, or for access.Everybody. pods are those of the client, or nil if they are unknown.
func (a *Access) Decide(ctx context.Context, principal string, pods *links.End, need access.Requirement) Decision {
	if need.Resource == restapi.AdminPath && !need.Prefixed && need.Name != "/" { // as the policy does
		need.Name = strings.TrimSuffix(need.Name, "/")
	}
	declared := a.declared(principal, need)
	switch {
	case a.Server == nil, a.Unenforced != nil && declared.Answer == mesh.Yes:
		return declared
	case a.Unenforced != nil:
		return a.withoutRoles(ctx, pods)
	case pods != nil && pods.Proxy.Meshed() == mesh.No:
		return Decision{Answer: mesh.No, Because: "the client is not in the mesh, so it has no identity"}
	case a.closed != nil && !slices.Contains(a.API.UnrestrictedPrincipals(), principal):
		if a.running {
			return Decision{Answer: mesh.No, Because: a.closed.Error()}
		}
		declared.Stale = a.closed
		return declared
	}
	enforced := Decision{Answer: mesh.AnswerOf(a.policy.Allows(principal, need)), Because: "AuthorizationPolicy " + a.policy.Name}
	switch {
	case declared.Answer == mesh.Unknown:
		return enforced
	case declared.Answer == enforced.Answer:
		return declared
	case a.running:
		enforced.Stale = fmt.Errorf("the AuthorizationPolicy %s of %s is not in line with the Roles; list it in rbacSync.restPolicies, or print it again with sluice companions", a.policy.Name, a.Server.Object)
		return enforced
	default: // the controller changes the policy in the cluster, and not in the files
		declared.Stale = fmt.Errorf("the AuthorizationPolicy %s in the input disagrees with the Roles; unless it is in rbacSync.restPolicies, print it again with sluice companions", a.policy.Name)
		return declared
	}
}

func (a *Access) declared(principal string, need access.Requirement) Decision {
	if slices.Contains(a.API.UnrestrictedPrincipals(), principal) {
		return Decision{Answer: mesh.Yes, Because: "the service account of the server or its operator"}
	}
	if err := a.API.Check(need); err != nil {
		return Decision{Answer: mesh.No, Because: err.Error()}
	}
	if a.Grants != nil {
		if by := a.Grants.Allowing(principal, need); by != nil {
			return Decision{Answer: mesh.Yes, By: by}
		}
	}
	switch {
	case a.Hidden != nil:
		return Decision{Answer: mesh.Unknown, Because: a.Hidden.Error()}
	case a.refused != nil && a.refused.Allowing(principal, need) != nil:
		return Decision{Answer: mesh.No, Because: "a Role allows it, but " + kafkaroles.ErrPolicyFull.Error()}
	default:
		return Decision{Answer: mesh.No, Because: "no Role"}
	}
}

// Detour describes how a principal that is denied an operation on a resource type may get the same
// effect through other requests, or returns "".
func (a *Access) Detour(principal string, resource access.Resource) string {
	switch {
	case resource == restapi.AdminPath, a.Unenforced != nil, a.closed != nil:
		return ""
	case resource == restapi.Connector && a.RunsConnectors(principal):
		return "it can run a connector on this worker, and so read and change the config of every other one"
	case a.Grants != nil && slices.ContainsFunc(a.Grants.AdminPaths(principal), restapi.ReachesNames):
		return "its adminpaths include requests that reach " + a.API.Resources + " of any name"
	}
	return ""
}

// RunsConnectors reports whether a principal may write some connector, and so act as the worker.
func (a *Access) RunsConnectors(principal string) bool {
	return a.policy != nil && a.Unenforced == nil && a.policy.RunsConnectors(principal) ||
		!a.running && a.Grants != nil && a.Grants.AllowsAny(principal, access.Write)
}

// withoutRoles answers for a server that only other policies protect.
func (a *Access) withoutRoles(ctx context.Context, pods *links.End) Decision {
	from := pods
	if pods == nil {
		from = a.Server.Stranger(true)
	}
	switch answer, because := a.Server.Admits(ctx, from); {
	case answer == mesh.Yes:
		return Decision{Answer: answer, Because: "no Role is needed, because the API is open"}
	case answer == mesh.Unknown:
		return Decision{Answer: answer, Because: because}
	case pods == nil:
		return Decision{Answer: mesh.Unknown, Because: "a policy admits only some pods; ask can-i about a workload"}
	default:
		return Decision{Answer: answer, Because: "no Role, and a policy blocks the connection"}
	}
}

// Callers describes who can run a connector, and so act with the worker's Kafka permissions. It leaves
// out the worker itself. clients are the visible workloads.
func (a *Access) Callers(ctx context.Context, clients []*links.Client) (all []string) {
	if a.Unenforced == nil {
		for _, principal := range append(a.Principals(), access.Everybody) {
			if principal != PrincipalOf(a.API, a.Server.End) && a.RunsConnectors(principal) {
				all = append(all, principal)
			}
		}
		return all
	}
	switch answer, because := a.Server.Admits(ctx, a.Server.Stranger(true)); answer {
	case mesh.Yes:
		all = append(all, "any pod")
	case mesh.Unknown:
		all = append(all, "possibly any pod ("+because+")")
	case mesh.No:
	}
	for _, client := range clients {
		if client.Pod == nil || client.ServesKafka() || client.Object == a.Server.Object {
			continue
		}
		switch answer, _ := a.Server.Admits(ctx, client.End); answer {
		case mesh.Yes:
			all = append(all, client.Object.String())
		case mesh.Unknown:
			all = append(all, "possibly "+client.Object.String())
		case mesh.No:
		}
	}
	return all
}
