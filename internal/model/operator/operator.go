// Package operator has one implementation for each operator that runs Kafka or ZooKeeper. It derives
// from a custom resource what the operator will create, and knows how to make it restart its pods.
//
// To support another operator, add a file with its implementation, and list it in all. Package mutators
// writes to the resources.
package operator

import (
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/surroundings"
)

// Operator models one operator.
type Operator interface {
	// Config returns the config that a resource gives its brokers. It is nil for a resource of another
	// kind, and if that is not modeled.
	Config(resource *document.Node) *broker.Config
	// Brokers returns each kind of broker pod of a resource, or nil likewise. namespace applies to a
	// resource that names none.
	Brokers(ctx context.Context, resource *document.Node, namespace string, state surroundings.Surroundings) []*Pods
	roller
}

var all = []Operator{strimziOperator{}, koperator{}, confluent{}, pravega{}}

// Pods is one kind of broker pod, and how clients reach it.
type Pods struct {
	// Services lists the Services that clients connect through.
	Services []surroundings.Object
	// Pod represents all of them, with the labels that the Services select.
	Pod surroundings.Object
	// Listeners holds the listener definitions in the resource.
	Listeners []*document.Node
}

// Config is Operator.Config for the resource of any operator.
func Config(resource *document.Node) *broker.Config {
	for _, one := range all {
		if config := one.Config(resource); config != nil {
			return config
		}
	}
	return nil
}

// Brokers is Operator.Brokers for the resource of any operator.
func Brokers(ctx context.Context, resource *document.Node, namespace string, state surroundings.Surroundings) []*Pods {
	for _, one := range all {
		if pods := one.Brokers(ctx, resource, namespace, state); pods != nil {
			return pods
		}
	}
	return nil
}

// podsOnly is an operator whose brokers are only known from their pods.
type podsOnly struct{}

func (podsOnly) Config(*document.Node) *broker.Config { return nil }

func (podsOnly) Brokers(context.Context, *document.Node, string, surroundings.Surroundings) []*Pods {
	return nil
}
