package e2e

// Proves: mutators/resource_identity.go mutators/resource_identity_koperator.go mutators/principal_builder_operator.go catalogue/distributions/koperator-kafka.yaml

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestMeshIdentityOnSimulatedKoperator(t *testing.T) {
	operated{resource: "koperator-resource.yaml", pods: "koperator-pods.yaml", port: 29092, configure: asKoperator}.proves(t,
		prove(t, identities, "Koperator (**simulated**): one listener uses mesh identity, and the operator's clients keep their certificates"))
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
		if kind == "ssl" {
			c.present(name)
			c.demand(name)
		}
	}
	c.among("controller", 29093, "internal")
}
