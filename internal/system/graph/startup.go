package graph

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// checkStartup fails a connection to a Kafka node that cannot start, whatever the mesh does with it.
func (n *Network) checkStartup(ctx context.Context, c *links.Connection) {
	for _, one := range slices.Concat([]*links.Connection{c}, c.Brokers) {
		failure := n.startupFailure(ctx, one.Server)
		if failure == nil {
			continue
		}
		if failure.Uncertain {
			if assumption := "something sets " + failure.Property + " of " + one.Server.Object.Name + ", without which it cannot start"; c.Answer == mesh.Yes && !slices.Contains(c.Assumptions, assumption) {
				c.Assumptions = append(c.Assumptions, assumption)
			}
			continue
		}
		// An earlier hop that fails is a fault of its own, unless it follows from the broken listeners.
		if failed := objects.Ending(c); failed != nil && failed.Name != "listener" && failed.Name != "address" {
			return
		}
		c.Overrule(one.Server.Object.Name+" cannot start: "+failure.Message, failure.Fix, links.Hop{
			Answer:  mesh.No,
			Code:    verdict.LinkNotListening,
			Message: "Kafka rejects " + failure.Property,
			In:      one.Server.In,
			Node:    one.Server.Pod,
			At:      failure.at,
		})
		return
	}
}

type startupFailure struct {
	*broker.Problem
	at script.Place
}

// startupFailure returns why a server cannot start, or nil. A running pod has started, although its
// ConfigMap may have changed since.
func (n *Network) startupFailure(ctx context.Context, server *links.Server) *startupFailure {
	failure, checked := n.failedStartups[server]
	if checked || n.nodes[server] == nil || n.extent == Running && n.sources[server].SkipMutators {
		return failure
	}
	request, p := n.sources[server], n.pipeline
	recognize := func(root *document.Node) *workload.Workload {
		return p.Recognize(ctx, root, request.Namespace)
	}
	w := recognize(request.Root)
	for _, process := range w.Processes {
		config := broker.Of(process)
		if problem := broker.StartupProblem(w, config, recognize); problem != nil {
			failure = &startupFailure{Problem: problem, at: config.Value(problem.Property).Place}
			break
		}
	}
	n.failedStartups[server] = failure
	return failure
}
