package objects

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// podCommands returns the instances in a workload that runs no recognized process.
func podCommands(ctx context.Context, in facts.Home, state surroundings.Surroundings) []facts.Instance {
	w := workload.Outline(in.Root, in.Name.Namespace)
	if w == nil {
		return nil // the object has no valid pod template
	}
	return CommandsOf(ctx, w, state)
}

// CommandsOf returns a pod's instances other than its processes: ACL commands, network commands,
// Jobs, mirrors, operators, client settings, sidecars and Kafka Streams applications.
func CommandsOf(ctx context.Context, w *workload.Workload, state surroundings.Surroundings) []facts.Instance {
	in := facts.HomeOf(surroundings.Object{Root: w.Root}, w.Object.Namespace)
	return slices.Concat(declaredACLs(ctx, in, state), dials(ctx, w, in, state), jobs(ctx, w, in, state), mirrors(ctx, w, in, state), operatorPods(ctx, w, in, state), settingsOfPod(w, in, state), sidecars(ctx, w, in, state), streamsOf(ctx, w, in, state))
}
