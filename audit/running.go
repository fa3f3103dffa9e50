package audit

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/workload"
)

// Running returns a request for the newest running pod of each workload.
func (c *Cluster) Running(ctx context.Context) ([]pipeline.Request, error) {
	return c.newestPods(ctx, func(*document.Node) string { return "" })
}

// meshVariant distinguishes the pods of a Strimzi node pool that the mesh treats differently.
// Strimzi restarts them one at a time, and stops if the mesh cuts it off.
func meshVariant(pod *document.Node) string {
	if workload.OwnerOf(pod).Kind != "StrimziPodSet" {
		return ""
	}
	variant := []string{string(mesh.FindSidecar(pod).Kind)}
	for _, annotation := range pod.At("metadata", "annotations").Entries() {
		if strings.HasPrefix(annotation.Key, "traffic.sidecar.istio.io/") {
			variant = append(variant, annotation.Key+"="+annotation.Text())
		}
	}
	return strings.Join(variant, " ")
}

// newestPods returns the newest pod of each workload and variant.
func (c *Cluster) newestPods(ctx context.Context, variant func(pod *document.Node) string) ([]pipeline.Request, error) {
	newest := map[string]*document.Node{}
	err := c.eachPod(ctx, func(raw []byte) error {
		root, err := document.ParseJSON(raw)
		if err != nil || isTerminated(root) {
			return err
		}
		name := workload.OwnerOf(root).String() + " " + variant(root)
		if before := newest[name]; before == nil || before.At("metadata", "creationTimestamp").Text() < root.At("metadata", "creationTimestamp").Text() {
			newest[name] = root
		}
		return nil
	})
	all := make([]pipeline.Request, 0, len(newest))
	for _, name := range slices.Sorted(maps.Keys(newest)) {
		all = append(all, pipeline.Request{Root: newest[name], SkipMutators: true})
	}
	return all, err
}

// podGroups returns a request for each group of pods that the mesh treats alike.
func (c *Cluster) podGroups(ctx context.Context) ([]pipeline.Request, error) {
	return c.newestPods(ctx, meshVariant)
}
