package objects

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// podCommands are the subjects in the pod of an object that runs no process.
func podCommands(ctx context.Context, in facts.Home, around surroundings.Surroundings) []facts.Instance {
	w := workload.Outline(in.Root, in.Name.Namespace)
	if w == nil {
		return nil // a template that is none
	}
	return CommandsOf(ctx, w, around)
}

// CommandsOf are what the containers of a pod do beside running processes.
func CommandsOf(ctx context.Context, w *workload.Workload, around surroundings.Surroundings) []facts.Instance {
	in := facts.HomeOf(surroundings.Object{Root: w.Root}, w.Object.Namespace)
	return slices.Concat(aclCommands(ctx, in, around), dials(ctx, w, in, around), jobs(ctx, w, in, around), mirrors(ctx, w, in, around), operatorPods(ctx, w, in, around), settingsOfPod(w, in), sidecars(ctx, w, in, around), streamsOf(ctx, w, in, around))
}
