// Package rulelint finds Rego that compiles, but can never report what its author meant.
//
// These are warnings wherever a bundle has a rule that works, because earlier releases loaded such
// bundles, and an error would take the working rules away from a running webhook.
package rulelint

import (
	"fmt"

	"github.com/open-policy-agent/opa/v1/ast"
)

// Notes holds warnings. The released types of package policies embed it under an unexported name, so
// that they carry warnings without gaining an exported one.
type Notes struct{ list []error }

// NotesOf returns notes with the given warnings.
func NotesOf(warnings []error) Notes { return Notes{warnings} }

func (n Notes) warnings() []error { return n.list }

// Warnings returns the warnings of a *policies.Bundle or a *policies.TestReport.
func Warnings(of interface{ warnings() []error }) []error { return of.warnings() }

func errorAt(at *ast.Location, format string, arguments ...any) error {
	return fmt.Errorf("%s:%d: %s", at.File, at.Row, fmt.Sprintf(format, arguments...))
}
