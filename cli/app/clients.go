package app

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Clients finds the workloads that may dial others, in the inputs and in their context. What
// cannot be read is reported elsewhere.
func (r *Review) Clients(ctx context.Context, inputs []*Input) ([]*pipeline.Client, error) {
	var all []*pipeline.Client
	r.EachObject(ctx, inputs, func(object pipeline.Request, _ bool) {
		if client := r.Pipeline.Client(ctx, object); client != nil {
			all = append(all, client)
		}
	})
	return all, ctx.Err()
}

// Network reads who speaks to whom in the inputs and their context.
func (r *Review) Network(ctx context.Context, inputs []*Input, extent pipeline.Extent) (*pipeline.Network, []error, error) {
	var judged, others []pipeline.Request
	unread := r.EachObject(ctx, inputs, func(object pipeline.Request, own bool) {
		object.SkipMutators = extent == pipeline.Part // what ends there, admission does not mend
		if own {
			judged = append(judged, object)
		} else {
			others = append(others, object)
		}
	})
	if ctx.Err() != nil {
		return nil, nil, ctx.Err()
	}
	network, err := r.Pipeline.Network(ctx, judged, others, extent)
	return network, unread, err
}

// Has reports whether there are objects of one of these kinds in the inputs or their context.
func (r *Review) Has(kinds ...surroundings.Kind) bool {
	return slices.ContainsFunc(kinds, func(kind surroundings.Kind) bool { return len(r.around.NamespacesWith(kind, "")) > 0 })
}

// guesses reports whether proxies of clients may have to guess the protocol of servers that have none: a Service
// outside of the mesh does not say it, and somebody is in the mesh.
func (r *Review) guesses(ctx context.Context) bool {
	inMesh := func(answer mesh.Answer) func(string) bool {
		return func(namespace string) bool { return mesh.OfNamespace(ctx, namespace, r.around) == answer }
	}
	return slices.ContainsFunc(r.around.NamespacesWith(surroundings.NamespaceKind, ""), inMesh(mesh.Yes)) &&
		slices.ContainsFunc(r.around.NamespacesWith(surroundings.Service, ""), inMesh(mesh.No))
}

// hasEndings reports whether connections may end, or be guessed at: there are policies of the mesh, a
// Strimzi cluster, whose Services are not among the files, or addresses at which nobody answers.
func (r *Review) hasEndings(ctx context.Context, seen addresses) bool {
	return r.Has(surroundings.AuthorizationPolicy, surroundings.DestinationRule, surroundings.PeerAuthentication, surroundings.Sidecar, surroundings.VirtualService) ||
		r.Has(surroundings.StrimziKafka) || r.guesses(ctx) || seen.strays(r.around)
}

// endings finds the connections that certainly end.
func (r *Review) endings(ctx context.Context, inputs []*Input) (pipeline.BlockedConnections, error) {
	extent := pipeline.Part
	if r.app.complete {
		extent = pipeline.Whole
	}
	network, _, err := r.Network(ctx, inputs, extent)
	if err != nil {
		return nil, err
	}
	return network.Endings(ctx), nil
}

// EachObject hands over the objects of the context and those of the inputs, which it calls own, and
// returns what cannot be read of the inputs.
func (r *Review) EachObject(ctx context.Context, inputs []*Input, see func(object pipeline.Request, own bool)) (problems []error) {
	look := func(file *document.File, own bool) (failed []error) {
		for doc, err := range document.ReadObjects(file, nil) {
			switch {
			case ctx.Err() != nil:
				return failed
			case err != nil:
				failed = append(failed, err)
				continue
			}
			for root := range workload.Objects(doc.Root) {
				see(pipeline.Request{Root: root, Document: doc, Namespace: r.app.Namespace}, own)
			}
		}
		return failed
	}
	for _, name := range r.app.ContextFiles {
		if file, err := r.app.readContext(ctx, name); err == nil {
			look(file, false)
		}
	}
	for _, in := range inputs {
		kept := in.Kept
		file, err := r.app.Read(ctx, in)
		if err != nil {
			in.Failed = err
			problems = append(problems, err)
			continue
		}
		in.Kept = kept // for the review
		if failed := look(file, true); !in.IsForeign(file) && in.Chart() == "" {
			problems = append(problems, failed...)
		}
	}
	return problems
}
