package nodeidentity

import (
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/meshid/ambientpath"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/workload"
)

// Resource checks an operator's resource. The report is empty for any other object.
func (c *Checker) Resource(ctx context.Context, root *document.Node, namespace string) (report Report) {
	resource := operators.ReadResource(root)
	if resource == nil {
		return report
	}
	w := &workload.Workload{Object: workload.Identify(root), Root: root, Pod: root}
	w.Object.Namespace = namespace
	status := mutators.TryResourceIdentity(ctx, resource, root, c.Settings, c.Around, namespace, c.Istio)
	if status.Listener != nil {
		c.compareTrustDomains(ctx, w, status.TrustDomains, script.At(status.TrustDomainsAt), &report)
		if c.addMissingSidecar(ctx, w, status.Listener, &report) {
			return report
		}
		groups := ambientpath.OfResource(ctx, root, namespace, c.Around)
		c.checkResourceHeader(ctx, w, groups, &status, &report)
		c.checkAmbientClients(ctx, w, groups, status.Ports, status.Listener, &report)
	}
	for _, cause := range status.Unmet {
		// The listeners stay as they are written, so nothing that works is lost.
		report.addSkip(w, cause, false)
	}
	return report
}

// addMissingSidecar reports brokers of a resource that name the plugin and get no sidecar.
func (c *Checker) addMissingSidecar(ctx context.Context, resource *workload.Workload, listener *document.Node, report *Report) (found bool) {
	for _, made := range operators.BrokersIn(ctx, resource.Root, resource.Object.Namespace, c.Around) {
		pod := made.Pod.Root
		n := c.newNode(ctx, &workload.Workload{Object: resource.Object, Root: pod, Pod: pod, Sidecar: mesh.FindSidecar(pod)}, false)
		if n.resolveSidecar(ctx, c.Around); !n.noSidecar {
			continue
		}
		problem := objects.IdentityProblem{
			Kind: objects.IdentityLost, Impact: objects.ImpactOutage, Remedy: remedy(n.causes[0].Reason),
			Detail: needsSidecar + ": " + describeCauses(n.causes), Cause: string(n.causes[0].Reason),
		}
		if n.request.LossAllowed {
			problem.Impact = objects.ImpactPossible
		}
		report.add(resource, script.At(listener), problem)
		return true
	}
	return false
}
