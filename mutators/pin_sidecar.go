package mutators

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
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

// Mutate adds the label, or records why no label would help.
func (PinSidecar) Mutate(ctx context.Context, review *Review) {
	processes := review.Workload.Processes
	at := slices.IndexFunc(processes, func(p *workload.Process) bool { return p.Role.ServesKafka() })
	if at < 0 {
		return
	}
	listeners, _ := processes[at].Property("listeners")
	mode := review.pinMode(ctx, usesMeshIdentity(review.pod()) || len(identityListeners(processes[at])) > 0, !listeners.Known || inPlaintext(processes[at]))
	review.pinSidecar(ctx, mode, review.Workload.Root, review.pod(), []string{"metadata", "labels"}, func(key, value string) { review.editor.SetLabel(review.pod(), key, value) })
}

// PinResourceSidecars is PinSidecar for an operator's resource, and must run before Resource.
// Controllers get a sidecar too, because sidecars send plaintext to ambient pods behind a headless
// Service.
func PinResourceSidecars(
	ctx context.Context, resource *operators.Resource, editor *document.Editor, s *settings.Settings, state surroundings.Surroundings, namespace string,
) (changes []Change, skips []Skip) {
	for i := range resource.Parts {
		part := &resourcePart{Part: &resource.Parts[i], resource: resource, root: resource.Root, editor: editor}
		if part.Inherited || !part.Role.ServesKafka() {
			continue
		}
		review := part.review(s, state, namespace)
		if review.Workload.InMesh(ctx, state).Mode() != mesh.AmbientMode {
			continue
		}
		review.pinSidecar(ctx, part.pinMode(ctx, review), part.root, part.Node, part.Labels, func(key, value string) { part.set(part.Labels, key, document.NewString(value)) })
		changes, skips = append(changes, review.Changes...), append(skips, review.Skips...)
	}
	return changes, skips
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

// pinMode is Review.pinMode for a part of a resource. A node pool follows its Kafka resource.
func (p *resourcePart) pinMode(ctx context.Context, review *Review) settings.Mode {
	if surroundings.KindOf(p.root) != surroundings.StrimziNodePool {
		adapter := p.adapter(ctx, review, phaseNone)
		if adapter == nil {
			return settings.Off
		}
		listeners := adapter.listeners()
		return review.pinMode(ctx, slices.ContainsFunc(listeners, func(l resourceListener) bool { return l.usesIdentity }),
			slices.ContainsFunc(listeners, func(l resourceListener) bool { return l.plain }))
	}
	cluster := p.clusterOfPool(ctx, review)
	if cluster == nil {
		return review.pinMode(ctx, false, true)
	}
	mode := cluster.pinMode(ctx, cluster.review(review.Settings, review.Surroundings, review.Namespace))
	if mode != settings.Enforce {
		return mode
	}
	return review.pinMode(ctx, true, true)
}

// clusterOfPool returns the brokers' part of a node pool's Kafka resource, or nil if it is not visible.
func (p *resourcePart) clusterOfPool(ctx context.Context, review *Review) *resourcePart {
	found, _ := review.Surroundings.Object(ctx, surroundings.StrimziKafka, review.Namespace, strimzi.ClusterOf(p.root))
	resource := operators.ReadResource(found.Root)
	if resource == nil || resource.Parts[0].Role != catalogue.Broker {
		return nil
	}
	return &resourcePart{Part: &resource.Parts[0], resource: resource, root: found.Root}
}

// pinSidecar labels an ambient pod through set. Its labels are at the given path below parent, in
// the object root.
func (r *Review) pinSidecar(ctx context.Context, mode settings.Mode, root, parent *document.Node, labels []string, set func(key, value string)) {
	if mode != settings.Enforce && mode != settings.Shadow {
		return
	}
	membership := r.Workload.InMesh(ctx, r.Surroundings)
	if membership.Mode() != mesh.AmbientMode || r.pod().At("status", "podIP") != nil {
		return
	}
	near := parent
	for _, key := range labels {
		if near.Get(key) == nil {
			break
		}
		near = near.Get(key)
	}
	key, value, obstacle := r.injectionLabel(ctx, membership)
	if obstacle != "" {
		r.skip(verdict.PrincipalSidecarBlocked, near, "mesh identity needs a sidecar, but "+obstacle)
		return
	}
	r.shadow = mode == settings.Shadow
	r.change(verdict.PrincipalSidecar, near, parent.PathBelow(root, slices.Concat(labels, []string{key})...),
		fmt.Sprintf("the pods now get a sidecar instead of ambient mode, via the label %s: %q; mesh identity needs one", key, value),
		func(*document.Editor) { set(key, value) })
	r.shadow = false
}

// injectionLabel returns the pod label that gives an ambient pod a sidecar, or why there is none.
func (r *Review) injectionLabel(ctx context.Context, membership mesh.Membership) (key, value, obstacle string) {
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
