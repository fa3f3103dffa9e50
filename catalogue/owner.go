package catalogue

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"

	"github.com/sluice-dev/sluice/document"
)

// Owner is the operator that generates a distribution's pods. It reconciles some pod fields, so
// changing one of those causes a restart loop.
type Owner struct {
	// Operator is the operator's display name.
	Operator string `json:"operator" yaml:"operator"`
	// Labels lists label keys, one of which the operator sets on its pods. A pod with none of them
	// is not operator-managed.
	Labels []string `json:"labels" yaml:"labels"`
	// Resource is the kind of custom resource to edit instead of the pod.
	Resource string `json:"resource" yaml:"resource"`
	// Properties is the resource field that sets server properties.
	Properties string `json:"properties" yaml:"properties"`
	// Annotations is the resource field that sets pod annotations.
	Annotations string `json:"annotations" yaml:"annotations"`
	// Fields maps properties to their dedicated resource fields.
	Fields map[string]string `json:"fields,omitempty" yaml:"fields"`
	// Identity explains how to enable mesh identity on the operator's brokers, or what prevents it.
	Identity string `json:"identity,omitempty" yaml:"identity"`
	// Ports lists the ports of the operator's internal listeners, which the resource cannot change.
	Ports []int `json:"ports,omitempty" yaml:"ports"`
	// Rack describes where the operator names a rack variable that it does not set itself.
	Rack *RackVariable `json:"rack,omitempty" yaml:"rack"`
	// Compares lists the pod fields that the operator reconciles if they are present, including
	// everything below them. Paths are relative to the pod, and "*" matches any text or list item.
	Compares []FieldPath `json:"compares,omitempty" yaml:"compares"`
}

// RackVariable describes where an operator refers to a pod variable that it does not set itself.
type RackVariable struct {
	// File is the properties file in the pod, and Property is the property whose value refers to
	// the variable.
	File     string `json:"file" yaml:"file"`
	Property string `json:"property" yaml:"property"`
	// Reference is a regular expression for that value, with one capture group for the variable
	// name.
	Reference string `json:"reference" yaml:"reference"`

	compiled *regexp.Regexp
}

// Of returns the name of the variable that a value refers to, or "".
func (r *RackVariable) Of(value string) string {
	if r == nil {
		return ""
	}
	if found := r.compiled.FindStringSubmatch(value); found != nil {
		return found[1]
	}
	return ""
}

func (r *RackVariable) prepare() (err error) {
	if !path.IsAbs(r.File) || r.Property == "" {
		return errors.New("owner.rack: an absolute file path and a property are required")
	}
	if r.compiled, err = regexp.Compile(r.Reference); err != nil || r.compiled.NumSubexp() != 1 {
		return fmt.Errorf("owner.rack.reference: %q must be a regular expression with one capture group", r.Reference)
	}
	return nil
}

// FieldPath is the path of a field, with one element per key or item.
type FieldPath []string

func (o *Owner) prepare() error {
	if o.Operator == "" || len(o.Labels) == 0 || o.Resource == "" || o.Properties == "" || o.Annotations == "" {
		return errors.New("owner: operator, labels, resource, properties and annotations are required")
	}
	for i, path := range o.Compares {
		if len(path) == 0 || path[0] != "metadata" && path[0] != "spec" {
			return fmt.Errorf("owner.compares[%d]: the path must start with metadata or spec", i)
		}
	}
	if o.Rack != nil {
		return o.Rack.prepare()
	}
	return nil
}

// Made reports whether the operator generated a pod.
func (o *Owner) Made(pod *document.Node) bool {
	return slices.ContainsFunc(o.Labels, func(key string) bool { return pod.At("metadata", "labels", key) != nil })
}

// ComparesNode reports whether a node of the pod is at or below a field that the operator
// reconciles.
func (o *Owner) ComparesNode(pod, node *document.Node) bool {
	var steps []string
	for at := node; at != pod; at = at.Parent() {
		if at == nil {
			return false // not part of the pod
		}
		steps = append(steps, at.Key)
	}
	slices.Reverse(steps)
	return o.ComparesField(steps)
}

// ComparesField reports whether a path is at or below a field that the operator reconciles.
func (o *Owner) ComparesField(steps FieldPath) bool {
	return slices.ContainsFunc(o.Compares, func(path FieldPath) bool {
		for i, step := range path[:min(len(path), len(steps))] {
			if !NewPattern(step).Matches(steps[i]) {
				return false
			}
		}
		return len(steps) >= len(path)
	})
}
