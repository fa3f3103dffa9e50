package policies

import (
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/mesh"
)

// allModes are the values of Rule.Modes.
var allModes = []mesh.Mode{mesh.SidecarMode, mesh.AmbientMode, mesh.NoMesh}

// excludedModes returns the modes in which the rule does not apply.
func (r *Rule) excludedModes() []mesh.Mode {
	return slices.DeleteFunc(slices.Clone(allModes), func(mode mesh.Mode) bool { return slices.Contains(r.Modes, mode) })
}

// validateModes checks that a rule only restricts its modes if its subjects have one.
func (r *Rule) validateModes() error {
	for _, mode := range r.Modes {
		if !slices.Contains(allModes, mode) {
			return fmt.Errorf("custom.modes: unknown mode %q; use sidecar, ambient or none", mode)
		}
	}
	for _, subject := range r.Subjects {
		if _, ok := classOf(subject).Row(facts.MeshModeFact); !ok && len(r.excludedModes()) > 0 {
			return fmt.Errorf("custom.modes: the subject %s has no fact %s, so the rule applies in all modes", subject, facts.MeshModeFact)
		}
	}
	return nil
}

// restrictedTo adds a custom rule's modes to each of its guards. The bodies of built-in rules have
// these conditions themselves, so that OPA and conftest give the same results; a test checks that.
func (o outline) restrictedTo(rule *Rule) outline {
	var conditions []condition
	for _, mode := range rule.excludedModes() {
		conditions = append(conditions, condition{Fact: facts.MeshModeFact, Value: string(mode)})
	}
	if conditions == nil {
		return o
	}
	restricted := outline{Facts: append(slices.Clone(o.Facts), facts.MeshModeFact)}
	for _, guard := range o.Guards {
		restricted.Guards = append(restricted.Guards, slices.Concat(guard, conditions))
	}
	return restricted
}
