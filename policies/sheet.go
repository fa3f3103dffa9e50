package policies

import (
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Facts returns what rules can know of a workload: of its processes, and of what
// belongs to them. missing are as for Judge.
func Facts(ctx context.Context, w *workload.Workload, around surroundings.Surroundings, missing ...facts.Companion) []facts.Sheet {
	return sheets(observe(ctx, w, around, missing))
}

// ObjectFacts returns what rules can know of an object that runs no process. namespace
// is where it will be when its metadata does not say. There is nothing for a kind that is
// not judged.
func ObjectFacts(ctx context.Context, root *document.Node, namespace string, around surroundings.Surroundings, missing ...facts.Companion) []facts.Sheet {
	all, _ := subjectsOf(ctx, root, namespace, around, missing)
	return sheets(all)
}

// FactsOf returns what rules can know of what somebody else has found.
func FactsOf(subjects []facts.Instance) []facts.Sheet { return sheets(subjects) }

func sheets(subjects []facts.Instance) []facts.Sheet {
	all := make([]facts.Sheet, len(subjects))
	for i, s := range subjects {
		all[i] = facts.SheetOf(classOf(s.Named()), s)
	}
	return all
}
