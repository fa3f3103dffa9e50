package mutators

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/wait/target"
	"github.com/sluice-dev/sluice/workload"
)

// InitOrdering delays a pod's application until its dependencies respond through the mesh. Brokers
// wait for their metadata quorum, Kafka Connect and similar components wait for brokers, and other
// clients opt in with an annotation.
//
// It cannot deadlock, because dependencies point one way: from brokers to their metadata store, and
// from everything else to brokers. ZooKeeper and controllers never wait, and no container waits for
// its own pod.
type InitOrdering struct{}

// Name returns "init-ordering".
func (InitOrdering) Name() string { return "init-ordering" }

// Mutate adds an init container in ambient mode or after a native sidecar, and a gate container after
// a classic one. It skips other pods, because the kind of sidecar is unknown until Istio has injected it.
func (m InitOrdering) Mutate(ctx context.Context, review *Review) {
	ordering := &ordering{review: review, ambient: review.Workload.InMesh(ctx, review.Surroundings).Mode() == mesh.AmbientMode}
	asked, ok := ordering.readAnnotation()
	if !ok {
		return
	}
	if review.Settings.Images.Wait == "" {
		if asked != nil {
			review.skip(verdict.OrderNoImage, asked, "no wait added: images.wait, the image with sluice-wait, is not set in the settings")
			return
		}
		// A client without the annotation would not wait even with an image, so it does not get
		// this skip.
		if slices.ContainsFunc(review.Workload.Processes, func(p *workload.Process) bool { return p.Role != catalogue.Client }) {
			review.skip(verdict.OrderUnconfigured, review.pod(), "init ordering is not configured: set the chart value initOrdering.enabled, or images.wait in the settings")
			return
		}
	}
	groups := ordering.groups(ctx, asked)
	if len(groups) == 0 {
		return // the skips are already recorded
	}
	switch kind := review.Workload.Sidecar.Kind; {
	case ordering.ambient, kind == mesh.NativeSidecar:
		ordering.initContainer(ctx, groups)
	case kind == mesh.ClassicSidecar:
		ordering.gate(ctx, groups)
	default:
		review.skip(verdict.OrderNoProxy, review.pod(), "no wait added yet: it must run after istio-proxy, which Istio has not injected yet")
	}
}

// ordering holds the state of InitOrdering for one pod.
type ordering struct {
	review *Review
	// ambient is true if ztunnel carries the pod's traffic, which includes that of init containers.
	ambient bool
	// parsed holds the target groups from the wait-for annotation.
	parsed []target.Group
}

// readAnnotation parses the wait-for annotation and returns its node, or nil if it is absent or
// ignored. ok is false if the pod must not or cannot wait.
func (o *ordering) readAnnotation() (node *document.Node, ok bool) {
	review := o.review
	asked, _ := review.annotation(workload.WaitForAnnotation)
	for _, process := range review.Workload.Processes {
		if process.Role == catalogue.ZooKeeper || process.Controller {
			if asked != nil {
				review.skip(verdict.OrderFirst, asked, "no wait added: other pods wait for container "+process.Name())
			}
			return nil, false
		}
	}
	if asked == nil {
		return nil, true
	}
	if slices.ContainsFunc(review.Workload.Processes, func(p *workload.Process) bool { return p.Role.Serves() }) {
		review.skip(verdict.OrderNotForBrokers, asked,
			"ignored the annotation: a broker waits only for the quorum in its config, because brokers that wait for each other would never start")
		return nil, true
	}
	groups, err := target.ParseGroups(asked.Text())
	if err != nil {
		review.skip(verdict.OrderMalformed, asked, fmt.Sprintf("no wait added: invalid annotation %s: %s", workload.WaitForAnnotation, oneLine(err)))
		return nil, false
	}
	o.parsed = groups
	return asked, true
}

// oneLine formats a joined error on a single line.
func oneLine(err error) string { return strings.ReplaceAll(err.Error(), "\n", "; ") }

// groups returns the deduplicated target groups to wait for, with addresses that are safe to probe
// through the mesh.
func (o *ordering) groups(ctx context.Context, asked *document.Node) []target.Group {
	var all []dependency
	if asked != nil {
		for _, group := range o.parsed {
			all = append(all, dependency{near: script.At(asked), what: workload.WaitForAnnotation, targets: group})
		}
	} else {
		for _, process := range o.review.Workload.Processes {
			all = append(all, o.dependencies(process)...)
		}
	}
	var groups []target.Group
	for _, dependency := range all {
		group := o.reachable(ctx, dependency)
		if len(group) > 0 && !slices.ContainsFunc(groups, func(other target.Group) bool { return slices.Equal(other, group) }) {
			groups = append(groups, group)
		}
	}
	return groups
}
