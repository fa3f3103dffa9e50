package pipeline

import (
	"context"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/acl/restserver"
	"github.com/sluice-dev/sluice/internal/rules/restfacts"
	"github.com/sluice-dev/sluice/workload"
)

// restAPI returns the REST API of an object that runs Connect or a registry, where policies are visible.
// w is nil for an object that runs no process.
func (p *Pipeline) restAPI(ctx context.Context, request *Request, w *workload.Workload) []facts.Instance {
	if request.SkipRules || !restserver.IsResource(request.Root) && !restserver.RunsIn(w) {
		return nil
	}
	state, running := p.surroundings, request.Policies != nil
	if running {
		state = request.Policies()
	} else if request.Endings == nil {
		return nil
	}
	client := p.Client(ctx, *request)
	if client != nil && running {
		client.AsItRuns()
	}
	return restfacts.Of(ctx, restserver.Of(ctx, client, state), request.Roles, running || request.Complete != nil)
}
