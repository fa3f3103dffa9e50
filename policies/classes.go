package policies

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/rules/subjects"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// classes lists all fact classes. A rule can use the facts in the table of its subject's class.
var classes = subjects.Classes()

// Classes returns all classes, processes first.
func Classes() []facts.Class { return slices.Clone(classes) }

// Subjects returns the names of all subjects, processes first.
func Subjects() []facts.Subject {
	var all []facts.Subject
	for i := range classes {
		all = append(all, classes[i].Subjects...)
	}
	return all
}

// classOf returns the class of a subject, or nil.
func classOf(name facts.Subject) *facts.Class {
	i := slices.IndexFunc(classes, func(c facts.Class) bool { return slices.Contains(c.Subjects, name) })
	if i < 0 {
		return nil
	}
	return &classes[i]
}

// observe returns the instances to check for a workload, processes first.
func observe(ctx context.Context, w *workload.Workload, state surroundings.Surroundings, missing []facts.Companion) []facts.Instance {
	return subjects.Public(ctx, &subjects.Input{Workload: w, State: state, Missing: missing})
}

// subjectsOf returns the instances to check for an object that runs no recognized process.
func subjectsOf(ctx context.Context, root *document.Node, namespace string, state surroundings.Surroundings, missing []facts.Companion) []facts.Instance {
	return subjects.Public(ctx, &subjects.Input{Home: facts.HomeOf(surroundings.Object{Root: root}, namespace), State: state, Missing: missing})
}

// containerOf returns the name of the container that a finding is about: the subject's own, or else
// the one that contains the fact.
func containerOf(s facts.Instance, fact *document.Node) string {
	if s, ok := s.(interface{ ContainerName() string }); ok {
		return s.ContainerName()
	}
	for node := fact; node != nil; node = node.Parent() {
		if list := node.Parent(); list != nil && slices.Contains([]string{"containers", "initContainers"}, list.Key) {
			return node.Get("name").Text()
		}
	}
	return ""
}
