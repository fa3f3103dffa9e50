package pods

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/running"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

const someWithoutSidecarMeaning = " has no sidecar, so that ISTIO_MUTUAL would cut it off; unknown at admission, and if a DestinationRule already sets that mode"

// someWithoutSidecar lists pods, so it only looks where a rule could advise ISTIO_MUTUAL.
func (s *service) someWithoutSidecar() any {
	switch {
	case s.membership.Answer == mesh.No:
		return string(mesh.Yes)
	case s.Creating || s.clientTLS() == "istio-mutual":
		return string(mesh.Unknown)
	default:
		return string(s.withoutSidecar(s.Object))
	}
}

// selectsPodWithoutSidecar checks the running pods, those that a context export records, and the StatefulSets that
// a Service selects.
func selectsPodWithoutSidecar(ctx context.Context, service surroundings.Object, namespace string, state surroundings.Surroundings) mesh.Answer {
	selector := service.Root.At("spec", "selector").Entries()
	if len(selector) == 0 {
		return mesh.No
	}
	lacks := func(pod *document.Node) bool {
		proxy := mesh.FindSidecar(pod)
		// The labels only decide for a pod that has yet to be created.
		exists := mesh.IsRunning(pod) || pod.At("metadata", "uid") != nil
		return surroundings.Serves(service, pod.At("metadata", "labels")) && proxy.Container == nil &&
			(exists || mesh.Of(ctx, proxy, namespace, state).Answer == mesh.No)
	}
	pods, complete := surroundings.PodsWith(ctx, state, namespace, []string{selector[0].Key})
	sets, _ := state.Objects(ctx, surroundings.StatefulSet, namespace)
	exported, recorded := running.Read(ctx, state)
	switch {
	case slices.ContainsFunc(exported, func(one running.Pods) bool {
		return one.Owner.Namespace == namespace && one.Mode == mesh.NoMesh && surroundings.Serves(service, one.Labels)
	}),
		slices.ContainsFunc(pods, func(pod surroundings.Object) bool { return lacks(pod.Root) }),
		slices.ContainsFunc(sets, func(set surroundings.Object) bool { return lacks(set.Root.At("spec", "template")) }):
		return mesh.Yes
	case complete || recorded:
		return mesh.No
	default:
		return mesh.Unknown
	}
}
