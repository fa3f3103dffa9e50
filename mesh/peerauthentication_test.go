package mesh

import (
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

func policy(namespace, name, rest string) string {
	return `{"apiVersion": "security.istio.io/v1", "kind": "PeerAuthentication", "metadata": {"name": "` + name + `", "namespace": "` + namespace + `"` + rest + `}`
}

func TestPeerModePrecedence(t *testing.T) {
	const (
		strict     = `}, "spec": {"mtls": {"mode": "STRICT"}}`
		permissive = `}, "spec": {"mtls": {"mode": "PERMISSIVE"}}`
		unset      = `}, "spec": {"mtls": {"mode": "UNSET"}}`
		selected   = `}, "spec": {"selector": {"matchLabels": {"app": "kafka"}}, "mtls": {"mode": "DISABLE"}}`
		port       = `}, "spec": {"selector": {"matchLabels": {"app": "kafka"}}, "portLevelMtls": {"9092": {"mode": "DISABLE"}, "9093": {"mode": "UNSET"}}}`
		other      = `}, "spec": {"selector": {"matchLabels": {"app": "other"}}, "mtls": {"mode": "DISABLE"}}`
		portOfAll  = `}, "spec": {"mtls": {"mode": "STRICT"}, "portLevelMtls": {"9092": {"mode": "DISABLE"}}}`
		oldest     = `, "creationTimestamp": "2024-01-01T00:00:00Z"` + strict
		newer      = `, "creationTimestamp": "2025-01-01T00:00:00Z"` + permissive
	)
	tests := []struct {
		name     string
		policies []string
		port     int
		mode     string
		known    surroundings.Knowledge
		policy   string
	}{
		{"nothing described", nil, 9092, "", surroundings.Unknown, ""},
		{"namespace-wide", []string{policy("kafka", "default", strict)}, 9092, "STRICT", surroundings.Found, "default"},
		{"mesh-wide", []string{policy("istio-system", "mesh", strict)}, 9092, "STRICT", surroundings.Found, "mesh"},
		{"in another namespace", []string{policy("other", "default", strict)}, 9092, "", surroundings.Unknown, ""},
		{"the namespace overrides the mesh", []string{policy("istio-system", "mesh", strict), policy("kafka", "default", permissive)}, 9092, "PERMISSIVE", surroundings.Found, "default"},
		{"UNSET inherits from the mesh", []string{policy("istio-system", "mesh", strict), policy("kafka", "default", unset)}, 9092, "STRICT", surroundings.Found, "mesh"},
		{"selects the pod", []string{policy("kafka", "default", strict), policy("kafka", "kafka", selected)}, 9092, "DISABLE", surroundings.Found, "kafka"},
		{"selects another pod", []string{policy("kafka", "default", strict), policy("kafka", "kafka", other)}, 9092, "STRICT", surroundings.Found, "default"},
		{"for the port", []string{policy("kafka", "default", strict), policy("kafka", "kafka", port)}, 9092, "DISABLE", surroundings.Found, "kafka"},
		{"for another port", []string{policy("kafka", "default", strict), policy("kafka", "kafka", port)}, 9094, "STRICT", surroundings.Found, "default"},
		{"UNSET for the port", []string{policy("kafka", "default", strict), policy("kafka", "kafka", port)}, 9093, "STRICT", surroundings.Found, "default"},
		{"port-level without a selector", []string{policy("kafka", "default", portOfAll)}, 9092, "STRICT", surroundings.Found, "default"},
		{"a selector in the root namespace", []string{policy("istio-system", "kafka", selected)}, 9092, "", surroundings.Unknown, ""},
		{"the older one", []string{policy("kafka", "a", newer), policy("kafka", "b", oldest)}, 9092, "STRICT", surroundings.Found, "b"},
		{"two without creation timestamps", []string{policy("kafka", "a", permissive), policy("kafka", "b", strict)}, 9092, "", surroundings.Unknown, "a"},
		{"two that agree", []string{policy("kafka", "a", strict), policy("kafka", "b", strict)}, 9092, "STRICT", surroundings.Found, "a"},
	}
	labels := documenttest.Parse(t, `{"app": "kafka", "pod": "kafka-0"}`)
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			got, known := PeerMode(t.Context(), surroundingstest.Files(t, test.policies...), Inbound{Namespace: "kafka", Labels: labels, Port: test.port})
			if got.Mode != test.mode || known != test.known || got.Policy.Root.At("metadata", "name").Text() != test.policy {
				t.Errorf("got %s of %s, knowledge %d", got.Mode, got.Policy.Root.At("metadata", "name").Text(), known)
			}
			if known == surroundings.Found && got.Node.Text() != test.mode {
				t.Errorf("located at %v", got.Node)
			}
		})
	}
}

func TestPeerModeWithoutAPolicy(t *testing.T) {
	for _, namespace := range []string{"kafka", "istio-system"} {
		got, known := PeerMode(t.Context(), surroundingstest.Whole{Files: surroundingstest.Files(t)}, Inbound{Namespace: namespace, Port: 9092})
		if known != surroundings.Absent || got.Mode != "PERMISSIVE" || got.Node != nil {
			t.Errorf("got %+v, knowledge %d", got, known)
		}
	}
	strict := policy("istio-system", "mesh", `}, "spec": {"mtls": {"mode": "STRICT"}}`)
	if got, known := PeerMode(t.Context(), surroundingstest.Files(t, strict), Inbound{Namespace: "istio-system", Port: 9092}); known != surroundings.Found || got.Mode != "STRICT" {
		t.Errorf("got %+v, knowledge %d", got, known)
	}
}

func TestSelectorInTheRootNamespaceIsIgnored(t *testing.T) {
	chosen := policy("istio-system", "kafka", `}, "spec": {"selector": {"matchLabels": {"app": "kafka"}}, "mtls": {"mode": "STRICT"}}`)
	in := Inbound{Namespace: "istio-system", Labels: documenttest.Parse(t, `{"app": "kafka"}`), Port: 9092}
	if got, known := PeerMode(t.Context(), surroundingstest.Whole{Files: surroundingstest.Files(t, chosen)}, in); known != surroundings.Absent || got.Mode != "PERMISSIVE" {
		t.Errorf("got %+v, knowledge %d", got, known)
	}
}
