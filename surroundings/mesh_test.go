package surroundings

import "testing"

func TestMeshOfRevision(t *testing.T) {
	state := files(t,
		configMap("istio-system", "istio", `{rootNamespace: istio-config, defaultConfig: {interceptionMode: TPROXY}}`),
		configMap("istio-system", "istio-canary", `{enableAutoMtls: false, inboundTrafficPolicy: {mode: LOCALHOST}, defaultConfig: {interceptionMode: 2}}`),
		configMap("istio-system", "istio-values", `null`),
	)
	for revision, want := range map[string]struct {
		root, interception string
		delivery           Delivery
		plain              bool
	}{
		"":        {"istio-config", "TPROXY", DeliveryPodIP, false},
		"default": {"istio-config", "TPROXY", DeliveryPodIP, false},
		"canary":  {"istio-system", "2", DeliveryLocalhost, true},
		"values":  {"istio-system", "", DeliveryPodIP, false},
		// The name may be a tag for any revision.
		"stable": {"", "", DeliveryUnknown, true},
	} {
		got := OfRevision(t.Context(), state, revision).Mesh(t.Context())
		if got.RootNamespace != want.root || scalar(got.Proxy.Get("interceptionMode")) != want.interception || got.Delivery != want.delivery || got.PlainClients != want.plain {
			t.Errorf("revision %q: %+v", revision, got)
		}
	}
	if got := OfRevision(t.Context(), None{}, "canary").Mesh(t.Context()); got != (Mesh{Delivery: DeliveryUnknown}) {
		t.Errorf("for empty input: %+v", got)
	}
}
