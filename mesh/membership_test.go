package mesh_test

import (
	"context"
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// namespaceLabels are the labels of namespace kafka. If nil, the namespace is unknown.
type namespaceLabels map[string]string

// namespaceState is cluster state that knows only namespace kafka.
type namespaceState struct {
	surroundings.None
	kafka namespaceLabels
}

func (w namespaceState) Namespace(context.Context, string) (surroundings.Namespace, surroundings.Knowledge) {
	if w.kafka == nil {
		return surroundings.Namespace{}, surroundings.Unknown
	}
	return surroundings.Namespace{Labels: w.kafka}, surroundings.Found
}

func TestMembershipMatchesTheInjector(t *testing.T) {
	enabled := namespaceLabels{"istio-injection": "enabled"}
	tests := []struct {
		name   string
		pod    string
		state  namespaceLabels
		answer mesh.Answer
		reason string
		path   string
	}{
		{"an enabled namespace", "spec: {}", enabled,
			mesh.Yes, "namespace kafka has the label istio-injection=enabled", ""},
		{"a disabled namespace overrides the pod's label", "metadata: {labels: {sidecar.istio.io/inject: 'true'}}", namespaceLabels{"istio-injection": "disabled"},
			mesh.No, "namespace kafka has the label istio-injection=disabled", ""},
		{"a namespace with a revision", "spec: {}", namespaceLabels{"istio.io/rev": "canary"},
			mesh.Yes, "namespace kafka has the label istio.io/rev=canary", ""},
		{"istio-injection overrides the revision label", "spec: {}", namespaceLabels{"istio-injection": "disabled", "istio.io/rev": "canary"},
			mesh.No, "namespace kafka has the label istio-injection=disabled", ""},
		{"an unlabeled namespace", "spec: {}", namespaceLabels{},
			mesh.No, "neither namespace kafka nor the pod enables sidecar injection", ""},
		{"an ambient namespace", "spec: {}", namespaceLabels{"istio.io/dataplane-mode": "ambient"},
			mesh.No, "namespace kafka is in ambient mode, which has no sidecars", ""},
		{"a pod label in an unlabeled namespace", "metadata: {labels: {sidecar.istio.io/inject: 'true'}}", namespaceLabels{},
			mesh.Yes, `the pod's label sidecar.istio.io/inject is "true"`, `metadata.labels["sidecar.istio.io/inject"]`},
		{"an annotation is not enough in an unlabeled namespace", "metadata: {annotations: {sidecar.istio.io/inject: 'true'}}", namespaceLabels{},
			mesh.No, "neither namespace kafka nor the pod enables sidecar injection", ""},
		{"a pod revision label in an unlabeled namespace", "metadata: {labels: {istio.io/rev: canary}}", namespaceLabels{},
			mesh.Yes, `the pod's label istio.io/rev is "canary"`, `metadata.labels["istio.io/rev"]`},
		{"opted out by label", "metadata: {labels: {sidecar.istio.io/inject: 'false'}}", enabled,
			mesh.No, `the pod's label sidecar.istio.io/inject is "false"`, `metadata.labels["sidecar.istio.io/inject"]`},
		{"opted out by annotation", "metadata: {annotations: {sidecar.istio.io/inject: 'false'}}", enabled,
			mesh.No, `the pod's annotation sidecar.istio.io/inject is "false"`, `metadata.annotations["sidecar.istio.io/inject"]`},
		{"the label overrides the annotation", "metadata: {labels: {sidecar.istio.io/inject: 'true'}, annotations: {sidecar.istio.io/inject: 'false'}}", enabled,
			mesh.Yes, "namespace kafka has the label istio-injection=enabled", ""},
		{"the host's network", "spec: {hostNetwork: true}", enabled,
			mesh.No, "the pod uses hostNetwork", "spec.hostNetwork"},
		{"an injected proxy", "{metadata: {labels: {sidecar.istio.io/inject: 'false'}}, spec: {containers: [{name: kafka}, {name: istio-proxy}]}}", namespaceLabels{},
			mesh.Yes, "the pod has an istio-proxy container", "spec.containers[1]"},
		{"an unknown namespace", "spec: {}", nil,
			mesh.Unknown, "the labels of namespace kafka are unknown", ""},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			proxy := mesh.FindSidecar(documenttest.Parse(t, test.pod))
			got := mesh.Of(t.Context(), proxy, "kafka", namespaceState{kafka: test.state})
			if got.Answer != test.answer || got.Reason != test.reason {
				t.Errorf("got %s, because %s; want %s, because %s", got.Answer, got.Reason, test.answer, test.reason)
			}
			if path := got.Node.Path(proxy.Pod); path != test.path {
				t.Errorf("the deciding node is %q, want %q", path, test.path)
			}
		})
	}
}

func TestMembershipInSpecialNamespaces(t *testing.T) {
	proxy := mesh.FindSidecar(documenttest.Parse(t, "spec: {}"))
	if got := mesh.Of(t.Context(), proxy, "kube-system", namespaceState{kafka: namespaceLabels{"istio-injection": "enabled"}}); got.Answer != mesh.No {
		t.Errorf("kube-system: got %s, because %s", got.Answer, got.Reason)
	}
	if got := mesh.Of(t.Context(), proxy, "", namespaceState{kafka: namespaceLabels{}}); got.Answer != mesh.Unknown {
		t.Errorf("no namespace: got %s, because %s", got.Answer, got.Reason)
	}
}

func TestPodLabelOverridesAmbientMode(t *testing.T) {
	ambient := namespaceLabels{"istio.io/dataplane-mode": "ambient"}
	for _, test := range []struct {
		pod       string
		namespace namespaceLabels
		want      bool
	}{
		{"spec: {}", ambient, true},
		{"spec: {}", namespaceLabels{}, false},
		{"metadata: {labels: {istio.io/dataplane-mode: none}}", ambient, false},
		{"metadata: {labels: {istio.io/dataplane-mode: ambient}}", namespaceLabels{}, true},
		{"spec: {hostNetwork: true}", ambient, false},
	} {
		if got := mesh.InAmbient(documenttest.Parse(t, test.pod), test.namespace); got != test.want {
			t.Errorf("%s in %v: got %t", test.pod, test.namespace, got)
		}
	}
}
