package companions

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

type budgetSpec struct {
	MaxUnavailable int           `yaml:"maxUnavailable"`
	Selector       labelSelector `yaml:"selector"`
}

// scaled lists the kinds for which a PodDisruptionBudget can determine the expected number of pods.
var scaled = []string{"Deployment", "ReplicaSet", "ReplicationController", "StatefulSet"}

// budget generates a PodDisruptionBudget unless one exists. A second budget for the same pod would
// block all evictions.
func (s *generator) budget(ctx context.Context) {
	root := s.workload.Root
	all, _ := s.inputs.Objects(ctx, surroundings.PodDisruptionBudget, s.namespace())
	for _, one := range all {
		if surroundings.Selects(one.Root.At("spec", "selector"), s.workload.Pod.At("metadata", "labels")) {
			s.omitFor(verdict.CompanionAlready, one, nil, "PodDisruptionBudget %s already selects these pods", one.Root.At("metadata", "name").Text())
			return
		}
	}
	replicas, known := root.At("spec", "replicas").Int()
	switch kind := s.workload.Object.Kind; {
	case !slices.Contains(scaled, kind):
		s.omit(verdict.CompanionNoBudget, root, "PodDisruptionBudget skipped: a %s has no replica count", kind)
	case !known && root.At("spec", "replicas") != nil:
		s.omit(verdict.CompanionNoBudget, root.At("spec", "replicas"), "PodDisruptionBudget skipped: replicas is not a number")
	case replicas < 2:
		s.omit(verdict.CompanionNoBudget, root, "PodDisruptionBudget skipped: it protects nothing with fewer than two replicas")
	default:
		s.write(surroundings.PodDisruptionBudget, verdict.CompanionBudget,
			s.newManifest("policy/v1", "PodDisruptionBudget", s.workload.Object.Name, budgetSpec{1, labelSelector{surroundings.Labels(s.labels)}}),
			"a node drain may evict only one of its %d pods at a time, never a majority", replicas)
	}
}
