package audit

import (
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

func isServer(w *workload.Workload) bool {
	return w != nil && slices.ContainsFunc(w.Processes, func(p *workload.Process) bool { return p.Role.Serves() })
}

// checkContainers reports containers of a Kafka or ZooKeeper server that crash or cannot start.
func (p *Pod) checkContainers(w *workload.Workload) {
	if !isServer(w) {
		return
	}
	for _, status := range slices.Concat(w.Root.At("status", "initContainerStatuses").Items(), w.Root.At("status", "containerStatuses").Items()) {
		reason := status.At("state", "waiting", "reason").Text()
		// Between restarts a crashing container is reported as terminated.
		if code, _ := status.At("state", "terminated", "exitCode").Int(); code != 0 {
			reason = fmt.Sprintf("exit code %d", code)
		}
		if reason != "" && reason != "ContainerCreating" && reason != "PodInitializing" {
			p.Problems = append(p.Problems, Problem{verdict.AuditNodeDown, verdict.Error, "container " + status.Get("name").Text() + " is not running: " + reason})
		}
	}
}

// checkReplicas reports StatefulSets of servers that lack pods. It is a warning, because every rolling
// restart looks like this for a moment.
func (r *Report) checkReplicas(ctx context.Context, c *Cluster, catalogue workload.Recogniser, state surroundings.Surroundings) {
	err := c.eachObject(ctx, appsv1.SchemeGroupVersion.WithKind("StatefulSet"), func(raw []byte) error {
		root, err := document.ParseJSON(raw)
		wanted, _ := root.At("spec", "replicas").Int()
		if created, _ := root.At("status", "replicas").Int(); created < wanted && isServer(catalogue.Recognise(ctx, root, "", state)) {
			r.addProblem(workload.Identify(root), Problem{verdict.AuditNodeDown, verdict.Warning, fmt.Sprintf("%s has %d of %d pods", workload.Identify(root), created, wanted)})
		}
		return err
	})
	if err != nil {
		r.Problems = append(r.Problems, Problem{verdict.AuditNodeDown, verdict.Info, "cannot determine whether pods are missing: " + err.Error()})
	}
}
