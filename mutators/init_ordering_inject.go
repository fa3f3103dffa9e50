package mutators

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/wait/target"
)

// defaultContainer is the annotation that selects the default container for kubectl logs and
// kubectl exec.
const defaultContainer = "kubectl.kubernetes.io/default-container"

// Timing of the gate's startup probe, which turns a timeout into an Event. The probe begins after
// the postStart hook returns and succeeds by the second attempt. A node too busy to run it gets two
// minutes before the kubelet restarts the gate.
const (
	probePeriod   = 2  // seconds
	probeTimeout  = 10 // seconds
	probeFailures = 60
)

// initContainer inserts the wait container directly after a native sidecar, or first in an ambient
// pod, so that the pod's other init containers wait too.
func (o *ordering) initContainer(ctx context.Context, groups []target.Group) {
	review, proxy := o.review, o.review.Workload.Sidecar.Container
	spec := review.pod().Get("spec")
	list := spec.Get("initContainers")
	if there := named(list, mesh.WaitContainer); there != nil {
		review.skip(verdict.OrderAlready, there, "the pod already waits for its dependencies")
		return
	}
	index := 0
	if proxy != nil {
		index = proxy.Index() + 1
	}
	container := o.container(ctx, mesh.WaitContainer, "wait", groups)
	review.change(verdict.OrderInit, cmp.Or(proxy, list, spec), fmt.Sprintf("%s[%d]", review.path(spec, "initContainers"), index),
		"the application now waits for "+describeGroups(groups),
		func(e *document.Editor) {
			if len(list.Items()) == 0 {
				e.AppendItem(spec, "initContainers", container)
				return
			}
			e.Insert(list, index, container)
		})
	review.addPullSecrets(verdict.OrderPullSecret, "sluice-wait")
}

// gate inserts a container after a classic sidecar. Its postStart hook keeps the kubelet from
// starting the containers that follow. The gate keeps running afterward, because a container that
// exits is restarted or terminates the pod.
func (o *ordering) gate(ctx context.Context, groups []target.Group) {
	review, sidecar := o.review, o.review.Workload.Sidecar
	containers := sidecar.Container.Parent()
	if there := named(containers, mesh.GateContainer); there != nil {
		review.skip(verdict.OrderAlready, there, "the pod already has a gate container before the application")
		return
	}
	if policy := review.pod().At("spec", "restartPolicy"); policy.Text() == "Never" || policy.Text() == "OnFailure" {
		review.skip(verdict.OrderJob, policy, fmt.Sprintf(
			"no wait added: with restartPolicy %s and a classic sidecar, a gate container would keep the pod from completing", policy.Text()))
		return
	}
	if !sidecar.First() || !sidecar.Waits() {
		review.skip(verdict.OrderNotHeld, sidecar.Container, "no wait added: istio-proxy does not start first, so the gate container would have no network")
		return
	}
	if exceeded := review.podLimitExceeded(ctx); exceeded != "" {
		review.skip(verdict.OrderLimitRange, containers, "no wait added: with a gate container, the pod would exceed "+exceeded)
		return
	}
	const index = 1
	hook := document.NewMapping(execHandler(waitBinary, "hook", "--timeout="+o.timeout()))
	gate := o.container(ctx, mesh.GateContainer, "gate", groups,
		document.NewMapping(hook.WithKey("postStart")).WithKey("lifecycle"),
		document.NewMapping(
			execHandler(waitBinary, "probe"),
			document.NewNumber(probePeriod).WithKey("periodSeconds"),
			document.NewNumber(probeTimeout).WithKey("timeoutSeconds"),
			document.NewNumber(probeFailures).WithKey("failureThreshold"),
		).WithKey("startupProbe"))
	review.change(verdict.OrderGate, sidecar.Container, fmt.Sprintf("%s[%d]", review.path(containers), index),
		"a gate container now makes the application wait for "+describeGroups(groups),
		func(e *document.Editor) { e.Insert(containers, index, gate) })
	review.addPullSecrets(verdict.OrderPullSecret, "sluice-wait")
	o.setDefaultContainer()
}

// describeGroups formats target groups for a message.
func describeGroups(groups []target.Group) string {
	texts := make([]string, len(groups))
	for i, group := range groups {
		targets := make([]string, len(group))
		for j, to := range group {
			targets[j] = to.String()
		}
		texts[i] = strings.Join(targets, " or ")
	}
	return strings.Join(texts, ", and for ")
}

// setDefaultContainer keeps the application, rather than the gate before it, as kubectl's default
// container.
func (o *ordering) setDefaultContainer() {
	value, near := o.review.annotation(defaultContainer)
	if value != nil {
		return
	}
	name := o.review.Workload.Processes[0].Name()
	o.review.change(verdict.OrderDefaultContainer, near, o.review.annotationPath(defaultContainer),
		"container "+name+" remains the default container for kubectl",
		func(e *document.Editor) { e.SetAnnotation(o.review.pod(), defaultContainer, name) })
}
