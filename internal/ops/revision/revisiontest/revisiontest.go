// Package revisiontest does for a fake API server what the StatefulSet controller does with revisions.
// test/apiserver checks the same against the real one.
package revisiontest

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Record stores the template as a ControllerRevision, and names it in the status of set.
func Record(t *testing.T, api client.Writer, set *appsv1.StatefulSet) {
	t.Helper()
	data, err := json.Marshal(map[string]any{"spec": map[string]any{"template": set.Spec.Template}})
	if err != nil {
		t.Fatal(err)
	}
	name := fmt.Sprintf("%s-%.5x", set.Name, sha256.Sum256(data))
	stored := &appsv1.ControllerRevision{ObjectMeta: metav1.ObjectMeta{Namespace: set.Namespace, Name: name}, Data: runtime.RawExtension{Raw: data}}
	if err := client.IgnoreAlreadyExists(api.Create(t.Context(), stored)); err != nil {
		t.Fatal(err)
	}
	if set.Status.UpdateRevision = name; set.Status.CurrentRevision == "" {
		set.Status.CurrentRevision = name
	}
}
