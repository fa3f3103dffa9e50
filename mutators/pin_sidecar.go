package mutators

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// PinSidecar labels the template of an ambient Kafka node that needs mesh identity, so that Istio
// injects a sidecar. It must run before All, and only on manifests: the API server has already
// skipped Istio's injector by the time that Sluice's webhook could add the label.
type PinSidecar struct{}

// Name returns the name of PrincipalBuilder, whose mode and reason codes it shares.
func (PinSidecar) Name() string { return PrincipalBuilder{}.Name() }

// Mutate adds the label, or records why it would not help or would break a connection.
func (PinSidecar) Mutate(ctx context.Context, review *Review) {
	if !review.isAmbient(ctx) || mesh.IsRunning(review.pod()) {
		return
	}
	plan := review.planPin(ctx)
	if !plan.wanted() {
		return
	}
	plan.checkQuorum(ctx, review, quorumTargets(review.kafkaProcess()))
	plan.apply(ctx, review, review.Workload.Root, review.pod(), []string{"metadata", "labels"}, func(key, value string) { review.editor.SetLabel(review.pod(), key, value) })
}

// pin is the decision whether to give ambient Kafka nodes a sidecar.
type pin struct {
	mode settings.Mode
	// required is true if the nodes already use mesh identity. They do not work without a sidecar, so
	// harms are only reported.
	required bool
	// useful is true if the nodes would get mesh identity with a sidecar. Otherwise unmet says why not.
	useful bool
	unmet  []Skip
	// harms lists what a sidecar would break, and caveat is what could not be checked.
	harms  []string
	caveat string
}

func (p *pin) wanted() bool { return p.mode == settings.Enforce || p.mode == settings.Shadow }

func (p *pin) proceeds() bool { return p.required || p.useful && p.harms == nil }

func (p *pin) harm(text string) {
	if !slices.Contains(p.harms, text) {
		p.harms = append(p.harms, text)
	}
}

func (r *Review) isAmbient(ctx context.Context) bool {
	return r.Workload.InMesh(ctx, r.Surroundings).Mode() == mesh.AmbientMode
}

// kafkaProcess returns the workload's broker or controller, or nil.
func (r *Review) kafkaProcess() *workload.Process {
	if at := slices.IndexFunc(r.Workload.Processes, func(p *workload.Process) bool { return p.Role.ServesKafka() }); at >= 0 {
		return r.Workload.Processes[at]
	}
	return nil
}

// planPin decides for an ambient pod, without regard to its quorum.
func (r *Review) planPin(ctx context.Context) pin {
	process := r.kafkaProcess()
	if process == nil {
		return pin{mode: settings.Off}
	}
	config := broker.Of(process)
	listeners := config.Value(broker.ListenersProperty)
	plan := pin{required: usesMeshIdentity(r.pod()) || config.HasMeshIdentity()}
	if plan.mode = r.pinMode(ctx, plan.required, !listeners.Set || listeners.Unknown || inPlaintext(process)); !plan.wanted() {
		return plan
	}
	trial := *r
	trial.shadow, trial.Changes, trial.Skips = true, nil, nil
	if key, revision, _ := r.injectionLabel(ctx); key == mesh.RevisionLabel {
		trial.Surroundings = surroundings.OfRevision(ctx, r.Surroundings, revision)
	}
	PrincipalBuilder{}.Mutate(ctx, &trial)
	plan.unmet = trial.Skips
	plan.useful = len(trial.identityPorts) > 0 || phaseOf(ctx, r) == phasePlaintext ||
		slices.ContainsFunc(trial.Skips, func(skip Skip) bool { return skip.Reason == verdict.PrincipalNoProxy })
	plan.checkSidecar(ctx, r)
	return plan
}

