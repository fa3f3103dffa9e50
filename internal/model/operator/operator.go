// Package operator has one implementation for each operator that runs Kafka or ZooKeeper. It derives
// from a custom resource what the operator will create, and knows how to make it restart its pods.
//
// To support another operator, add a file with its implementation, and list it in all. Package mutators
// writes to the resources.
package operator

import (
	"cmp"
	"context"
	"fmt"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Operator models one operator.
type Operator interface {
	// Config returns the config that a resource gives its brokers. It is nil for a resource of another
	// kind, and if that is not modeled.
	Config(resource *document.Node) *broker.Config
	// Brokers returns each kind of broker pod of a resource, or nil likewise. namespace applies to a
	// resource that names none.
	Brokers(ctx context.Context, resource *document.Node, namespace string, state surroundings.Surroundings) []*Pods
	// RollCommand returns a shell command or comment that makes the operator restart the pods of parent.
	// It is empty if the operator is not theirs, or has no special way.
	RollCommand(owner *catalogue.Owner, parent verdict.Object, role catalogue.Role) string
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

// RollCommand returns a shell command, or else a shell comment, that makes the operator of a pod or of
// a template roll its pods. An operator has checks of its own, and evicting its pods would race with
// them. The result is empty if they have no operator.
func RollCommand(w *workload.Workload) string {
	owner := w.MadeBy()
	if owner == nil {
		if parent := workload.ControllerOf(w.Root); parent != nil && w.Pod != w.Root {
			return fmt.Sprintf("# restart it through the operator of its owner, %s %q", parent.Get("kind").Text(), parent.Get("name").Text())
		}
		return ""
	}
	parent, role := w.Object, w.Processes[0].Role
	if w.Pod == w.Root {
		parent = workload.OwnerOf(w.Root)
		parent.Namespace = w.Object.Namespace
	}
	if !role.Serves() && parent.Kind != podSet {
		return "" // these pods hold no data, and their workload may be restarted like any other
	}
	for _, one := range all {
		if command := one.RollCommand(owner, parent, role); command != "" {
			return command
		}
	}
	return fmt.Sprintf("# add or change an annotation in %s of the %s; %s then rolls the pods", cmp.Or(owner.Annotations, "the pod template"), owner.Resource, owner.Operator)
}

func kubectl(in verdict.Object, arguments string) string {
	return "kubectl -n " + in.Namespace + " " + arguments
}

// podsOnly is an operator whose brokers are only known from their pods.
type podsOnly struct{}

func (podsOnly) Config(*document.Node) *broker.Config { return nil }

func (podsOnly) Brokers(context.Context, *document.Node, string, surroundings.Surroundings) []*Pods {
	return nil
}
