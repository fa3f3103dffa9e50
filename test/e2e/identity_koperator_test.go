package e2e

// Proves: mutators/resource_identity.go mutators/resource_identity_koperator.go mutators/resource_drift.go mutators/principal_builder_operator.go catalogue/distributions/koperator-kafka.yaml

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestMeshIdentityOnSimulatedKoperator(t *testing.T) {
	operated{resource: "koperator-resource.yaml", pods: "koperator-pods.yaml", port: 29092, servicePerPod: true, configure: asKoperator, settled: keptByKoperator}.proves(t,
		prove(t, identities, "Koperator (**simulated**): one listener uses mesh identity, and the operator's clients keep their certificates"))
}

// keptByKoperator checks the two fields that Istio overwrites by default. Koperator would replace such
// a pod forever.
func keptByKoperator(t *testing.T, namespace string, pods []string) {
	t.Helper()
	for _, name := range pods {
		pod, err := getPod(t.Context(), namespace, name)
		if err != nil {
			t.Fatal(err)
		}
		at := slices.IndexFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == "kafka" })
		if probe, port := pod.Spec.Containers[at].ReadinessProbe, pod.Annotations["prometheus.io/port"]; probe.TCPSocket == nil || port != "9020" {
			t.Errorf("%s has the probe %v and the Prometheus port %s", name, probe, port)
		}
	}
}

// asKoperator simulates the broker config from pkg/resources/kafka/configmap.go of adobe/koperator:
// the operator's properties follow readOnlyConfig and override it.
func asKoperator(t *testing.T, c *configuration, resource *unstructured.Unstructured) {
	t.Helper()
	written, _, _ := unstructured.NestedString(resource.Object, "spec", "readOnlyConfig")
	c.add("%s", strings.TrimSpace(written))
	described, _, err := unstructured.NestedSlice(resource.Object, "spec", "listenersConfig", "internalListeners")
	if err != nil || len(described) == 0 {
		t.Fatalf("the resource has no listeners: %v", err)
	}
	for _, one := range described {
		listener := one.(map[string]any)
		name, kind := listener["name"].(string), listener["type"].(string)
		c.listen(name, numberIn(t, listener, "containerPort"), strings.ToUpper(kind))
		if listener["usedForControllerCommunication"] == true {
			c.advertised = c.advertised[:len(c.advertised)-1]
		}
		c.listeners[len(c.listeners)-1] = strings.Replace(c.listeners[len(c.listeners)-1], "0.0.0.0", "", 1)
		if kind == "ssl" {
			c.present(name)
			c.demand(name)
		}
	}
	c.among("controller", 29093, "internal")
}
