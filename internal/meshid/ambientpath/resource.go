package ambientpath

import (
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
)

// OfResource returns the broker pods that an operator creates for a resource, with one entry for each
// kind of pod.
func OfResource(ctx context.Context, root *document.Node, namespace string, state surroundings.Surroundings) (all []Brokers) {
	var perPod []surroundings.Object
	if m := operator.Describe(ctx, surroundings.Object{Root: root}, namespace, state); m != nil {
		perPod = m.BrokerServices()
	}
	for _, made := range operators.BrokersIn(ctx, root, namespace, state) {
		all = append(all, Brokers{Pod: made.Pod.Root, Namespace: namespace, Shared: made.Services, PerPod: perPod})
	}
	return all
}
