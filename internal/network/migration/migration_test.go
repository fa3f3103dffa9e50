package migration_test

import (
	"fmt"
	"maps"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/network/migration"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

func TestLabelsReplaceInjectionAndKeepTheRest(t *testing.T) {
	labels := map[string]string{"istio-injection": "enabled", "istio.io/rev": "canary", "team": "data"}
	want := map[string]string{"istio.io/dataplane-mode": "ambient", "team": "data"}
	if got := (migration.Ambient{"bus"}).Labels("bus", labels); !maps.Equal(got, want) || len(labels) != 3 {
		t.Errorf("got %v from %v", got, labels)
	}
	if got := (migration.Ambient{"bus"}).Labels("pay", labels); !maps.Equal(got, labels) {
		t.Errorf("another namespace has %v", got)
	}
}

func TestRestartedPodsFollowTheirOwnLabels(t *testing.T) {
	const (
		injected = `"sidecar.istio.io/status": "{}"`
		proxy    = `{"name": "istio-proxy", "image": "proxyv2:1.29.0", "restartPolicy": "Always"}`
		classic  = `"containers": [{"name": "app"}, ` + proxy + `], "initContainers": [{"name": "istio-init"}]`
		native   = `"containers": [{"name": "app"}], "initContainers": [` + proxy + `]`
		bare     = `"containers": [{"name": "app"}]`
	)
	for name, test := range map[string]struct {
		namespace, labels, annotations, spec string
		want                                 mesh.Mode
	}{
		"classic sidecar":   {"bus", "", injected, classic, mesh.AmbientMode},
		"native sidecar":    {"bus", "", injected + `, "istio.io/rev": "canary"`, native, mesh.AmbientMode},
		"no sidecar":        {"bus", "", "", bare, mesh.AmbientMode},
		"refuses a sidecar": {"bus", `"sidecar.istio.io/inject": "false"`, "", bare, mesh.AmbientMode},
		"asks for one":      {"bus", `"sidecar.istio.io/inject": "true"`, injected, native, mesh.SidecarMode},
		"names a revision":  {"bus", `"istio.io/rev": "canary"`, injected, native, mesh.SidecarMode},
		"own proxy":         {"bus", "", "", classic, mesh.SidecarMode},
		"opts out":          {"bus", `"istio.io/dataplane-mode": "none"`, injected, native, mesh.NoMesh},
		"host network":      {"bus", "", "", bare + `, "hostNetwork": true`, mesh.NoMesh},
		"another namespace": {"pay", "", injected, native, mesh.SidecarMode},
	} {
		pod, err := document.ParseJSON(fmt.Appendf(nil, `{"apiVersion": "v1", "kind": "Pod", "metadata": {"namespace": %q, "labels": {%s}, "annotations": {%s}},
			"spec": {%s}, "status": {"podIP": "10.1.0.4"}}`, test.namespace, test.labels, test.annotations, test.spec))
		if err != nil {
			t.Fatal(err)
		}
		original := string(pod.AppendJSON(nil))
		after := migration.Ambient{"bus"}.Restart(t.Context(), pod, "")
		member := mesh.Of(t.Context(), mesh.FindSidecar(after), test.namespace, surroundings.None{})
		member.Answer = mesh.AnswerOf(mesh.FindSidecar(after).Container != nil)
		if member.Mode() != test.want || string(pod.AppendJSON(nil)) != original {
			t.Errorf("%s: got %s, want %s and an unchanged original: %s", name, member.Mode(), test.want, after.AppendJSON(nil))
		}
	}
}
