// Package migration shows cluster state and pods as they will be after namespaces have moved to
// ambient mode, or after a restart has changed a pod's mode, so that the ordinary rules can check the
// move before it is made.
package migration

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// Ambient lists the namespaces that are assumed to have moved. The zero value changes nothing.
type Ambient []string

// Assumption describes the move as a clause, or returns "" if there is none.
func (a Ambient) Assumption() string {
	const labels = " the label " + mesh.DataplaneModeLabel + "=ambient and no injection label, and "
	switch names := slices.Compact(slices.Sorted(slices.Values(a))); len(names) {
	case 0:
		return ""
	case 1:
		return "namespace " + names[0] + " has" + labels + "its pods have restarted"
	default:
		return "namespaces " + strings.Join(names, ", ") + " have" + labels + "their pods have restarted"
	}
}

// Validate returns an error for a namespace that state does not have. A misspelled name would
// otherwise pass for a safe move.
func (a Ambient) Validate(ctx context.Context, state surroundings.Surroundings) error {
	for _, name := range a {
		switch _, known := state.Namespace(ctx, name); {
		case known == surroundings.Absent:
			return fmt.Errorf("namespace %q does not exist", name)
		case known != surroundings.Found:
			return fmt.Errorf("namespace %q not found; correct the name, or add its Namespace with --context-file", name)
		}
	}
	return nil
}

// Labels returns the labels of a namespace after the move. It does not modify labels.
func (a Ambient) Labels(namespace string, labels map[string]string) map[string]string {
	if !slices.Contains(a, namespace) {
		return labels
	}
	moved := map[string]string{}
	maps.Copy(moved, labels)
	delete(moved, mesh.InjectionLabel)
	delete(moved, mesh.RevisionLabel)
	moved[mesh.DataplaneModeLabel] = "ambient"
	return moved
}

// State returns a view of state after the move.
func (a Ambient) State(state surroundings.Surroundings) surroundings.Surroundings {
	if len(a) == 0 {
		return state
	}
	return &view{state, a}
}

type view struct {
	surroundings.Surroundings
	moved Ambient
}

// Unwrap also lets surroundings.PodsWith see the pods that run now, whose mesh identity is at stake.
func (v *view) Unwrap() surroundings.Surroundings { return v.Surroundings }

func (v *view) Namespace(ctx context.Context, name string) (surroundings.Namespace, surroundings.Knowledge) {
	namespace, known := v.Surroundings.Namespace(ctx, name)
	namespace.Labels = v.moved.Labels(name, namespace.Labels)
	return namespace, known
}

// Objects restarts the pods among manifests, where the rules look up operators.
func (v *view) Objects(ctx context.Context, kind surroundings.Kind, namespace string) ([]surroundings.Object, bool) {
	all, complete := v.Surroundings.Objects(ctx, kind, namespace)
	if kind != podKind || !slices.Contains(v.moved, namespace) {
		return all, complete
	}
	all = slices.Clone(all)
	for i := range all {
		all[i].Root = v.moved.Restart(ctx, all[i].Root, namespace)
	}
	return all, complete
}

// Object returns the same pods as Objects.
func (v *view) Object(ctx context.Context, kind surroundings.Kind, namespace, name string) (surroundings.Object, surroundings.Knowledge) {
	found, known := v.Surroundings.Object(ctx, kind, namespace, name)
	if known == surroundings.Found {
		found.Root = v.moved.Restart(ctx, found.Root, namespace)
	}
	return found, known
}
