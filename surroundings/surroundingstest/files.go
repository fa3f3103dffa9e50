// Package surroundingstest provides cluster state for tests.
package surroundingstest

import (
	"context"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// Files returns cluster state with the objects in the given YAML or JSON texts, each of which may
// hold several. The mesh's root namespace is istio-system.
func Files(t testing.TB, texts ...string) *surroundings.Files {
	t.Helper()
	files := surroundings.NewFiles("istio-system", "")
	for _, text := range texts {
		for doc, err := range document.Read(document.NewFile("world.yaml", []byte(text))) {
			if err != nil {
				t.Fatal(err)
			}
			if err := files.Add(doc); err != nil {
				t.Fatal(err)
			}
		}
	}
	return files
}

// Whole treats Files as the complete cluster state.
type Whole struct{ *surroundings.Files }

// Unwrap returns the equivalent view of the files.
func (w Whole) Unwrap() surroundings.Surroundings {
	return surroundings.Whole(w.Files, surroundings.Absent)
}

// Object returns Absent for an object that is not in the files.
func (w Whole) Object(ctx context.Context, kind surroundings.Kind, namespace, name string) (surroundings.Object, surroundings.Knowledge) {
	return w.Unwrap().Object(ctx, kind, namespace, name)
}

// Objects returns the objects as a complete list, unless it has gaps.
func (w Whole) Objects(ctx context.Context, kind surroundings.Kind, namespace string) (objects []surroundings.Object, complete bool) {
	return w.Unwrap().Objects(ctx, kind, namespace)
}
