package audit

import (
	"context"
	"maps"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/workload"
)

// Running returns a request for the newest running pod of each workload.
func (c *Cluster) Running(ctx context.Context) ([]pipeline.Request, error) {
	return c.newestPods(ctx, c.names.Namespaces, func(*document.Node) string { return "" })
}

// newestPods returns the newest pod of each workload and variant, with all of them as its replicas.
func (c *Cluster) newestPods(ctx context.Context, namespaces []string, variant func(pod *document.Node) string) ([]pipeline.Request, error) {
	if variant == nil {
		if variant = system.MeshVariant; c.watched != nil {
			return c.watched.Pods(), nil
		}
	}
	groups := map[string]pipeline.Request{}
	err := c.eachPodIn(ctx, namespaces, func(raw []byte) error {
		root, err := document.ParseJSON(raw)
		if err != nil || system.IsTerminated(root) {
			return err
		}
		name := workload.OwnerOf(root).String() + " " + variant(root)
		group := groups[name]
		if group.Root == nil || group.Root.At("metadata", "creationTimestamp").Text() < root.At("metadata", "creationTimestamp").Text() {
			group.Root, group.SkipMutators = root, true
		}
		replica := workload.ReplicaOf(root)
		if replica.Labels != nil {
			replica.Labels = replica.Labels.Clone() // the rest of the pod need not stay in memory
		}
		group.Replicas = append(group.Replicas, replica)
		groups[name] = group
		return nil
	})
	all := make([]pipeline.Request, 0, len(groups))
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		all = append(all, groups[name])
	}
	return all, err
}
