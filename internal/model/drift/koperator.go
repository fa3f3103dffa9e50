package drift

import (
	"cmp"
	"context"
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// AnnotationsField holds the pod annotations in a KafkaCluster's group, or in a broker's brokerConfig.
const AnnotationsField = "brokerAnnotations"

// Predicted is a conflict in the pods of a KafkaCluster.
type Predicted struct {
	Conflict
	// Config is the group or brokerConfig whose annotations can turn the patch off for these pods. It is
	// the one that causes the conflict, so that no other node restarts.
	Config *document.Node
}

// OfResource returns the conflicts in the pods that one part of a KafkaCluster describes, at most one
// for each patch and Config. The part is a group, or a broker that has none.
//
// Sources: pod.go in pkg/resources/kafka, and GetBrokerConfig in api/v1beta1, of adobe/koperator.
func OfResource(ctx context.Context, resource, part *document.Node, state surroundings.Surroundings) (all []Predicted) {
	if surroundings.KindOf(resource) != surroundings.KoperatorCluster {
		return nil
	}
	spec := resource.Get("spec")
	probes, metrics := defaults(ctx, state)
	for _, broker := range spec.Get("brokers").Items() {
		own, group := broker.Get("brokerConfig"), spec.At("brokerConfigGroups", broker.Get("brokerConfigGroup").Text())
		if cmp.Or(group, broker) != part || optsOut(own) {
			continue
		}
		annotations := []*document.Node{own.Get(AnnotationsField), group.Get(AnnotationsField)}
		var found []Conflict
		if Probes.Applies(probes, annotations...) {
			found = slices.Concat(generatedProbes(spec, group), generatedProbes(spec, own))
			found = found[:min(len(found), 1)] // an annotation in the group also covers the broker's own
		}
		if key := overwrittenScrape(annotations...); key != nil && Metrics.Applies(metrics, annotations...) {
			found = append(found, scrapeConflict(key.Key, key))
		}
		for _, conflict := range found {
			config := group
			if own != nil && (conflict.At.IsBelow(own) || annotations[0].Get(string(conflict.Patch)) != nil) {
				config = own
			}
			if !slices.ContainsFunc(all, func(known Predicted) bool { return known.Patch == conflict.Patch && known.Config == config }) {
				all = append(all, Predicted{conflict, config})
			}
		}
	}
	return all
}

// generatedProbes returns the probes that a group or brokerConfig adds to a pod: Koperator's own for a
// KRaft controller, and those of further containers.
func generatedProbes(spec, config *document.Node) (all []Conflict) {
	for _, role := range config.Get("processRoles").Items() {
		if role.Text() == string(catalogue.Controller) && spec.Get("kRaft").IsTrue() {
			all = append(all, Conflict{Probes, "the readinessProbe of the KRaft controllers", role})
		}
	}
	return append(all, handlers(config.Get("containers").Items(), isRewritable)...)
}

// optsOut reports whether a broker's own config disables the injection that its group asks for.
func optsOut(config *document.Node) bool {
	return cmp.Or(config.At("brokerLabels", mesh.InjectLabel), config.At(AnnotationsField, mesh.InjectLabel)).Text() == "false"
}
