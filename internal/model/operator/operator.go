// Package operator has one implementation for each operator that runs Kafka or ZooKeeper. It derives
// from a custom resource what the operator will create and what it does to ACLs, and knows how to make
// it restart its pods.
//
// To support another operator, add a file with its implementation, and list it in all. Package mutators
// writes to the resources.
package operator

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/access"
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
	// ManagerOfChart returns the manifest of the manager that a Helm chart installs, or nil for another chart.
	ManagerOfChart(chart, namespace string, values []byte) []byte
	// ParentOf returns the resource that a pod, or another resource of the operator, belongs to.
	ParentOf(object *document.Node) operated.Parent
	// ParentAt returns the Kafka cluster that a host or HOST:PORT belongs to, if the name alone shows that.
	ParentAt(address string) operated.Parent
	aclKeeper
	roller
}

var all = []Operator{strimziOperator{}, koperatorOperator{}, confluent{}, pravega{}}

// Clusters are the modeled kinds that describe a Kafka cluster. Kinds are all that Describe reads.
// Connectors run in the pods of their parent.
var (
	Clusters   = []surroundings.Kind{surroundings.StrimziKafka, surroundings.KoperatorCluster}
	Kinds      = append(slices.Clone(strimzi.Kinds), surroundings.KoperatorCluster)
	Connectors = []surroundings.Kind{strimzi.ConnectorKind}
)

// ManagerLabels holds a selector for the pods of each modeled operator.
var ManagerLabels = []map[string]string{strimzi.OperatorLabels, koperator.ManagerLabels}

// first returns the first answer of an operator that is not the zero value.
func first[T comparable](ask func(Operator) T) (none T) {
	for _, one := range all {
		if answer := ask(one); answer != none {
			return answer
		}
	}
	return none
}

// Config is Operator.Config for the resource of any operator.
func Config(resource *document.Node) *broker.Config {
	return first(func(o Operator) *broker.Config { return o.Config(resource) })
}

// Describe is Operator.Describe for the resource of any operator.
func Describe(ctx context.Context, resource surroundings.Object, namespace string, state surroundings.Surroundings) operated.Model {
	return first(func(o Operator) operated.Model { return o.Describe(ctx, resource, namespace, state) })
}

// ManagerIn is Operator.ManagerIn for any operator.
func ManagerIn(object surroundings.Object, namespace string) operated.Manager {
	return first(func(o Operator) operated.Manager { return o.ManagerIn(object, namespace) })
}

// ManagerOfChart is Operator.ManagerOfChart for any operator.
func ManagerOfChart(chart, namespace string, values []byte) []byte {
	for _, one := range all {
		if manifest := one.ManagerOfChart(chart, namespace, values); manifest != nil {
			return manifest
		}
	}
	return nil
}

// ParentOf is Operator.ParentOf for any operator.
func ParentOf(object *document.Node) operated.Parent {
	return first(func(o Operator) operated.Parent { return o.ParentOf(object) })
}

// ParentAt is Operator.ParentAt for any operator.
func ParentAt(address string) operated.Parent {
	return first(func(o Operator) operated.Parent { return o.ParentAt(address) })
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

// podsOnly is an operator whose brokers are only known from their pods. Others embed it for the questions
// that do not apply to them.
type podsOnly struct{}

func (podsOnly) Config(*document.Node) *broker.Config                   { return nil }
func (podsOnly) ManagerIn(surroundings.Object, string) operated.Manager { return nil }
func (podsOnly) ManagerOfChart(string, string, []byte) []byte           { return nil }
func (podsOnly) ParentOf(*document.Node) operated.Parent                { return operated.Parent{} }
func (podsOnly) ParentAt(string) operated.Parent                        { return operated.Parent{} }
func (podsOnly) ManagesACLs(*document.Node) bool                        { return false }
func (podsOnly) StopsAt(access.Binding) bool                            { return false }
func (podsOnly) HasStopped(*document.Node) bool                         { return false }
func (podsOnly) RevealedBy(string) bool                                 { return false }

func (podsOnly) Describe(context.Context, surroundings.Object, string, surroundings.Surroundings) operated.Model {
	return nil
}

func (podsOnly) UserOperator(context.Context, *document.Node, string, surroundings.Surroundings) *strimzi.UserOperator {
	return nil
}

// confluent is Confluent for Kubernetes.
type confluent struct{ podsOnly }

// pravega is Pravega's ZooKeeper operator.
type pravega struct{ podsOnly }
