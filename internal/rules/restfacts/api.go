// Package restfacts computes the facts about a REST API in front of Kafka.
package restfacts

import (
	"context"
	"strings"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/acl/restserver"
	"github.com/sluice-dev/sluice/surroundings"
)

const subject facts.Subject = "rest-api"

// Class describes such an API.
var Class = facts.Class{
	Subjects: []facts.Subject{subject},
	Meaning:  "the REST API of Kafka Connect, a schema registry, a bridge, ksqlDB or Cruise Control; the pod webhook does not see policies, so it has no such subject",
	Table: []facts.Row{
		facts.Text("subject", []string{string(subject)},
			"the subject name",
			func(*api) any { return string(subject) }, (*api).place),
		facts.Text("rest_resource", []string{"connector", "subject", "topic", "cluster"},
			"the resource type that the API manages",
			func(a *api) any { return a.Exposes().Word() }, (*api).place),
		facts.Number("rest_port",
			"its first port",
			func(a *api) any { return a.Ports[0] }, (*api).place),
		facts.Text("rest_protection", []string{"roles", "partial", "other", "none", "unknown"},
			"what stops a pod of any other namespace: the policy compiled from Roles, such a policy of 0.3 without its EnvoyFilter, another policy or the server's own authentication, or nothing",
			func(a *api) any { return string(a.protection) }, (*api).place),
		facts.Boolean("rest_all_policies",
			"whether all policies are visible, as in an audit and with --complete",
			func(a *api) any { return a.complete }, (*api).place),
		facts.Text("rest_reason", nil,
			"why Roles do not protect it, and what to do; empty if they do",
			func(a *api) any { return a.reason }, (*api).place),
		facts.Number("rest_policy_fill",
			"the percentage of its capacity that the policy compiled from Roles uses, or will use with the Roles in the input; 0 without such a policy",
			func(a *api) any { return int(100 * a.review.Fill) }, (*api).place),
		facts.Number("rest_policy_refused",
			"the number of RoleBindings in the input for which that policy has no room",
			func(a *api) any { return a.review.Refused }, (*api).place),
		facts.Boolean("rest_policy_old",
			"whether that policy has the format of 0.3",
			func(a *api) any { return a.review.Old }, (*api).place),
		facts.Text("rest_policy_stale", nil,
			"why that policy no longer fits the server, and what to do; empty if it does",
			func(a *api) any { return textOf(a.review.Stale) }, (*api).place),
		facts.Text("rest_writer_namespaces", nil,
			"the namespaces whose accounts that policy lets write a connector, separated by commas; * for all",
			func(a *api) any { return strings.Join(a.review.Writers, ", ") }, (*api).place),
	},
}

type api struct {
	*restserver.Server
	protection restserver.Protection
	reason     string
	complete   bool
	review     restserver.Review
}

// Of returns the API of a server, and none for nil. roles may be nil, and complete is false if more policies may exist.
func Of(ctx context.Context, server *restserver.Server, roles restserver.Resolver, complete bool) []facts.Instance {
	if server == nil {
		return nil
	}
	protection, why := server.Protection(ctx)
	return []facts.Instance{&api{Server: server, protection: protection, reason: textOf(why), complete: complete, review: server.Review(ctx, roles)}}
}

func textOf(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

func (a *api) Named() facts.Subject { return subject }
func (a *api) Called() string       { return "the REST API of " + a.Object.String() }
func (a *api) place() facts.Place   { return facts.At(a.At) }

func (a *api) Within() facts.Home {
	return facts.Home{Object: surroundings.Object{Root: a.In.Root}, Name: a.Object}
}
