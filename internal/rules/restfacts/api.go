// Package restfacts computes the facts about the REST API of Kafka Connect or a schema registry.
package restfacts

import (
	"context"
	"sync"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/acl/restserver"
	"github.com/sluice-dev/sluice/surroundings"
)

const subject facts.Subject = "rest-api"

// Class describes such an API.
var Class = facts.Class{
	Subjects: []facts.Subject{subject},
	Meaning:  "the REST API of Kafka Connect or a schema registry; the webhook does not see policies, so it has no such subject",
	Table: []facts.Row{
		facts.Text("subject", []string{string(subject)},
			"the subject name",
			func(*api) any { return string(subject) }, (*api).place),
		facts.Text("rest_resource", []string{"connector", "subject"},
			"the resource type that the API manages",
			func(a *api) any { return a.Resource.Word() }, (*api).place),
		facts.Number("rest_port",
			"its first port",
			func(a *api) any { return a.Ports[0] }, (*api).place),
		facts.Text("rest_protection", []string{"roles", "partial", "other", "none", "unknown"},
			"what stops a pod of any other namespace: the policy compiled from Roles, that policy without its EnvoyFilter, another policy or the server's own authentication, or nothing",
			func(a *api) any { return string(a.protection) }, (*api).place),
		facts.Boolean("rest_all_policies",
			"whether all policies are visible, as in an audit and with --complete",
			func(a *api) any { return a.complete }, (*api).place),
		facts.Text("rest_reason", nil,
			"why Roles do not protect it, and what to do; empty if they do",
			func(a *api) any { return a.reason }, (*api).place),
	},
}

type api struct {
	*restserver.Server
	protection restserver.Protection
	reason     string
	complete   bool
}

// Of returns the API of a server, and none for nil. complete is false if more policies may exist.
func Of(ctx context.Context, server *restserver.Server, complete bool) []facts.Instance {
	if server == nil {
		return nil
	}
	protection, why := server.Protection(ctx)
	one := &api{Server: server, protection: protection, complete: complete}
	if why != nil {
		one.reason = why.Error()
	}
	return []facts.Instance{one}
}

func (a *api) Named() facts.Subject { return subject }
func (a *api) Called() string       { return "the REST API of " + a.Object.String() }
func (a *api) place() facts.Place   { return facts.At(a.At) }

func (a *api) Within() facts.Home {
	return facts.Home{Object: surroundings.Object{Root: a.In.Root}, Name: a.Object}
}

type policiesKey struct{}

// WithPolicies provides the policies of a live cluster to the reviews of its pods. They are read on first use.
func WithPolicies(ctx context.Context, read func() surroundings.Surroundings) context.Context {
	return context.WithValue(ctx, policiesKey{}, sync.OnceValue(read))
}

// PoliciesIn returns the state of WithPolicies, or nil.
func PoliciesIn(ctx context.Context) surroundings.Surroundings {
	if read, ok := ctx.Value(policiesKey{}).(func() surroundings.Surroundings); ok {
		return read()
	}
	return nil
}
