package restserver

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
)

// Resolver returns what the Roles of a server's Kafka cluster allow on it. stored is its policy, or nil.
type Resolver func(server *Server, api *restapi.API, stored *restapi.Policy) (*kafkaroles.RESTResult, error)

// Review describes the policy that was compiled for a server. It is zero if there is none.
type Review struct {
	// Fill is the share of its capacity that it uses. Refused counts the bindings that it has no room for.
	Fill    float64
	Refused int
	// Old is true if it has the format of 0.3.
	Old bool
	// Writers lists the namespaces whose accounts may write a connector, sorted. It has * for all.
	Writers []string
	// Stale is why it no longer fits the server, which the controller cannot repair.
	Stale error
}

// Review describes the server's policy as it is, and as the Roles will make it. roles may be nil.
func (s *Server) Review(ctx context.Context, roles Resolver) (r Review) {
	policy, _ := s.Policy(ctx) // Protection reports the error
	if policy == nil {
		return r
	}
	r = Review{Fill: policy.Fill(policy.Rules), Old: !policy.IsCurrent(), Writers: writers(policy), Stale: s.checkFilter(ctx, policy)}
	if want := s.roleNamespaces(); r.Stale == nil && !slices.Equal(sortedSet(want), sortedSet(policy.RoleNamespaces)) {
		r.Stale = fmt.Errorf("the pods' annotation %s is %q, but the AuthorizationPolicy %s was printed for %q, and keeps to that; print it again with sluice companions",
			RoleNamespacesAnnotation, strings.Join(want, ","), policy.Name, strings.Join(policy.RoleNamespaces, ","))
	}
	if roles == nil {
		return r
	}
	result, err := roles(s, &policy.API, policy)
	if err != nil { // the input lacks Roles or their Kafka cluster, so only the policy counts
		return r
	}
	for _, included := range result.Included {
		if !included {
			r.Refused++
		}
	}
	r.Fill = max(r.Fill, result.Fill)
	r.Writers = sortedSet(append(r.Writers, writers(&restapi.Policy{API: policy.API, Rules: result.Rules})...))
	return r
}

func writers(policy *restapi.Policy) (namespaces []string) {
	if policy.IsOpen() {
		return nil // Protection reports it
	}
	if policy.RunsConnectors(access.Everybody) {
		return []string{access.Anything}
	}
	for _, principal := range policy.Principals() {
		if namespace, _, ok := policy.Account(principal); ok && !slices.Contains(policy.UnrestrictedPrincipals(), principal) && policy.RunsConnectors(principal) {
			namespaces = append(namespaces, namespace)
		}
	}
	return sortedSet(namespaces)
}

func sortedSet(texts []string) []string { return slices.Compact(slices.Sorted(slices.Values(texts))) }
