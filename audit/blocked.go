package audit

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/meshid/nodeidentity"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// BlockedWorkload is a Kafka workload whose pods would not come back after a restart, or would lose mesh identity.
type BlockedWorkload struct {
	Object verdict.Object `json:"object"`
	// Code is audit/next-pod-denied, audit/not-sent or audit/secret-missing.
	Code    verdict.Code `json:"code"`
	Message string       `json:"message"`
}

// blockedSearch holds the state of one FindBlocked.
type blockedSearch struct {
	cluster  *Cluster
	settings settings.Settings
	state    surroundings.Surroundings
	review   *pipeline.Pipeline
	blocked  []BlockedWorkload
	// templates holds the Kafka workloads before admission.
	templates map[verdict.Object]*workload.Workload
	read      operator.Lookup
}

// FindBlocked predicts the next pod of every Kafka workload under the given settings.
func FindBlocked(ctx context.Context, c *Cluster, s settings.Settings) ([]BlockedWorkload, error) {
	if c.forbidden != nil {
		return nil, c.forbidden
	}
	s = c.effective(s)
	state, catalogue := c.state(s), workload.By(s.Catalogue())
	search := &blockedSearch{c, s, state, pipeline.New(s, state), []BlockedWorkload{}, map[verdict.Object]*workload.Workload{}, kube.Lookup(ctx, c.reader)}
	err := c.eachTemplate(ctx, func(root *document.Node) error {
		w := workload.Outline(root, "")
		// A StatefulSet may run Kafka even if its new template is not recognized.
		if w == nil || surroundings.KindOf(root) != surroundings.StatefulSet && catalogue.Recognise(ctx, root, "", state) == nil {
			return nil
		}
		if search.templates[w.Object] = w; c.bypassed(w) != "" {
			return nil
		}
		return search.predict(ctx, w.Object, root.Copy())
	})
	if err != nil {
		return nil, err
	}
	err = c.eachPod(ctx, func(raw []byte) error {
		pod, err := document.ParseJSON(raw)
		if err != nil || isTerminated(pod) || workload.ControllerOf(pod) == nil || pod.At("metadata", "annotations", mutators.IdentityAnnotation).Text() != identity.LabelValue {
			return err
		}
		return search.checkPod(ctx, pod)
	})
	return search.blocked, err
}

// checkPod covers what the templates do not show, for a pod that has mesh identity.
func (b *blockedSearch) checkPod(ctx context.Context, pod *document.Node) error {
	owner := workload.OwnerOf(pod)
	next, hasTemplate := b.templates[owner]
	if !hasTemplate {
		original, err := operator.Original(pod, b.read)
		if err != nil {
			original = beforeAdmission(pod)
		}
		next = workload.Outline(original, "")
	}
	why := b.cluster.bypassed(next)
	if why == "" && !hasTemplate {
		return b.predict(ctx, owner, next.Root)
	}
	if why != "" && len(nodeidentity.Ports(next.Pod)) == 0 && !mutators.NewReview(next, nil, &b.settings, b.state, owner.Namespace).IdentityRequest(ctx).LossAllowed {
		b.add(BlockedWorkload{owner, verdict.AuditNotSent, "its pods get mesh identity from the webhook, but " + why})
	}
	return nil
}

func (b *blockedSearch) predict(ctx context.Context, owner verdict.Object, root *document.Node) error {
	result, err := b.review.Review(ctx, pipeline.Request{Root: root, Predict: true})
	switch {
	case result.IdentityLoss != "":
		b.add(BlockedWorkload{owner, verdict.AuditNextPodDenied, result.IdentityLoss})
	case mountsIdentitySecret(workload.Outline(root, "").Pod) && b.cluster.identitySecret(ctx, owner.Namespace).missing:
		b.add(BlockedWorkload{owner, verdict.AuditSecretMissing, "namespace " + owner.Namespace + " has no Secret " + identity.SecretName})
	}
	return err
}

func (b *blockedSearch) add(blocked BlockedWorkload) {
	if !slices.ContainsFunc(b.blocked, func(each BlockedWorkload) bool { return each.Object == blocked.Object }) {
		b.blocked = append(b.blocked, blocked)
	}
}

// bypassed returns the reason why the webhook does not receive a workload's pods, or "".
func (c *Cluster) bypassed(w *workload.Workload) string {
	if c.WithoutServers() {
		return "the installation has no webhook (replicas: 0)"
	}
	return c.exclusionReason(w)
}

// eachTemplate calls do with every object of the planned kinds.
func (c *Cluster) eachTemplate(ctx context.Context, do func(root *document.Node) error) error {
	for _, kind := range planned {
		err := c.eachObject(ctx, kind, func(raw []byte) error {
			root, err := document.ParseJSON(raw)
			if err != nil {
				return err
			}
			return do(root)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// beforeAdmission removes the sidecar and the identity labels from an operator's pod, which then
// stands in for an original that cannot be read.
func beforeAdmission(pod *document.Node) *document.Node {
	editor := document.NewEditor(pod)
	for _, port := range nodeidentity.Ports(pod) {
		editor.Remove(pod.At("metadata", "labels", identity.Label(port)))
	}
	if proxy := mesh.FindSidecar(pod).Container; proxy != nil {
		editor.Remove(proxy)
	}
	return pod
}

// checkBlocked adds the workloads that must not be restarted to a report.
func (r *Report) checkBlocked(ctx context.Context, c *Cluster, s settings.Settings) {
	blocked, err := FindBlocked(ctx, c, s)
	if err != nil {
		r.Problems = append(r.Problems, Problem{verdict.AuditNextPodDenied, verdict.Info, "cannot determine whether Kafka pods can be replaced: " + err.Error()})
	}
	for _, each := range blocked {
		r.Problems = append(r.Problems, Problem{each.Code, verdict.Error, each.Object.String() + ": " + each.Message})
	}
}
