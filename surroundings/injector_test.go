package surroundings

import (
	"strconv"
	"testing"
)

func TestRewritesProbes(t *testing.T) {
	for _, test := range []struct {
		name, namespace, values string
		want                    bool
	}{
		{"istio-sidecar-injector", "istio-system", `{"sidecarInjectorWebhook": {"rewriteAppHTTPProbe": false}}`, false},
		{"istio-sidecar-injector-canary", "istio-system", `{"sidecarInjectorWebhook": {"rewriteAppHTTPProbe": false}}`, false},
		{"istio-sidecar-injector", "istio-system", `{"sidecarInjectorWebhook": {"rewriteAppHTTPProbe": true}}`, true},
		{"istio-sidecar-injector", "istio-system", `{"global": {}}`, true},
		{"istio-sidecar-injector", "istio-system", `[`, true},
		{"istio-sidecar-injector", "other", `{"sidecarInjectorWebhook": {"rewriteAppHTTPProbe": false}}`, true},
	} {
		f := files(t, `{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "`+test.name+`", "namespace": "`+test.namespace+
			`"}, "data": {"values": `+strconv.Quote(test.values)+`}}`)
		if got := f.RewritesProbes(); got != test.want {
			t.Errorf("%s/%s with %s: got %v", test.namespace, test.name, test.values, got)
		}
	}
}
