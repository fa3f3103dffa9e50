package featurefacts

import (
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// RequestsIdentity reports whether a namespace, or a visible Kafka workload in it, requests mesh identity.
func RequestsIdentity(ctx context.Context, state surroundings.Surroundings, name string) mesh.Answer {
	namespace, known := state.Namespace(ctx, name)
	if broker.ReadIdentityRequest(nil, namespace, "").Enforced() {
		return mesh.Yes
	}
	setting := ""
	if c := checkerOf(state); c != nil {
		setting = string(c.Settings.Mutators["principal-builder"])
	}
	for _, kind := range brokerKinds {
		objects, _ := state.Objects(ctx, kind, name)
		for _, object := range objects {
			if requestsIdentity(ctx, state, object.Root, namespace, name, setting) {
				return mesh.Yes
			}
		}
	}
	if known != surroundings.Found {
		return mesh.Unknown
	}
	return mesh.No
}

func requestsIdentity(ctx context.Context, state surroundings.Surroundings, root *document.Node, namespace surroundings.Namespace, name, setting string) bool {
	if config := operator.Config(root); config != nil {
		return config.HasMeshIdentity()
	}
	outline := workload.Outline(root, name)
	return outline != nil && broker.ReadIdentityRequest(outline.Pod.At("metadata", "annotations"), namespace, setting).Enforced() &&
		topology.NodeOf(ctx, workload.Recognise(ctx, root, name, state), state) != nil
}
