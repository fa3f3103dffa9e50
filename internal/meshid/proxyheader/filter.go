package proxyheader

import (
	"cmp"
	"context"
	"fmt"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// filter returns nil if an EnvoyFilter of that name patches the pod's sidecar.
func (r *Receiver) filter(ctx context.Context, name string, port int) *Obstacle {
	copies, absent := r.copiesOf(ctx, name, port)
	var ignored *Obstacle
	for _, filter := range copies {
		read := r.istiodReads(ctx, filter)
		if read == mesh.Yes {
			return nil
		}
		if ignored == nil || read == mesh.Unknown {
			ignored = r.ignoredFilter(ctx, filter, read)
		}
	}
	unread := r.unread(ctx, surroundings.EnvoyFilter, verdict.PrincipalNoFilter, func(version surroundings.Object) bool {
		return version.Root.At("metadata", "name").Text() == name
	})
	found := cmp.Or(unread, ignored)
	if found == nil {
		found = r.missingFilter(ctx, name, port, absent || r.AllFilters)
	}
	found.Filter = name
	return found
}

// copiesOf returns the EnvoyFilters of that name that select the port's label, in the root namespace
// and the pod's. complete is true if there is no other.
func (r *Receiver) copiesOf(ctx context.Context, name string, port int) (copies []surroundings.Object, complete bool) {
	complete = true
	for _, namespace := range r.scopes(ctx) {
		filter, known := r.State.Object(ctx, surroundings.EnvoyFilter, namespace, name)
		complete = complete && known != surroundings.Unknown
		if filter.Root.At("spec", "workloadSelector", "labels", identity.Label(port)).Text() != identity.LabelValue {
			continue
		}
		if copies = append(copies, filter); revisionLabel(filter) == nil {
			break // every revision reads this one, and a cache miss in the next namespace costs a request
		}
	}
	return copies, complete
}

func (r *Receiver) ignoredFilter(ctx context.Context, filter surroundings.Object, read mesh.Answer) *Obstacle {
	label := revisionLabel(filter)
	found := &Obstacle{
		Certainty: Certain, Code: FilterIgnored, In: filter, At: label,
		Because: fmt.Sprintf("EnvoyFilter %s has the label %s: %s, and %s", nameOf(filter), mesh.RevisionLabel, label.Text(), r.revisionOfPod(ctx)),
		Fix:     "remove that label, so that every revision reads the filter",
	}
	if read == mesh.Unknown {
		found.Certainty, found.Fix = Suspected, found.Fix+", or "+revisionHint
	}
	return found
}

func (r *Receiver) missingFilter(ctx context.Context, name string, port int, absent bool) *Obstacle {
	root := r.State.Mesh(ctx).RootNamespace
	found := &Obstacle{
		Code:    verdict.PrincipalNoFilter,
		Because: fmt.Sprintf("the mesh has no EnvoyFilter %s in %s that selects %s: %s", name, root, identity.Label(port), identity.LabelValue),
	}
	if r.Istiod != "" && r.Istiod != root && r.Istiod != r.Namespace {
		if misplaced, known := r.State.Object(ctx, surroundings.EnvoyFilter, r.Istiod, name); known == surroundings.Found {
			absent, found.In = true, misplaced
			found.Because, found.Fix = fmt.Sprintf("EnvoyFilter %s in %s applies only to that namespace", name, r.Istiod), "move it to the mesh's root namespace, "+root
		}
	}
	if absent {
		found.Certainty = Certain
	}
	return found
}
