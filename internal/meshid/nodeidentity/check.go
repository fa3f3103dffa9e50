// Package nodeidentity checks that a Kafka node has, or will get, the mesh identity that its
// cluster depends on. Admission, check, plan, audit and install all use its answer.
package nodeidentity

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/meshid/ambientpath"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Checker holds the inputs of a check other than the node itself.
type Checker struct {
	Settings   *settings.Settings
	Around     surroundings.Surroundings
	Recogniser workload.Recogniser
	// Complete is true if files contain every object around the node.
	Complete bool
	// Istio is the proxy version that the user specified, if any.
	Istio string
}

// Report is the result of a check.
type Report struct {
	// Problems are the input of the rules.
	Problems []facts.Instance
	// Loss explains why admission denies the node's pods. It is empty if it admits them.
	Loss string
	// Deny is true if the checked object itself has to be denied: a pod with a Loss, or a template
	// whose rollout is certain to remove a working node and fail to replace it.
	Deny bool

	// mode is that of the pods, or empty if they may differ.
	mode mesh.Mode
}

// Pod checks a pod that has passed all mutating webhooks.
func (c *Checker) Pod(ctx context.Context, w *workload.Workload) Report { return c.check(ctx, w, true) }

// Template checks what admission will make of a pod template, or of a pod manifest.
func (c *Checker) Template(ctx context.Context, w *workload.Workload) Report {
	return c.check(ctx, w, false)
}

func (c *Checker) check(ctx context.Context, w *workload.Workload, admitted bool) (report Report) {
	if KafkaProcess(w) == nil && !mayHideKafka(w) {
		return report
	}
	n := c.newNode(ctx, w, admitted)
	running, complete := c.runningNodes(ctx, n, w.Object.Namespace)
	if !n.request.Enforced && !n.namesPlugin() && len(running) == 0 && complete {
		return report
	}
	report.mode = w.InMesh(ctx, c.Around).Mode()
	siblings := siblingsOf(w, running)
	c.resolve(ctx, n, siblings)
	if !report.addLoss(n, siblings) {
		report.addSkips(n)
		report.addFailedLookup(n, complete)
	}
	if len(n.ports) > 0 && n.process != nil {
		report.addDoubts(w, n.annotationPlace(), n.doubts)
		c.checkTrustDomain(ctx, n, &report)
		c.checkPinnedPlugin(n, &report)
		c.checkSuperUsers(ctx, n, running, &report)
		c.checkAmbientClients(ctx, w, []ambientpath.Brokers{ambientpath.Of(ctx, w, c.Around)}, n.clientPorts(), nil, &report)
	}
	return report
}

// mayHideKafka reports whether a workload without a Kafka process may be a broker whose new image or
// command is not recognized.
func mayHideKafka(w *workload.Workload) bool {
	return workload.OwnerOf(w.Root).Kind == surroundings.StatefulSet.Name &&
		!slices.ContainsFunc(w.Processes, func(p *workload.Process) bool { return p.Role != catalogue.Client })
}

// add records a problem of a workload.
func (r *Report) add(w *workload.Workload, at script.Place, problem objects.IdentityProblem) {
	if at.Node == nil {
		at = script.At(w.Pod)
	}
	problem.Home, problem.At = facts.Home{Object: surroundings.Object{Root: w.Root}, Name: w.Object}, facts.PlaceOf(at)
	problem.Mode = r.mode
	r.Problems = append(r.Problems, &problem)
}

const sidecarRemedy = `Label the pod template with sidecar.istio.io/inject: "true" (with Istio revisions, istio.io/rev), or enable sidecar injection for the namespace.`

const ambientRemedy = `Brokers with mesh identity need a sidecar in ambient mode too. Run sluice inject, or label the pod template with sidecar.istio.io/inject: "true" ` +
	"(with Istio revisions, istio.io/rev). The namespace must not have the label istio-injection=disabled."

// remedy explains how to remove the reason for a skip.
func remedy(code verdict.Code) string {
	switch code {
	case verdict.NotInMesh:
		return sidecarRemedy
	case verdict.AmbientMode:
		return ambientRemedy
	default:
		reason, _ := verdict.Lookup(code)
		return reason.Do
	}
}
