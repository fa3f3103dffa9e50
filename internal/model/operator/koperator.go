package operator

import (
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/koperator"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/surroundings"
)

// koperatorOperator adapts package koperator.
type koperatorOperator struct{ podsOnly }

func (koperatorOperator) Config(resource *document.Node) *broker.Config {
	if surroundings.KindOf(resource) != surroundings.KoperatorCluster {
		return nil
	}
	return koperator.Config(resource)
}

func (koperatorOperator) Describe(ctx context.Context, resource surroundings.Object, namespace string, state surroundings.Surroundings) operated.Model {
	if m := koperator.Describe(ctx, resource, namespace, state); m != nil {
		return m
	}
	return nil
}

func (koperatorOperator) ManagerIn(object surroundings.Object, _ string) operated.Manager {
	if found := koperator.ReadManager(object.Root); found != nil {
		return found
	}
	return nil
}

func (koperatorOperator) ParentOf(object *document.Node) operated.Parent {
	if name := object.At("metadata", "labels", koperator.ClusterLabel).Text(); name != "" {
		return operated.Parent{Kind: surroundings.KoperatorCluster, Name: name, Label: koperator.ClusterLabel, Product: "Koperator", Inputs: "the KafkaCluster %s"}
	}
	return operated.Parent{}
}