// checkSidecar records if an ambient pod cannot get a sidecar, or only one that ambient clients cannot reach.
func (p *pin) checkSidecar(ctx context.Context, r *Review) {
	key, value, obstacle := r.injectionLabel(ctx)
	if obstacle != "" {
		p.harm(obstacle)
		return
	}
	pod := r.pod().Copy()
	document.NewEditor(pod).SetLabel(pod, key, value)
	if hbone := mesh.HBONEOf(ctx, mesh.FindSidecar(pod), r.Namespace, r.Surroundings); hbone.Accepted == mesh.No {
		p.harm(fmt.Sprintf("ambient clients cannot reach a sidecar that does not accept HBONE: %s; set %s: \"true\" in the proxyMetadata of the mesh or of the pod's annotation %s",
			hbone.Reason, mesh.HBONEVariable, mesh.ProxyConfigAnnotation))
	}
}

// pinMode returns the mode in which to pin a node's sidecar. A node that already uses mesh identity
// needs one unless principal-builder is turned off, and a convertible one only on request.
func (r *Review) pinMode(ctx context.Context, usesIdentity, convertible bool) settings.Mode {
	switch chosen, asked := (WithMode{PrincipalBuilder{}}).mode(ctx, r); {
	case asked && (usesIdentity || convertible):
		return chosen.mode
	case usesIdentity:
		return r.mode(ctx, ModeAnnotation).mode
	default:
		return settings.Off
	}
}

// apply labels an ambient pod through set. Its labels are at the given path below parent, in the
// object root.
func (p *pin) apply(ctx context.Context, r *Review, root, parent *document.Node, labels []string, set func(key, value string)) {
	if !p.wanted() {
		return
	}
	near := parent
	for _, key := range labels {
		if near.Get(key) == nil {
			break
		}
		near = near.Get(key)
	}
	key, value, obstacle := r.injectionLabel(ctx)
	switch {
	case obstacle != "":
		r.skip(verdict.PrincipalSidecarBlocked, near, "mesh identity needs a sidecar, but "+obstacle)
		return
	case !p.required && !p.useful:
		r.Skips = append(r.Skips, p.unmet...)
		return
	case !p.proceeds():
		for _, harm := range p.harms {
			r.skip(verdict.PrincipalSidecarBlocked, near, "mesh identity needs a sidecar, but "+harm)
		}
		return
	}
	message := fmt.Sprintf("the pods now get a sidecar instead of ambient mode, via the label %s: %q; mesh identity needs one", key, value)
	if warnings := slices.DeleteFunc(append(slices.Clone(p.harms), p.caveat), func(text string) bool { return text == "" }); len(warnings) > 0 {
		message += ". Before you apply this: " + strings.Join(warnings, ". Also, ")
	}
	r.shadow = p.mode == settings.Shadow
	r.change(verdict.PrincipalSidecar, near, parent.PathBelow(root, slices.Concat(labels, []string{key})...), message, func(*document.Editor) { set(key, value) })
	r.shadow = false
}

// injectionLabel returns the pod label that gives an ambient pod a sidecar, or why there is none.
func (r *Review) injectionLabel(ctx context.Context) (key, value, obstacle string) {
	membership := r.Workload.InMesh(ctx, r.Surroundings)
	namespace, _ := r.Surroundings.Namespace(ctx, r.Namespace)
	injection, overridden := namespace.Labels[mesh.InjectionLabel]
	revisions := surroundings.Revisions(ctx, r.Surroundings, r.Settings.Mesh.RootNamespace)
	switch {
	case membership.OptedOut:
		return "", "", membership.Reason + "; remove it"
	case overridden:
		return "", "", fmt.Sprintf("namespace %s has the label %s=%s, which overrides pod labels; remove it", r.Namespace, mesh.InjectionLabel, injection)
	case slices.Contains(mesh.IgnoredNamespaces, r.Namespace):
		return "", "", "Istio never injects one in namespace " + r.Namespace
	case len(revisions) == 0 || slices.Contains(revisions, surroundings.DefaultRevision):
		return mesh.InjectLabel, "true", ""
	case len(revisions) == 1:
		return mesh.RevisionLabel, revisions[0], ""
	default:
		return "", "", fmt.Sprintf("the mesh has several revisions (%s); choose one with the label %s on the pod template", strings.Join(revisions, ", "), mesh.RevisionLabel)
	}
}
