package audit

import (
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/internal/system"
)

// istio-cni enrolls the pods of one template one by one, and changes no label.
func TestEnrolledPodsAreAnotherVariant(t *testing.T) {
	variant := func(annotations string) string {
		return system.MeshVariant(documenttest.Parse(t, "metadata: {labels: {app: kafka}, annotations: {"+annotations+"}}"))
	}
	if variant("ambient.istio.io/redirection: enabled") == variant("") {
		t.Error("a pod in ambient mode stands for one outside the mesh")
	}
	if variant("example.com/checksum: abc") != variant("") {
		t.Error("an unrelated annotation splits a workload")
	}
}
