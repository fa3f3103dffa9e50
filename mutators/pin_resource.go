package mutators

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
)

// PinnedResource is Resource after PinSidecar. All nodes of a cluster get a sidecar or none does,
// because sidecars send plaintext to ambient pods behind a headless Service. It also keeps Istio from
// overwriting what the operator compares, which the webhook does not do either.
func PinnedResource(
	ctx context.Context, resource *operators.Resource, editor *document.Editor, s *settings.Settings, state surroundings.Surroundings, namespace, istio string,
) (changes []Change, skips []Skip) {
	nodes := nodeParts(resource, editor)
	plans := make([]pin, len(nodes))
	for i, part := range nodes { // before any edit, so that all parts get the same answer
		review := part.review(s, state, namespace)
		review.Istio = istio
		plans[i] = part.planPin(ctx, review)
	}
	for i, part := range nodes {
		review := part.review(s, state, namespace)
		if !review.isAmbient(ctx) {
			continue
		}
		plans[i].apply(ctx, review, part.root, part.Node, part.Labels, func(key, value string) { part.set(part.Labels, key, document.NewString(value)) })
		changes = append(changes, review.Changes...)
		for _, skip := range review.Skips {
			if !slices.ContainsFunc(skips, func(other Skip) bool { return other.Message == skip.Message }) {
				skips = append(skips, skip)
			}
		}
	}
	pinned := len(plans) > 0 && plans[0].mode == settings.Enforce && plans[0].proceeds() && plans[0].harms == nil
	more, skipped := mutateParts(ctx, resource, resource.Root, editor, s, state, namespace, istio, pinned)
	changes, skips = append(changes, more...), append(skips, skipped...)
	for _, part := range nodes {
		review := part.review(s, state, namespace)
		part.keepCompared(ctx, review)
		part.write(review)
		changes, skips = append(changes, review.Changes...), append(skips, review.Skips...)
	}
	return changes, skips
}

// nodeParts returns the parts of a resource that have their own template for brokers or controllers.
func nodeParts(resource *operators.Resource, editor *document.Editor) (all []*resourcePart) {
	for i := range resource.Parts {
		if part := &resource.Parts[i]; !part.Inherited && part.Role.ServesKafka() {
			all = append(all, &resourcePart{Part: part, resource: resource, root: resource.Root, editor: editor})
		}
	}
	return all
}

// planPin is Review.planPin for the cluster that a part belongs to.
func (p *resourcePart) planPin(ctx context.Context, review *Review) pin {
	if surroundings.KindOf(p.root) == surroundings.StrimziNodePool {
		return p.planPoolPin(ctx, review)
	}
	now := phaseOf(ctx, review)
	adapter := p.adapter(ctx, review, now)
	if adapter == nil {
		return pin{mode: settings.Off}
	}
	listeners := adapter.listeners()
	plan := pin{required: slices.ContainsFunc(listeners, func(l resourceListener) bool { return l.usesIdentity })}
	plan.mode = review.pinMode(ctx, plan.required, slices.ContainsFunc(listeners, func(l resourceListener) bool { return l.plain }))
	if !plan.wanted() {
		return plan
	}
	trial, part := *review, *p
	trial.shadow, part.pinned = true, true
	if conflict := trustDomainConflict(ctx, review); conflict != nil && now != phasePlaintext {
		trial.skip(conflict.why, p.Node, conflict.message)
	} else {
		plan.useful = resourceIdentity{part: &part}.convert(ctx, &trial, adapter) > 0 || now == phasePlaintext && slices.ContainsFunc(listeners, convertible)
	}
	plan.unmet = trial.Skips
	plan.checkNodes(ctx, review, p.resource, true)
	if surroundings.KindOf(p.root) == surroundings.StrimziKafka {
		for _, pool := range strimzi.Pools(ctx, review.Surroundings, review.Namespace, review.Workload.Object.Name) {
			plan.checkNodes(ctx, review, operators.ReadResource(pool.Root), surroundings.UnderReview(review.Surroundings, pool, review.Namespace))
		}
	}
	for _, address := range p.root.At("spec", "zkAddresses").Items() {
		plan.checkQuorum(ctx, review, serverList(address.Text()))
	}
	return plan
}

// planPoolPin makes a node pool follow its Kafka resource.
func (p *resourcePart) planPoolPin(ctx context.Context, review *Review) pin {
	cluster := p.clusterOfPool(ctx, review)
	if cluster == nil {
		plan := pin{mode: review.pinMode(ctx, false, true), useful: true, caveat: "the Kafka resource is not among the manifests; all nodes of the cluster need sidecars"}
		plan.checkSidecar(ctx, review)
		return plan
	}
	clusterReview := cluster.review(review.Settings, review.Surroundings, review.Namespace)
	clusterReview.Istio = review.Istio
	plan := cluster.planPin(ctx, clusterReview)
	if !plan.wanted() {
		return plan
	}
	plan.unmet = nil // the Kafka resource reports them
	pools := strimzi.Pools(ctx, review.Surroundings, review.Namespace, strimzi.ClusterOf(p.root))
	if slices.ContainsFunc(pools, func(pool surroundings.Object) bool { return pool.Root.At("spec", "template", "pod") == nil }) {
		plan.checkNodes(ctx, review, cluster.resource, surroundings.UnderReview(review.Surroundings, surroundings.Object{Root: cluster.root}, review.Namespace))
	}
	if plan.mode == settings.Enforce {
		plan.mode = review.pinMode(ctx, true, true)
	}
	return plan
}

// checkNodes records the ambient nodes of a resource that would not get a working sidecar in this
// run. edited is false for a resource that is only context.
func (p *pin) checkNodes(ctx context.Context, r *Review, resource *operators.Resource, edited bool) {
	if resource == nil {
		return
	}
	for _, part := range nodeParts(resource, nil) {
		switch nodes := part.review(r.Settings, r.Surroundings, r.Namespace); {
		case !nodes.isAmbient(ctx):
		case !edited, p.mode == settings.Enforce && nodes.pinMode(ctx, true, true) != settings.Enforce:
			p.leaveBehind(ctx, nodes)
		default:
			p.checkSidecar(ctx, nodes)
		}
	}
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
