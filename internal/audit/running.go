package audit

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/workload"
)

// Running returns a request for the newest running pod of each workload.
func (c *Cluster) Running(ctx context.Context) ([]pipeline.Request, error) {
	return c.newestPods(ctx, c.names.Namespaces, func(*document.Node) string { return "" })
}

// ownLabels differ between the pods of one template.
var ownLabels = []string{workload.PodNameLabel, "apps.kubernetes.io/pod-index", "strimzi.io/pod-name", "batch.kubernetes.io/job-completion-index"}

// meshVariant is equal for the pods of a workload that policies and proxies cannot tell apart,
// except by their names. A workload has several variants during a rollout, and for good if the rollout
// is stuck or its pods predate sidecar injection.
func meshVariant(pod *document.Node) string {
	variant := []string{string(mesh.FindSidecar(pod).Kind)}
	for _, annotation := range pod.At("metadata", "annotations").Entries() {
		if strings.HasPrefix(annotation.Key, "traffic.sidecar.istio.io/") || annotation.Key == mesh.RedirectionAnnotation {
			variant = append(variant, annotation.Key+"="+annotation.Text())
		}
	}
	for _, label := range pod.At("metadata", "labels").Entries() {
		if !slices.Contains(ownLabels, label.Key) {
			variant = append(variant, label.Key+"="+label.Text())
		}
	}
	return strings.Join(variant, " ")
}

// newestPods returns the newest pod of each workload and variant, with all of them as its replicas.
func (c *Cluster) newestPods(ctx context.Context, namespaces []string, variant func(pod *document.Node) string) ([]pipeline.Request, error) {
	groups := map[string]pipeline.Request{}
	err := c.eachPodIn(ctx, namespaces, func(raw []byte) error {
		root, err := document.ParseJSON(raw)
		if err != nil || isTerminated(root) {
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
