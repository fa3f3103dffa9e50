package connections

import (
	"context"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/findings/unread"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// environment is the connection graph of the cluster, or of one environment of the manifests.
type environment struct {
	*graph.Network
	// name is empty if there is no other.
	name          string
	unread        []unread.Item
	rootNamespace string
}

// environments builds the connection graphs. It also returns the errors for inputs that could not be read.
func (q *options) environments(ctx context.Context) (all []*environment, problems []error, err error) {
	if len(q.files) == 0 {
		live, settings, err := q.connection.Look(ctx, q.App)
		if err != nil {
			return nil, nil, err
		}
		network, err := live.Network(ctx, settings)
		return []*environment{{Network: network}}, nil, err
	}
	found, err := q.Environments(ctx, q.Inputs(q.files))
	if err != nil {
		return nil, nil, err
	}
	deployed := app.Deployed(found)
	q.WarnOfUndeployed(found)
	q.Use(deployed...)
	for _, one := range deployed {
		inputs := one.Inputs()
		review, invalid, err := q.Prepare(ctx, inputs)
		if err != nil {
			return nil, nil, err
		}
		network, unreadable, err := review.Network(ctx, inputs, graph.Whole)
		if err != nil {
			return nil, nil, err
		}
		e := &environment{Network: network, unread: review.Unread(), rootNamespace: review.Settings.Mesh.RootNamespace}
		if len(deployed) > 1 {
			e.name = one.Name
		}
		all, problems = append(all, e), slices.Concat(problems, invalid, unreadable)
	}
	return all, problems, nil
}

// beyondPolicies are the failures that no added policy can repair.
var beyondPolicies = []verdict.Code{verdict.LinkNoPort, verdict.LinkNotListening, verdict.LinkReserved}

// settle records the environment of connections, and makes those unknown that unread input could change.
func (q *options) settle(e *environment, all ...*graph.Connection) {
	for _, c := range all {
		q.environmentOf[c] = e.name
		if c.Answer == mesh.Unknown {
			continue
		}
		namespaces, involved := []string{e.rootNamespace}, []surroundings.Object{c.From.In}
		if c.From.Pod != nil {
			namespaces = append(namespaces, c.From.Object.Namespace)
		}
		if c.Server != nil {
			namespaces, involved = append(namespaces, c.Server.Object.Namespace), append(involved, c.Server.In)
		}
		for _, step := range c.Hops {
			involved = append(involved, step.In)
		}
		failed := objects.Ending(c.Connection)
		item := unread.First(e.unread, func(scope *unread.Scope) bool {
			return scope.HasPoliciesFor(namespaces...) && (failed == nil || !slices.Contains(beyondPolicies, failed.Code)) ||
				slices.ContainsFunc(involved, func(one surroundings.Object) bool {
					return one.Document != nil && slices.Contains(scope.Files, one.Document.File.Name)
				})
		})
		if item != nil {
			c.Answer, c.Fix, c.Because = mesh.Unknown, "", item.String()
		}
	}
}

// doubtDefinitions makes the connections of a client unknown if it is defined twice, and only one definition fails.
func doubtDefinitions(ctx context.Context, network *graph.Network, all []*graph.Connection) {
	// KEDA's operator is a member once for each of its resources.
	type client struct{ object, definedAs verdict.Object }
	clientOf := func(end *links.End) client { return client{end.Object, workload.Identify(end.In.Root)} }
	definitions := map[client][]*graph.Member{}
	for _, member := range network.Members {
		if member.In.Document != nil {
			definitions[clientOf(member.End)] = append(definitions[clientOf(member.End)], member)
		}
	}
	doubts := map[client]string{}
	for key, members := range definitions {
		if len(members) == 1 {
			continue
		}
		fails := map[*document.Document]bool{} // an operator's resource has several members
		for _, member := range members {
			own, _ := network.Connections(ctx, member) // tracing them for the answer has reported it
			fails[member.In.Document] = fails[member.In.Document] || slices.ContainsFunc(own, func(c *graph.Connection) bool { return c.Answer == mesh.No && !isOther(c) })
		}
		places := map[bool]string{}
		for doc, failed := range fails {
			places[failed] = max(places[failed], doc.Position(doc.Root).String())
		}
		if len(places) > 1 {
			doubts[key] = fmt.Sprintf("%s is defined twice, and can connect as in %s but not as in %s; skip one with --exclude", key.definedAs, places[false], places[true])
		}
	}
	for _, c := range all {
		if doubt := doubts[clientOf(c.From)]; doubt != "" {
			c.Answer, c.Fix, c.Because = mesh.Unknown, "", doubt
		}
	}
}
