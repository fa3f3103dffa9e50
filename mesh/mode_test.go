package mesh_test

import (
	"slices"
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/mesh"
)

func TestModesFollowTheInjectorAndIstioCNI(t *testing.T) {
	const sidecar, ambient, none = mesh.SidecarMode, mesh.AmbientMode, mesh.NoMesh
	enrolled := namespaceLabels{"istio.io/dataplane-mode": "ambient"}
	for _, test := range []struct {
		name, pod string
		namespace namespaceLabels
		want      []mesh.Mode
	}{
		{"an ambient namespace", "spec: {}", enrolled, []mesh.Mode{ambient}},
		{"an unlabeled namespace", "spec: {}", namespaceLabels{}, []mesh.Mode{none}},
		{"none opts out", "metadata: {labels: {istio.io/dataplane-mode: none}}", enrolled, []mesh.Mode{none}},
		{"other values do not", "metadata: {labels: {istio.io/dataplane-mode: disabled}}", enrolled, []mesh.Mode{ambient}},
		{"declining a sidecar does not", "metadata: {labels: {sidecar.istio.io/inject: 'false'}}", enrolled, []mesh.Mode{ambient}},
		{"a sidecar takes precedence", "metadata: {labels: {sidecar.istio.io/inject: 'true'}}", enrolled, []mesh.Mode{sidecar}},
		{"both namespace labels", "spec: {}", namespaceLabels{"istio.io/dataplane-mode": "ambient", "istio.io/rev": "canary"}, []mesh.Mode{sidecar}},
		{"hostNetwork", "spec: {hostNetwork: true}", enrolled, []mesh.Mode{none}},
		{"a running pod that is not enrolled", "status: {podIP: 10.0.0.5}", enrolled, []mesh.Mode{none}},
		{"a running pod that is", "{metadata: {annotations: {ambient.istio.io/redirection: enabled}}, status: {podIP: 10.0.0.5}}", namespaceLabels{}, []mesh.Mode{ambient}},
		{"a pending enrollment", "{metadata: {annotations: {ambient.istio.io/redirection: pending}}, status: {podIP: 10.0.0.5}}", enrolled, []mesh.Mode{ambient, none}},
		{"an unknown namespace", "spec: {}", nil, []mesh.Mode{sidecar, ambient, none}},
		{"an ambient pod in an unknown namespace", "metadata: {labels: {istio.io/dataplane-mode: ambient}}", nil, []mesh.Mode{sidecar, ambient}},
		{"no sidecar in an unknown namespace", "metadata: {labels: {sidecar.istio.io/inject: 'false'}}", nil, []mesh.Mode{ambient, none}},
	} {
		t.Run(test.name, func(t *testing.T) {
			got := mesh.Of(t.Context(), mesh.FindSidecar(documenttest.Parse(t, test.pod)), "kafka", namespaceState{kafka: test.namespace})
			mode, meshed := mesh.UnknownMode, mesh.AnswerOf(!slices.Contains(test.want, none))
			if len(test.want) == 1 {
				mode = test.want[0]
			} else if meshed == mesh.No {
				meshed = mesh.Unknown
			}
			if !slices.Equal(got.Modes(), test.want) || got.Mode() != mode || got.Meshed() != meshed {
				t.Errorf("got the modes %v, mode %s and meshed %s; want %v, %s and %s", got.Modes(), got.Mode(), got.Meshed(), test.want, mode, meshed)
			}
		})
	}
}
