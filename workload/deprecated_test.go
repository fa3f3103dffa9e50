package workload

import (
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// This is how a program written against 976e3f8 recognizes a pod.
func TestDeprecatedNamesRecognizeAPod(t *testing.T) {
	pod, err := document.ReadText(`{apiVersion: v1, kind: Pod, metadata: {name: zk}, spec: {hostNetwork: true, containers: [{name: zk, image: "zookeeper:3.9"}]}}`)
	if err != nil {
		t.Fatal(err)
	}
	w := BuiltIn().Recognise(t.Context(), pod, "events", surroundings.None{})
	if w == nil || w.Processes[0].Role != ZooKeeper {
		t.Fatalf("recognized %+v, want ZooKeeper", w)
	}
	if got := InMesh(t.Context(), w, surroundings.None{}).Answer; got != No {
		t.Errorf("InMesh = %q for a hostNetwork pod", got)
	}
	if got := w.ExpectedSidecar(); got != NoSidecar {
		t.Errorf("ExpectedSidecar = %q", got)
	}
}
