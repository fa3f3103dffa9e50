package policies

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/open-policy-agent/opa/v1/ast"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/mesh"
)

// possibleIn reports whether a rule body's comparisons allow a subject in the given mode.
func possibleIn(mode mesh.Mode, body ast.Body) bool {
	sidecar := string(mesh.AnswerOf(mode == mesh.SidecarMode))
	values := map[string]string{facts.MeshModeFact: string(mode), "in_mesh": sidecar, "namespace_in_mesh": sidecar}
	return !slices.ContainsFunc(body, func(expr *ast.Expr) bool {
		c, ok := conditionOf(expr)
		value, decided := values[c.Fact]
		return ok && decided && (c.Value == value) != c.Equal
	})
}

var sidecarWords = regexp.MustCompile(`sidecar|istio-proxy`)

// modes checks that custom.modes lists exactly the modes in which the rule can report a finding.
func (l *linter) modes(module *ast.Module) {
	top := &ast.Location{File: l.name, Row: 1}
	if len(l.rule.Modes) == 0 {
		l.complain(top, "custom.modes is missing")
	}
	if err := l.rule.validateModes(); err != nil {
		l.complain(top, "%v", err)
	}
	for _, mode := range allModes {
		listed, possible := slices.Contains(l.rule.Modes, mode), false
		for _, rule := range module.Rules {
			if !possibleIn(mode, rule.Body) {
				continue
			}
			if possible = true; !listed {
				l.complain(rule.Location, "a finding is possible in mode %s, which custom.modes does not list: compare in_mesh or mesh_mode", mode)
			}
			// The mode of a connection is the client's, and the server may still have a sidecar.
			if mode == mesh.AmbientMode && l.known(facts.MeshModeFact) && !slices.Contains(l.rule.Subjects, facts.Connection) && sidecarWords.MatchString(rule.Head.String()) {
				l.complain(rule.Location, "the finding mentions a sidecar, but is possible in ambient mode")
			}
		}
		if listed && !possible {
			l.complain(top, "custom.modes lists %s, but no finding is possible in that mode", mode)
		}
	}
}

func TestCustomRulesRunOnlyInTheirModes(t *testing.T) {
	const rule = `package acme

# METADATA
# title: Always
# custom:
#   rule: acme/always
#   subjects: [broker]
#   MODES
findings contains {"rule": "acme/always", "fact": "container", "message": "found"} if true
`
	namespaces := map[string]string{"sidecar": "istio-injection: enabled", "ambient": "istio.io/dataplane-mode: ambient", "none": ""}
	for modes, want := range map[string][]string{
		"severity: info":         {"ambient", "none", "sidecar"},
		"modes: [ambient]":       {"ambient"},
		"modes: [sidecar, none]": {"none", "sidecar"},
	} {
		directory := t.TempDir()
		if err := os.WriteFile(filepath.Join(directory, "always.rego"), []byte(strings.Replace(rule, "MODES", modes, 1)), 0o644); err != nil {
			t.Fatal(err)
		}
		bundle, err := Load(directory)
		if err != nil {
			t.Fatal(err)
		}
		engine := New()
		engine.Use(bundle)
		for mode, labels := range namespaces {
			w, _ := factstest.Recognised(t, factstest.PodOf("", "containers: ["+factstest.Kafka+"]"))
			state := factstest.Described(t, "apiVersion: v1\nkind: Namespace\nmetadata: {name: "+w.Object.Namespace+", labels: {"+labels+"}}")
			findings, err := engine.Judge(t.Context(), w, state)
			if err != nil {
				t.Fatal(err)
			}
			if found := slices.ContainsFunc(findings, func(f Finding) bool { return f.Rule == "acme/always" }); found != slices.Contains(want, mode) {
				t.Errorf("with %q, in mode %s: found is %t", modes, mode, found)
			}
		}
	}
}
