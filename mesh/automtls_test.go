package mesh

import (
	"testing"

	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

func TestPlainClientsIgnoresWorkloadPolicies(t *testing.T) {
	const (
		off      = `}, "spec": {"mtls": {"mode": "DISABLE"}}`
		strict   = `}, "spec": {"mtls": {"mode": "STRICT"}}`
		ofPods   = `}, "spec": {"selector": {"matchLabels": {"app": "kafka"}}, "mtls": {"mode": "DISABLE"}}`
		strictly = `}, "spec": {"selector": {"matchLabels": {"app": "kafka"}}, "mtls": {"mode": "STRICT"}}`
	)
	for _, test := range []struct {
		name    string
		objects []string
		known   surroundings.Knowledge
		policy  string
	}{
		{"no policies", nil, surroundings.Absent, ""},
		{"DISABLE for the namespace", []string{policy("kafka", "default", off)}, surroundings.Found, "default"},
		{"a workload policy does not override that", []string{policy("kafka", "default", off), policy("kafka", "pods", strictly)}, surroundings.Found, "default"},
		{"DISABLE for the mesh", []string{policy("istio-system", "mesh", off)}, surroundings.Found, "mesh"},
		{"the namespace overrides that", []string{policy("istio-system", "mesh", off), policy("kafka", "default", strict)}, surroundings.Absent, ""},
		{"DISABLE only in a workload policy", []string{policy("kafka", "pods", ofPods)}, surroundings.Absent, ""},
		{"two policies disagree", []string{policy("kafka", "a", strict), policy("kafka", "b", off)}, surroundings.Unknown, "a"},
		{"DISABLE in another namespace", []string{policy("other", "default", off)}, surroundings.Absent, ""},
		{"auto mTLS is disabled", []string{meshConfig("istio-system", "istio", "enableAutoMtls: false"), policy("kafka", "default", strict)}, surroundings.Found, ""},
		{"auto mTLS is disabled in one revision", []string{meshConfig("istio-system", "istio", ""), meshConfig("istio-system", "istio-canary", "enableAutoMtls: false")}, surroundings.Found, ""},
		{"auto mTLS is enabled", []string{meshConfig("istio-system", "istio", "enableAutoMtls: true")}, surroundings.Absent, ""},
		{"an unparsable mesh config", []string{meshConfig("istio-system", "istio", "enableAutoMtls: maybe")}, surroundings.Absent, ""},
		{"not a mesh ConfigMap", []string{meshConfig("other", "istio", "enableAutoMtls: false")}, surroundings.Absent, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			by, known := PlainClients(t.Context(), surroundingstest.Files(t, test.objects...), "kafka")
			if name := by.Policy.Root.At("metadata", "name").Text(); known != test.known || name != test.policy {
				t.Errorf("got knowledge %d by %q", known, name)
			}
		})
	}
}

// meshConfig returns the YAML of a mesh ConfigMap.
func meshConfig(namespace, name, text string) string {
	return "{apiVersion: v1, kind: ConfigMap, metadata: {name: " + name + ", namespace: " + namespace + "}, data: {mesh: '" + text + "'}}"
}
