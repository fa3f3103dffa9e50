package istio

import (
	"fmt"
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

// What Sluice predicts for a template must be what it reads from the injected pod.
func TestHBONESupportMatchesTheInjector(t *testing.T) {
	state := surroundingstest.Files(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: istio, namespace: istio-system}\ndata: {mesh: 'trustDomain: cluster.local'}\n")
	const enabled = `"annotations": {"proxy.istio.io/config": "{proxyMetadata: {ISTIO_META_ENABLE_HBONE: 'true'}}"}`
	for metadata, want := range map[string][2]mesh.Answer{
		``:      {mesh.No, mesh.No},
		enabled: {mesh.Yes, mesh.Yes},
		`"labels": {"networking.istio.io/tunnel": "http"}`:             {mesh.Yes, mesh.No},
		`"labels": {"networking.istio.io/tunnel": "none"}, ` + enabled: {mesh.No, mesh.No},
	} {
		template := fmt.Appendf(nil, `{"kind": "Pod", "metadata": {%s}, "spec": {"containers": [{"name": "kafka"}]}}`, metadata)
		injected, _, err := injector(t, Options{}).Inject(t.Context(), template)
		if err != nil {
			t.Fatal(err)
		}
		for _, pod := range [][]byte{template, injected} {
			if got := mesh.HBONEOf(t.Context(), mesh.FindSidecar(documenttest.Parse(t, string(pod))), "events", state); [2]mesh.Answer{got.Sent, got.Accepted} != want {
				t.Errorf("{%s}: sent %s and accepted %s, because %s; want %v", metadata, got.Sent, got.Accepted, got.Reason, want)
			}
		}
	}
}
