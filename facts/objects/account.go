package objects

import (
	"cmp"
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/meshid/satoken"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// serviceAccount identifies a Kubernetes service account.
type serviceAccount struct{ namespace, name string }

func (s serviceAccount) String() string { return s.namespace + "/" + s.name }

// isGateway reports whether the account has a typical gateway name. The trust domain is irrelevant.
func (s serviceAccount) isGateway() bool {
	return mesh.IsGateway("User:spiffe://mesh/ns/" + s.namespace + "/sa/" + s.name)
}

// accountID matches the principal of a service account's SPIFFE ID.
var accountID = regexp.MustCompile(`^User:spiffe://[^/*]+/ns/([^/*]+)/sa/([^/*]+)$`)

// accountsOf returns the service accounts that an ACL's principal can refer to. A SPIFFE ID
// identifies exactly one. A NAMESPACE-ACCOUNT name yields one for each known namespace that it
// starts with. Strimzi users are never service accounts.
func accountsOf(ctx context.Context, a *acl, state surroundings.Surroundings) (all []serviceAccount) {
	name, isUser := strings.CutPrefix(a.principal, "User:")
	if !isUser || a.origin == "strimzi" || strings.ContainsAny(name, "$`") {
		return nil
	}
	if id := accountID.FindStringSubmatch(a.principal); id != nil {
		return []serviceAccount{{id[1], id[2]}}
	}
	if namespace, account, ok := satoken.Account(a.principal); ok {
		return []serviceAccount{{namespace, account}}
	}
	if name = strings.TrimPrefix(name, "CN="); strings.ContainsAny(name, "/,=") {
		return nil
	}
	for i := 1; i < len(name)-1; i++ {
		if name[i] != '-' {
			continue
		}
		if _, known := state.Namespace(ctx, name[:i]); known == surroundings.Found {
			all = append(all, serviceAccount{name[:i], name[i+1:]})
		}
	}
	// The account name is known here, so the rest must be the namespace.
	if namespace, ok := strings.CutSuffix(name, "-default"); ok && all == nil && a.origin == "supertubes" {
		all = append(all, serviceAccount{namespace, "default"})
	}
	return all
}

// ambiguousAccount only applies to NAMESPACE-ACCOUNT names, because a SPIFFE ID is unambiguous.
func (a *acl) ambiguousAccount() any {
	if len(a.accounts) < 2 {
		return ""
	}
	return a.accounts[0].String() + " and " + a.accounts[1].String()
}

// isAccount reports whether the principal is definitely a service account, and not a user with a
// similar name.
func (a *acl) isAccount() bool {
	_, _, byToken := satoken.Account(a.principal)
	return len(a.accounts) > 0 && (a.byMesh || byToken || strings.HasPrefix(a.principal, "User:spiffe://"))
}

// account ignores SPIFFE IDs that do not resemble Istio's format, because other systems issue them
// too.
func (a *acl) account() any {
	_, id, isID := strings.Cut(a.principal, "User:spiffe://")
	switch {
	case a.isAccount() && slices.ContainsFunc(a.accounts, func(s serviceAccount) bool { return s.name == "default" }):
		return "default"
	case a.isAccount():
		return "own"
	case isID && !strings.ContainsAny(id, "$`") && (strings.Contains(id, "/ns/") || strings.Contains(id, "/sa/") || strings.Contains(id, "*")):
		return "impossible"
	default:
		return ""
	}
}

// anyAccountExists reports whether any service account that the principal can refer to exists.
func (a *acl) anyAccountExists(ctx context.Context, state surroundings.Surroundings) mesh.Answer {
	if !a.isAccount() {
		return mesh.Unknown
	}
	answer := mesh.No
	for _, account := range a.accounts {
		exists := facts.AccountExists(ctx, account.namespace, account.name, state)
		if exists == mesh.Yes {
			return exists
		}
		if exists == mesh.Unknown {
			answer = exists
		}
	}
	return answer
}

func (a *acl) allowedWaypoint(ctx context.Context, state surroundings.Surroundings) (waypoint string) {
	if a.permission == "allow" && a.isAccount() {
		for _, account := range a.accounts {
			waypoint = cmp.Or(waypoint, mesh.WaypointOfAccount(ctx, state, account.namespace, account.name))
		}
	}
	return waypoint
}

// otherNamespace returns the client's namespace if it differs from the cluster's. It returns "" for
// an ambiguous principal.
func (a *acl) otherNamespace() any {
	client := a.clientNamespace
	if a.isAccount() {
		if client = a.accounts[0].namespace; len(a.accounts) > 1 {
			return ""
		}
	}
	if a.clusterNamespace == "" || client == a.clusterNamespace {
		return ""
	}
	return client
}

// labeledNamespace is a namespace, whose labels may be unknown.
type labeledNamespace struct {
	name   string
	labels map[string]string
	known  bool
}

func namespaceNamed(ctx context.Context, name string, state surroundings.Surroundings) labeledNamespace {
	found, known := state.Namespace(ctx, name)
	return labeledNamespace{name, found.Labels, known == surroundings.Found}
}

// labelsFact returns the labels as JSON, because a fact is a scalar.
func (n labeledNamespace) labelsFact() string {
	if !n.known {
		return string(mesh.Unknown)
	}
	if len(n.labels) == 0 {
		return "{}"
	}
	text, _ := json.Marshal(n.labels) // a map of strings cannot fail
	return string(text)
}

func (a *acl) namespaceOfAccount(ctx context.Context, state surroundings.Surroundings) labeledNamespace {
	switch {
	case a.isAccount() && len(a.accounts) == 1:
		return namespaceNamed(ctx, a.accounts[0].namespace, state)
	case a.isAccount(), a.byMesh && a.principalKind() == "named", a.principalKind() == string(mesh.Unknown):
		// A NAMESPACE-ACCOUNT name fits several visible namespaces or none, or the principal has variables.
		return labeledNamespace{name: string(mesh.Unknown)}
	default:
		return labeledNamespace{known: true}
	}
}
