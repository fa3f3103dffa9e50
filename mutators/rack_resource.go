package mutators

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// resourceRack is Rack for an operator's resource. It writes the replica selector. The zone variable is
// left to the webhook, because no field of a resource can refer to the pod's own labels.
type resourceRack struct{ part *resourcePart }

func (resourceRack) Name() string              { return Rack{}.Name() }
func (resourceRack) OptIn()                    {}
func (resourceRack) OfTemplates() verdict.Code { return Rack{}.OfTemplates() }

func (r resourceRack) Mutate(ctx context.Context, review *Review) {
	owner, node := r.part.Owner(), r.part.Node
	if owner == nil || r.part.Role == catalogue.Controller || rackField(owner) == "" {
		review.skip(verdict.RackNoUse, node, "these pods do not use a rack, or their operator has no rack field")
		return
	}
	spec := r.part.root.Get("spec")
	rack := cmp.Or(node.Get("rack"), spec.Get("rackAwareness"), spec.Get("rackAssignment"))
	switch variable, pool := rack.Get("envVarName"), surroundings.KindOf(r.part.root) == surroundings.StrimziNodePool; {
	case variable != nil || pool:
		review.skip(verdict.ResourceCannotSay, cmp.Or(variable, node),
			"rack variable not written: the resource has no field that can read it from the pod's labels. The Sluice webhook adds it to the pods")
	case len(rack.Entries()) > 0:
		review.skip(verdict.RackAlready, rack, fmt.Sprintf("%s already sets the rack from %s", owner.Operator, rack.Path(r.part.root)))
	default:
		review.skip(verdict.RackNoRoute, node, "these pods have no rack yet; configure it in "+rackField(owner))
		return
	}
	if r.part.Role == catalogue.Broker {
		replicaSelector(r).Mutate(ctx, review)
	}
}

// poolRack writes the replica selector into a Kafka resource whose node pools request a rack while
// its own pod template does not. Node pools have no broker config.
type poolRack struct{ part *resourcePart }

func (poolRack) Name() string { return Rack{}.Name() }

func (r poolRack) Mutate(ctx context.Context, review *Review) {
	own, _ := review.annotation(workload.RackAnnotation)
	if own != nil || surroundings.KindOf(r.part.root) != surroundings.StrimziKafka || r.part.Role != catalogue.Broker || len(r.part.Node.Get("rack").Entries()) == 0 {
		return
	}
	if slices.ContainsFunc(strimzi.Pools(ctx, review.Surroundings, review.Namespace, review.Workload.Object.Name), func(pool surroundings.Object) bool {
		return strimzi.HasRole(pool.Root, string(catalogue.Broker)) && workload.AsksForRack(pool.Root.At("spec", "template", "pod"))
	}) {
		review.mode(ctx, ModeAnnotation).run(ctx, review, replicaSelector(r))
	}
}

// replicaSelector lets consumers of an operator's brokers read from their own zone, unless the
// resource already names a selector.
type replicaSelector struct{ part *resourcePart }

func (replicaSelector) Name() string { return Rack{}.Name() }

func (r replicaSelector) Mutate(ctx context.Context, review *Review) {
	const setting = selectorProperty + "=" + selectorClass
	p := r.part
	switch surroundings.KindOf(p.root) {
	case surroundings.StrimziKafka:
		r.write(review)
	case surroundings.StrimziNodePool:
		cluster := strimzi.ClusterOf(p.root)
		if _, known := review.Surroundings.Object(ctx, surroundings.StrimziKafka, review.Namespace, cluster); known != surroundings.Found {
			review.skip(verdict.OperatorOwned, p.Node, fmt.Sprintf(
				"consumers fetch from a replica in their zone only with %s in spec.kafka.config; pass the Kafka resource to sluice inject too, and it adds the setting", setting))
		}
	default:
		if _, set := p.resource.Describe(ctx, p.Part, review.Namespace, review.Surroundings).Processes[0].Property(selectorProperty); !set {
			review.skip(verdict.OperatorOwned, p.Node, fmt.Sprintf("consumers fetch only from leaders, regardless of zone; set %s in %s", setting, p.Owner().Properties))
		}
	}
}

// write sets the selector in spec.kafka.config.
func (r replicaSelector) write(review *Review) {
	p, config := r.part, []string{"config"}
	if p.Node.At(config...).Get(selectorProperty) != nil {
		return
	}
	if existing := p.Node.At(config...); existing != nil && existing.Kind != document.Mapping && existing.Kind != document.Null {
		review.skip(verdict.RackNoRoute, existing, selectorProperty+" was not written: spec.kafka.config is not a mapping")
		return
	}
	review.change(verdict.RackSelector, p.nearest(config), p.Node.PathBelow(p.root, "config", selectorProperty),
		"consumers that set client.rack now fetch from a replica in their zone", func(*document.Editor) {
			p.set(config, selectorProperty, document.NewString(selectorClass))
		})
}
