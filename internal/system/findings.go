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
	"github.com/sluice-dev/sluice/workload"
)

// ForRules returns a request with what the rules need to know beyond its object: the blocked connections,
// and the Roles if a policy was compiled from some. It reads both now, because reviews patch the objects.
func (s *System) ForRules(ctx context.Context, request pipeline.Request) (pipeline.Request, error) {
	network, err := s.Network(ctx)
	if err != nil {
		return request, err
	}
	request.Endings, request.Roles = network.Endings(ctx), s.compiledRoles(ctx)
	return request, ctx.Err()
}

// compiledRoles returns nil unless a policy was compiled from Roles.
func (s *System) compiledRoles(ctx context.Context) restserver.Resolver {
	isCompiled := func(one pipeline.Request) bool {
		return one.Root.At("metadata", "annotations", restapi.Annotation) != nil
	}
	if !slices.ContainsFunc(s.Objects, isCompiled) && !slices.ContainsFunc(s.Context, isCompiled) {
		return nil
	}
	s.Inventory(ctx)
	return s.RESTRoles(ctx, "")
}

// Finding is a finding in a system.
type Finding struct {
	verdict.Finding
	// Home is the object whose review gave it, or the owner of that pod.
	Home verdict.Object
	// Blocked is set if it is about a connection.
	Blocked *graph.Blocked
}

// review holds findings, or why the rules could not be evaluated.
type review struct {
	findings []Finding
	err      error
}

func (r *review) add(other review) {
	r.findings, r.err = append(r.findings, other.findings...), errors.Join(r.err, other.err)
}

func reviewOf(request *pipeline.Request, blocked *graph.Blocked, findings []verdict.Finding, err error) review {
	home, found := nameOf(request), review{err: err}
	if home.Kind == podKind.Name && workload.ControllerOf(request.Root) != nil {
		home = workload.OwnerOf(request.Root)
	}
	for i := range findings {
		found.findings = append(found.findings, Finding{findings[i], home, blocked})
	}
	return found
}

// Findings evaluates the rules on the objects under review, as sluice check does.
func (s *System) Findings(ctx context.Context) ([]Finding, error) {
	network, err := s.Network(ctx)
	if err != nil {
		return nil, err
	}
	findings, err := s.objectFindings(ctx)
	all := review{slices.Clip(findings), err}
	for _, connections := range network.Endings(ctx) {
		for _, one := range connections {
			all.add(s.evaluate(ctx, &graph.Blocked{Connection: one}))
		}
	}
	return all.findings, all.err
}

// objectFindings returns the findings apart from those about connections.
func (s *System) objectFindings(ctx context.Context) ([]Finding, error) {
	if s.findings != nil {
		return s.findings.findings, s.findings.err
	}
	shared := pipeline.Request{Endings: pipeline.BlockedConnections{}}
	if roles := s.compiledRoles(ctx); roles != nil {
		shared.Roles = func(server *restserver.Server, api *restapi.API, stored *restapi.Policy) (*kafkaroles.RESTResult, error) {
			s.recorder.Note(memo.Everything)
			return roles(server, api, stored)
		}
	}
	if s.Extent == graph.Running {
		shared.Policies = s.tracked.State
	}
	s.findings = &review{}
	for i := range s.Objects {
		s.findings.add(s.reviews.Get(s.Objects[i].Root, func() review {
			request := s.Objects[i]
			if request.Endings, request.Roles, request.Policies = shared.Endings, shared.Roles, shared.Policies; !request.SkipMutators {
				request.Root = request.Root.Copy()
			}
			result, err := s.tracked.Review(ctx, request)
			return reviewOf(&request, nil, result.Verdict.Findings, err)
		}))
	}
	return s.findings.findings, s.findings.err
}

// evaluate runs the rules on a connection, with the waivers of the object that it is reported on.
func (s *System) evaluate(ctx context.Context, blocked *graph.Blocked) review {
	instance := *blocked.Connection
	request := pipeline.Request{Root: instance.Root, Namespace: instance.Name.Namespace}
	for i := 0; request.Root == nil && i < len(s.Objects); i++ {
		if object := &s.Objects[i]; nameOf(object) == instance.Name || workload.OwnerOf(object.Root) == instance.Name {
			request.Root = object.Root
		}
	}
	if instance.Root = request.Root; request.Root == nil {
		return review{}
	}
	findings, err := s.Pipeline.Evaluate(ctx, request, &instance)
	return reviewOf(&request, blocked, findings, err)
}
