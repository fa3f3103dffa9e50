package policies

import (
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Facts returns the rule input for a workload's processes and related objects. See Engine.Judge for
// missing.
func Facts(ctx context.Context, w *workload.Workload, state surroundings.Surroundings, missing ...facts.Companion) []facts.Sheet {
	return sheets(observe(ctx, w, state, missing))
}

// ObjectFacts returns the rule input for an object that runs no recognized process. namespace is
// used if the object does not set one. The result is empty for unsupported kinds.
func ObjectFacts(ctx context.Context, root *document.Node, namespace string, state surroundings.Surroundings, missing ...facts.Companion) []facts.Sheet {
	return sheets(subjectsOf(ctx, root, namespace, state, missing))
}

// FactsOf returns the rule input for instances that the caller has collected.
func FactsOf(subjects []facts.Instance) []facts.Sheet { return sheets(subjects) }

func sheets(subjects []facts.Instance) []facts.Sheet {
	all := make([]facts.Sheet, len(subjects))
	for i, s := range subjects {
		all[i] = facts.SheetOf(classOf(s.Named()), s)
	}
	return all
}
