package system

import (
	"context"
	"errors"
	"slices"

	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/acl/restserver"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/memo"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/verdict"
)

// ForRules returns a request with what the rules need to know beyond its object: the blocked connections,
// and the Roles if a policy was compiled from some. It reads both now, because reviews patch the objects.
func (s *System) ForRules(ctx context.Context, request pipeline.Request) (pipeline.Request, error) {
	network, err := s.Network(ctx)
	if err != nil {
		return request, err
	}
	request.Endings = network.Endings(ctx)
	if slices.ContainsFunc(slices.Concat(s.Objects, s.Context), func(one pipeline.Request) bool {
		return one.Root.At("metadata", "annotations", restapi.Annotation) != nil
	}) {
		s.Inventory(ctx)
		request.Roles = s.RESTRoles(ctx, "")
	}
	return request, ctx.Err()
}

// review holds findings, or why the rules could not be evaluated.
type review struct {
	findings []verdict.Finding
	err      error
}

// Findings evaluates the rules on the objects under review, as sluice check does.
func (s *System) Findings(ctx context.Context) ([]verdict.Finding, error) {
	if s.findings != nil {
		return s.findings.findings, s.findings.err
	}
	shared, err := s.ForRules(ctx, pipeline.Request{})
	if err != nil {
		return nil, err
	}
	if roles := shared.Roles; roles != nil {
		shared.Roles = func(server *restserver.Server, api *restapi.API, stored *restapi.Policy) (*kafkaroles.RESTResult, error) {
			s.recorder.Note(memo.Everything)
			return roles(server, api, stored)
		}
	}
	if s.Extent == graph.Running {
		shared.Policies = s.tracked.State
	}
	s.findings = &review{}
	for _, request := range s.Objects {
		root := request.Root
		compute := func() review {
			if request.Endings, request.Roles, request.Policies = shared.Endings, shared.Roles, shared.Policies; !request.SkipMutators {
				request.Root = root.Copy()
			}
			result, err := s.tracked.Review(ctx, request)
			return review{result.Verdict.Findings, err}
		}
		table := s.reviews
		if shared.Endings[nameOf(&request)] != nil { // they depend on other objects than those that it looks up
			table = nil
		}
		one := table.Get(root, compute)
		s.findings.findings, s.findings.err = append(s.findings.findings, one.findings...), errors.Join(s.findings.err, one.err)
	}
	return s.findings.findings, s.findings.err
}
