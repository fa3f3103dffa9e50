package proxyconfig_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/internal/network/proxyconfig"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

func TestKeepsIdleTunnels(t *testing.T) {
	t.Parallel()
	const (
		classic  = `{metadata: {labels: {app: kafka, networking.istio.io/tunnel: http}}, spec: {containers: [{name: istio-proxy, image: proxyv2}]}}`
		native   = `{metadata: {labels: {networking.istio.io/tunnel: http}}, spec: {initContainers: [{name: istio-proxy, image: proxyv2, restartPolicy: Always}]}}`
		template = `{metadata: {labels: {networking.istio.io/tunnel: http}, annotations: {sidecar.istio.io/nativeSidecar: "false"}}}`
		noHBONE  = `{spec: {containers: [{name: istio-proxy, image: proxyv2}]}}`
		filter   = `{apiVersion: networking.istio.io/v1alpha3, kind: EnvoyFilter, metadata: {name: f, namespace: events}, spec: {workloadSelector: {labels: {app: kafka}},
  configPatches: [{match: {listener: {name: connect_terminate}}, patch: {value: {typed_config: {common_http_protocol_options: {idle_timeout: 9s}}}}}]}}`
	)
	with := func(from, to string) string { return strings.Replace(filter, from, to, 1) }
	for _, test := range []struct {
		name, pod, filter string
		want              mesh.Answer
	}{
		{"a filter in the pod's namespace", classic, filter, mesh.No},
		{"a filter in the root namespace", classic, with("events", "istio-system"), mesh.No},
		{"a filter without a selector", classic, with("workloadSelector: {labels: {app: kafka}},", ""), mesh.No},
		{"a filter in another namespace", classic, with("events", "shop"), mesh.Yes},
		{"a filter for other pods", classic, with("app: kafka", "app: web"), mesh.Yes},
		{"a filter for another listener", classic, with("connect_terminate", "virtualInbound"), mesh.Yes},
		{"a filter for another option", classic, with("idle_timeout", "max_stream_duration"), mesh.Yes},
		{"the chart's filter, for a template", template, with("app: kafka", proxyconfig.IdleTunnelLabel+": 'true'"), mesh.No},
		{"the chart's filter, for a pod from before it", classic, with("app: kafka", proxyconfig.IdleTunnelLabel+": 'true'"), mesh.Yes},
		{"a native sidecar", native, with("events", "shop"), mesh.No},
		{"a sidecar without HBONE", noHBONE, with("events", "shop"), mesh.No},
	} {
		state := surroundingstest.Whole{Files: surroundingstest.Files(t, test.filter)}
		if got := proxyconfig.KeepsIdleTunnels(t.Context(), mesh.FindSidecar(documenttest.Parse(t, test.pod)), "events", state); got != test.want {
			t.Errorf("%s: got %s, want %s", test.name, got, test.want)
		}
	}
	if got := proxyconfig.KeepsIdleTunnels(t.Context(), mesh.FindSidecar(documenttest.Parse(t, classic)), "events", surroundings.None{}); got != mesh.Unknown {
		t.Errorf("without cluster state: got %s", got)
	}
}
