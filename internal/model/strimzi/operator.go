// Package strimzi models the Strimzi Cluster Operator: which resources it manages, and the pods,
// Services and connections that it creates for them.
package strimzi

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Operator is a Cluster Operator: its Deployment, or one of its pods.
type Operator struct {
	operated.Installed
	Pod, Container *document.Node
}

// ReadOperator returns nil for an object that does not run the Cluster Operator. namespace applies
// to an object that names none.
func ReadOperator(object surroundings.Object, namespace string) *Operator {
	commands := workload.Commands(object.Root, surroundings.StrimziOperatorScript)
	if len(commands) == 0 {
		return nil
	}
	w := workload.Outline(object.Root, namespace)
	if w == nil {
		return nil
	}
	return &Operator{Installed: operated.Installed{Object: object, Namespace: w.Object.Namespace}, Pod: w.Pod, Container: commands[0].Container}
}

// Operators returns the visible Cluster Operators that are known to watch a namespace.
func Operators(ctx context.Context, around surroundings.Surroundings, namespace string) (all []Operator) {
	for _, kind := range []surroundings.Kind{surroundings.Deployment, {Name: "Pod"}} {
		for _, home := range around.NamespacesWith(kind, "") {
			objects, _ := around.Objects(ctx, kind, home)
			for _, object := range objects {
				if operator := ReadOperator(object, home); operator != nil && operator.Watches(namespace) {
					all = append(all, *operator)
				}
			}
		}
	}
	return all
}

// Managers returns those that are known to reconcile a resource in a namespace.
func Managers(ctx context.Context, around surroundings.Surroundings, resource *document.Node, namespace string) []Operator {
	return slices.DeleteFunc(Operators(ctx, around, namespace), func(o Operator) bool { return !o.Manages(resource, namespace) })
}

// Watches reports whether the operator is known to watch a namespace.
func (o *Operator) Watches(namespace string) bool {
	value, known := o.variable("STRIMZI_NAMESPACE")
	if !known {
		return false
	}
	watched := strings.FieldsFunc(value, func(r rune) bool { return r == ',' || r == ' ' || r == '\n' })
	if len(watched) == 0 && document.EnvEntry(o.Container, "STRIMZI_NAMESPACE").At("valueFrom", "fieldRef", "fieldPath").Text() == "metadata.namespace" {
		return namespace == "" // neither object names its namespace
	}
	return len(watched) == 0 || slices.Contains(watched, "*") || slices.Contains(watched, namespace)
}

// Manages reports whether the operator is known to reconcile a resource in a namespace.
func (o *Operator) Manages(resource *document.Node, namespace string) bool {
	value, known := o.variable("STRIMZI_CUSTOM_RESOURCE_SELECTOR")
	selector, err := labels.Parse(value)
	return slices.Contains(Kinds, surroundings.KindOf(resource)) && known && err == nil && o.Watches(namespace) && selector.Matches(labels.Set(surroundings.Labels(resource.At("metadata", "labels"))))
}

// variable resolves an environment variable of the operator. Its own manifests use the pod's
// namespace, and OLM uses a pod annotation.
func (o *Operator) variable(name string) (value string, known bool) {
	entry := document.EnvEntry(o.Container, name)
	source := entry.Get("valueFrom")
	if source == nil {
		return entry.Get("value").Text(), true
	}
	path := source.At("fieldRef", "fieldPath").Text()
	if key, ok := strings.CutPrefix(path, "metadata.annotations['"); ok {
		annotation := o.Pod.At("metadata", "annotations", strings.TrimSuffix(key, "']"))
		return annotation.Text(), annotation != nil
	}
	return o.Namespace, path == "metadata.namespace"
}
