package audit

import (
	"cmp"
	"context"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/meshid/nodeidentity"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/ops/restart"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// BlockedWorkload is a Kafka workload whose pods would not come back after a restart, would lose mesh identity,
// or would be cut off from their peers or clients.
type BlockedWorkload struct {
	Object verdict.Object `json:"object"`
	// Code is audit/next-pod-denied, audit/not-sent or audit/secret-missing. In a Plan, it can also be
	// audit/restart-cuts-off-peers, audit/restart-cuts-off-clients or audit/restart-unknown.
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
	// templates holds the Kafka workloads before admission, and admitted those that the webhook receives, after it.
	templates, admitted map[verdict.Object]*workload.Workload
	read                operator.Lookup
	// changes holds the pods that a restart would put in another mode.
	changes map[verdict.Object]*modeChange
}

// FindBlocked predicts the next pod of every Kafka workload under the given settings.
func FindBlocked(ctx context.Context, c *Cluster, s settings.Settings) ([]BlockedWorkload, error) {
	search, err := searchBlocked(ctx, c, s)
	if err != nil {
		return nil, err
	}
	return search.blocked, nil
}

// findAllBlocked is FindBlocked with the result of checkModeChanges.
func findAllBlocked(ctx context.Context, c *Cluster, s settings.Settings) (blocked []BlockedWorkload, warnings map[verdict.Object]string, err error) {
	search, err := searchBlocked(ctx, c, s)
	if err != nil {
		return nil, nil, err
	}
	warnings, err = search.checkModeChanges(ctx)
	return search.blocked, warnings, err
}

func searchBlocked(ctx context.Context, c *Cluster, s settings.Settings) (*blockedSearch, error) {
	if c.forbidden != nil {
		return nil, c.forbidden
	}
	s = c.effective(s)
	state, catalogue := c.state(s), workload.By(s.Catalogue())
	search := &blockedSearch{
		cluster: c, settings: s, state: state, review: c.pipeline(s, state), blocked: []BlockedWorkload{}, read: kube.Lookup(ctx, c.reader),
		templates: map[verdict.Object]*workload.Workload{}, admitted: map[verdict.Object]*workload.Workload{}, changes: map[verdict.Object]*modeChange{},
	}
	err := c.eachTemplate(ctx, func(root *document.Node) error {
		w := workload.Outline(root, "")
		// A StatefulSet may run Kafka even if its new template is not recognized.
		if w == nil || surroundings.KindOf(root) != surroundings.StatefulSet && catalogue.Recognise(ctx, root, "", state) == nil {
			return nil
		}
		if search.templates[w.Object] = w; c.bypassed(w) != "" || s.ReviewChanges && !c.installed() {
			return nil
		}
		next := root.Copy()
		err := search.predict(ctx, w.Object, next)
		search.admitted[w.Object] = workload.Outline(next, "")
		return err
	})
	if err != nil {
		return nil, err
	}
	err = c.eachPod(ctx, func(raw []byte) error {
		pod, err := document.ParseJSON(raw)
		if err != nil || system.IsTerminated(pod) || workload.ControllerOf(pod) == nil {
			return err
		}
		if w := catalogue.Recognise(ctx, pod, "", state); w != nil && c.before == nil { // a preview has checked its own move
			search.noteModeChange(ctx, w)
		}
		if pod.At("metadata", "annotations", mutators.IdentityAnnotation).Text() != identity.LabelValue {
			return nil
		}
		return search.checkPod(ctx, pod)
	})
	return search, err
}

func (b *blockedSearch) noteModeChange(ctx context.Context, pod *workload.Workload) {
	owner := workload.OwnerOf(pod.Root)
	next := cmp.Or(b.admitted[owner], b.templates[owner])
	if next == nil && isServer(pod) {
		next = b.originalOf(pod.Root)
	}
	if next == nil {
		return
	}
	if change := b.cluster.modeChangeOf(ctx, pod, next, b.state); change != nil {
		b.changes[workload.Identify(pod.Root)] = change
	}
}

// originalOf returns a pod without a template as its operator submits it.
func (b *blockedSearch) originalOf(pod *document.Node) *workload.Workload {
	original, err := operator.Original(pod, b.read)
	if err != nil {
		original = beforeAdmission(pod.Copy())
	}
	return workload.Outline(original, "")
}

// checkPod covers what the templates do not show, for a pod that has mesh identity.
func (b *blockedSearch) checkPod(ctx context.Context, pod *document.Node) error {
	owner := workload.OwnerOf(pod)
	next, hasTemplate := b.templates[owner]
	if !hasTemplate {
		next = b.originalOf(pod)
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
	blocked, _, err := findAllBlocked(ctx, c, s)
	if err != nil {
		r.Problems = append(r.Problems, Problem{verdict.AuditNextPodDenied, verdict.Info, "cannot determine whether Kafka pods can be replaced: " + err.Error()})
	}
	for _, each := range blocked {
		severity := verdict.Error
		if each.Code == restart.PeersUnknown {
			severity = verdict.Warning
		}
		r.addProblem(each.Object, Problem{each.Code, severity, each.Object.String() + ": " + each.Message})
	}
}
