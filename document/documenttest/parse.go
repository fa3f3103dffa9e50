// Package documenttest provides document helpers for tests.
package documenttest

import (
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/document"
)

// Reporter is the subset of testing.TB and rapid.T that Parse uses.
type Reporter interface {
	Helper()
	Fatal(args ...any)
}

// Parse converts a YAML manifest to JSON, as the API server would receive it, and parses that.
func Parse(t Reporter, manifest string) *document.Node {
	t.Helper()
	data, err := yaml.YAMLToJSON([]byte(manifest))
	if err != nil {
		t.Fatal(err)
	}
	root, err := document.ParseJSON(data)
	if err != nil {
		t.Fatal(err)
	}
	return root
}
