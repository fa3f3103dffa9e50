// Package operator has one implementation for each operator that runs Kafka or ZooKeeper. It derives
// from a custom resource what the operator will create, and knows how to make it restart its pods.
//
// To support another operator, add a file with its implementation, and list it in all. Package mutators
// writes to the resources.
package operator

import (
	"cmp"
	"context"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/koperator"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/surroundings"
)

// Operator models one operator.
type Operator interface {
	// Config returns the config that a resource gives its brokers. It is nil for a resource of another
	// kind, and if that is not modeled.
	Config(resource *document.Node) *broker.Config
	// Describe returns what the operator creates for a resource, or nil likewise. namespace applies to a
	// resource that names none.
	Describe(ctx context.Context, resource surroundings.Object, namespace string, state surroundings.Surroundings) operated.Model
	// ManagerIn returns nil unless an object runs the operator, and its connections are modeled.
	ManagerIn(object surroundings.Object, namespace string) operated.Manager
	roller
}

var all = []Operator{strimziOperator{}, koperatorOperator{}, confluent{}, pravega{}}

// Clusters are the modeled kinds that describe a Kafka cluster. Kinds are all that Describe reads.
var (
	Clusters = []surroundings.Kind{surroundings.StrimziKafka, surroundings.KoperatorCluster}
	Kinds    = append(slices.Clone(strimzi.Kinds), surroundings.KoperatorCluster)
)

// ManagerLabels holds a selector for the pods of each modeled operator.
var ManagerLabels = []map[string]string{strimzi.OperatorLabels, koperator.ManagerLabels}

// Config is Operator.Config for the resource of any operator.
func Config(resource *document.Node) *broker.Config {
	for _, one := range all {
		if config := one.Config(resource); config != nil {
			return config
		}
	}
	return nil
}

// Describe is Operator.Describe for the resource of any operator.
func Describe(ctx context.Context, resource surroundings.Object, namespace string, state surroundings.Surroundings) operated.Model {
	for _, one := range all {
		if m := one.Describe(ctx, resource, namespace, state); m != nil {
			return m
		}
	}
	return nil
}

// ManagerIn is Operator.ManagerIn for any operator.
func ManagerIn(object surroundings.Object, namespace string) operated.Manager {
	for _, one := range all {
		if found := one.ManagerIn(object, namespace); found != nil {
			return found
		}
	}
	return nil
}

// ClusterOf returns the name of the modeled resource that a pod belongs to, or "".
func ClusterOf(pod *document.Node) string {
	return cmp.Or(strimzi.ClusterOf(pod), pod.At("metadata", "labels", koperator.ClusterLabel).Text())
}

// Unchecked returns what is not checked for a resource that runs Kafka or ZooKeeper under an operator
// without a model, or "" for any other object.
func Unchecked(resource *document.Node) string {
	switch kind := surroundings.KindOf(resource); {
	case kind == surroundings.PravegaCluster:
		return "the Services that Pravega's operator creates, and the connections between the servers and from their clients"
	case kind.Group == "platform.confluent.io" && slices.Contains([]string{"Kafka", "KRaftController", "Zookeeper"}, kind.Name):
		return "the listeners, ACLs and Services that Confluent for Kubernetes creates, and the connections of its servers and its operator"
	default:
		return ""
	}
}

// podsOnly is an operator whose brokers are only known from their pods.
type podsOnly struct{}

func (podsOnly) Config(*document.Node) *broker.Config { return nil }

func (podsOnly) Describe(context.Context, surroundings.Object, string, surroundings.Surroundings) operated.Model {
	return nil
}

func (podsOnly) ManagerIn(surroundings.Object, string) operated.Manager { return nil }
