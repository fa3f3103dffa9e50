package aclquery

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/acl/restserver"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/links"
)

// maxCallers is the number of callers that a warning names.
const maxCallers = 50

// eachWorker visits the Connect workers that may make a request on a topic, with a clause that says so.
// holders returns the principals that can make it themselves.
func (q *Question) eachWorker(ctx context.Context, all *inventory.Set, request access.Request, holders func() []Holder,
	visit func(worker *restserver.Access, allowed string, clients []*links.Client),
) {
	if !slices.ContainsFunc(request.Needs, func(need access.Requirement) bool { return need.Resource == access.Topic }) {
		return
	}
	if q.Workers != nil && all.Inventory.Workloads == nil {
		var err error
		if all, err = q.Workers(ctx); err != nil {
			q.Notify(fmt.Errorf("access through Kafka Connect is unknown: %w", err))
			return
		}
	}
	for _, worker := range all.Inventory.Servers(ctx, restapi.Connector) {
		allowed := q.workerMay(all.Inventory, worker, holders())
		if allowed == "" {
			continue
		}
		target, err := q.Access(ctx, all, restapi.Connector, worker)
		if err != nil {
			q.Notify(fmt.Errorf("access through %s is unknown: %w", worker.Object, err))
			continue
		}
		clients, _ := all.Inventory.Workloads()
		visit(target, allowed, clients)
	}
}

// warnOfConnect names the clients that can make a request on a topic through the REST API of a Connect
// worker. holders are those that can make it themselves.
func (q *Question) warnOfConnect(ctx context.Context, all *inventory.Set, request access.Request, holders []Holder) {
	q.eachWorker(ctx, all, request, func() []Holder { return holders }, func(worker *restserver.Access, allowed string, clients []*links.Client) {
		callers := worker.Callers(ctx, clients)
		if more := len(callers) - maxCallers; more > 0 {
			callers = append(callers[:maxCallers], fmt.Sprintf("and %d more", more))
		}
		if len(callers) > 0 {
			q.Notify(fmt.Errorf("Kafka Connect in %s %s, and these can run a connector there: %s", worker.Server.Object, allowed, strings.Join(callers, ", "))) //nolint:staticcheck // a name
		}
	})
}

// warnOfOwnConnectors qualifies a no for a client whose Role lets it run a connector.
func (q *Question) warnOfOwnConnectors(ctx context.Context, all *inventory.Set, principal string, request access.Request) {
	holders := sync.OnceValue(func() []Holder { return markHidden(all, request, holdersOfRequest(all, request)) })
	q.eachWorker(ctx, all, request, holders, func(worker *restserver.Access, allowed string, _ []*links.Client) {
		inMesh := principal
		if namespace, name, ok := q.account.Account(); ok {
			inMesh = worker.API.Principal(namespace, name)
		}
		if worker.RunsConnectors(inMesh) {
			q.Notify(fmt.Errorf("%s can run a connector on Kafka Connect in %s, which %s", principal, worker.Server.Object, allowed))
		}
	})
}

// workerMay returns a clause about the worker's own access, or "" if it has none.
func (q *Question) workerMay(inv *inventory.Inventory, worker *restserver.Server, holders []Holder) (clause string) {
	for _, to := range q.ChosenEndpoints(inv, worker.Client) {
		identity := graph.Arrive(worker.Client, to.Listener, inv.Users())
		at := slices.IndexFunc(holders, func(one Holder) bool { return one.Principal == identity.Principal })
		if at < 0 {
			at = slices.IndexFunc(holders, func(one Holder) bool { return one.Principal == access.Everybody })
		}
		switch {
		case identity.Refused:
		case identity.Principal == "":
			clause = "has an unknown principal"
		case at >= 0 && (holders[at].Allowed || holders[at].Partitions != nil):
			return "is allowed this as " + identity.Principal
		case at >= 0 && holders[at].Unknown:
			clause = "may be allowed this as " + identity.Principal
		}
	}
	return clause
}
