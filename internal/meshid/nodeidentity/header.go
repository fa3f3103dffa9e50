package nodeidentity

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/meshid/ambientpath"
	"github.com/sluice-dev/sluice/internal/meshid/proxyheader"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// resolveHeader checks that the header reaches the node's identity ports. The mutator is not asked
// about pods that are configured manually or were exported, and says nothing about doubts.
func (c *Checker) resolveHeader(ctx context.Context, n *node) {
	if len(n.ports) == 0 {
		return
	}
	receiver := c.receiver(n.Pod, n.Object.Namespace)
	n.ports = slices.DeleteFunc(n.ports, func(port int) bool {
		blocked, doubt := headerOn(ctx, receiver, port)
		if doubt != nil {
			n.doubts = append(n.doubts, doubt)
		}
		if blocked == nil {
			return false
		}
		n.rejectsAll = true
		if blocked.Code != verdict.PrincipalExcludedPort {
			if !n.causedBy(blocked.Code) {
				n.causes = append(n.causes, rejection(port, blocked, n.annotationPlace()))
			}
			return false // the pod recovers without a restart when the other object is fixed, so it is not denied
		}
		if len(n.causes) == 0 {
			n.causes = []mutators.Skip{{Reason: blocked.Code, Near: script.At(blocked.At), Message: fmt.Sprintf(
				"port %d bypasses the sidecar, so its listener rejects every connection", port)}}
		}
		return true
	})
}

// checkResourceHeader is resolveHeader for the listeners of an operator's resource.
func (c *Checker) checkResourceHeader(ctx context.Context, w *workload.Workload, groups []ambientpath.Brokers, status *mutators.ResourceIdentity, report *Report) {
	var doubts []*proxyheader.Obstacle
	var reported []string
	for _, brokers := range groups {
		receiver := c.receiver(brokers.Pod, brokers.Namespace)
		for _, port := range status.Ports {
			blocked, doubt := headerOn(ctx, receiver, port)
			if doubt != nil {
				doubts = append(doubts, doubt)
			}
			// Rules report the annotations of the resource itself.
			if blocked != nil && blocked.In.Root != nil && !slices.Contains(reported, blocked.Because) {
				reported = append(reported, blocked.Because)
				report.addSkip(w, rejection(port, blocked, script.At(status.Listener)), true)
			}
		}
	}
	report.addDoubts(w, script.At(status.Listener), doubts)
}

func (c *Checker) receiver(pod *document.Node, namespace string) *proxyheader.Receiver {
	return &proxyheader.Receiver{State: c.Around, Pod: pod, Namespace: namespace, Istiod: c.Settings.Mesh.RootNamespace}
}

// headerOn returns what stops the header on a port that expects it, or else what may. A missing
// filter is neither, because the user may have written one with another name.
func headerOn(ctx context.Context, receiver *proxyheader.Receiver, port int) (blocked, doubt *proxyheader.Obstacle) {
	obstacles := slices.DeleteFunc(receiver.Check(ctx, port, proxyheader.MutualTLS), func(one *proxyheader.Obstacle) bool {
		return one.Code == verdict.PrincipalNoFilter && one.Certainty == proxyheader.Certain
	})
	if certain := obstacles.Worst(proxyheader.Certain); certain != nil {
		return certain, nil
	}
	return nil, obstacles.Worst(proxyheader.Unread)
}

func rejection(port int, blocked *proxyheader.Obstacle, near script.Place) mutators.Skip {
	return mutators.Skip{Reason: blocked.Code, Near: near, Message: fmt.Sprintf("the listener on port %d rejects every connection: %s", port, blocked)}
}

// addDoubts reports each cause once. A doubt never denies a pod.
func (r *Report) addDoubts(w *workload.Workload, at script.Place, doubts []*proxyheader.Obstacle) {
	for i, doubt := range doubts {
		if slices.ContainsFunc(doubts[:i], func(earlier *proxyheader.Obstacle) bool { return earlier.String() == doubt.String() }) {
			continue
		}
		problem := objects.IdentityProblem{
			Kind: objects.IdentitySkipped, Impact: objects.ImpactPossible, Cause: "header-unknown",
			Detail: "whether the identity header reaches the node is unknown, and without it the node rejects every client: " + doubt.Because,
		}
		if doubt.Certainty == proxyheader.Unread {
			problem.Impact = objects.ImpactUnchecked
		}
		if doubt.Fix != "" {
			problem.Remedy = sentence(doubt.Fix)
		}
		r.add(w, at, problem)
	}
}

// sentence turns a clause into a sentence.
func sentence(clause string) string { return strings.ToUpper(clause[:1]) + clause[1:] + "." }
