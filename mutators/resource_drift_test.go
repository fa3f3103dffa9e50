package mutators

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
)

func TestInjectKeepsIstioFromOverwritingWhatKoperatorCompares(t *testing.T) {
	const (
		probes  = ".brokerAnnotations[\"sidecar.istio.io/rewriteAppHTTPProbers\"]"
		metrics = ".brokerAnnotations[\"prometheus.istio.io/merge-metrics\"]"
		group   = "spec.brokerConfigGroups.a"
		own     = "spec.brokers[0].brokerConfig"
	)
	for _, test := range []struct {
		name, group, own string
		want             []string
	}{
		{"combined nodes", "processRoles: [broker, controller]", "", []string{group + probes}},
		{"brokers", "processRoles: [broker]", "", nil},
		{"one controller in a shared group", "", "processRoles: [controller]", []string{own + probes}},
		{"a container with a probe", "containers: [{name: x, livenessProbe: {httpGet: {port: 80}}}]", "", []string{group + probes}},
		{"a container with an exec probe", "containers: [{name: x, livenessProbe: {exec: {command: [a]}}}]", "", nil},
		{"a scraped group", `brokerAnnotations: {prometheus.io/port: "9020"}`, "", []string{group + metrics}},
		{"a scraped broker", "", "brokerAnnotations: {prometheus.io/path: /metrics}", []string{own + metrics}},
		{"scraping is off", `brokerAnnotations: {prometheus.io/port: "9020", prometheus.io/scrape: "false"}`, "", nil},
		{"Istio's own port", `brokerAnnotations: {prometheus.io/port: "15020"}`, "", nil},
		{"a broker that overrides its group", `processRoles: [controller], brokerAnnotations: {sidecar.istio.io/rewriteAppHTTPProbers: "false"}`,
			"brokerAnnotations: {sidecar.istio.io/rewriteAppHTTPProbers: never}", []string{own + probes}},
		{"rewriting is requested", `processRoles: [controller], brokerAnnotations: {sidecar.istio.io/rewriteAppHTTPProbers: "true"}`, "", []string{string(driftDeclined)}},
		{"no sidecar", `processRoles: [controller], brokerLabels: {sidecar.istio.io/inject: "false"}`, "", nil},
		{"a controller without a sidecar", "", `processRoles: [controller], brokerLabels: {sidecar.istio.io/inject: "false"}`, nil},
		{"Sluice is off", `processRoles: [controller], brokerAnnotations: {sluice.dev/mode: "off"}`, "", nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			root := documenttest.Parse(t, fmt.Sprintf(`{apiVersion: kafka.banzaicloud.io/v1beta1, kind: KafkaCluster, metadata: {name: k}, spec: {kRaft: true,
				brokerConfigGroups: {a: {%s}}, brokers: [{id: 0, brokerConfigGroup: a, brokerConfig: {%s}}, {id: 1, brokerConfigGroup: a}]}}`, test.group, test.own))
			s := settings.Default()
			inject := func() (got []string) {
				changes, skips := PinnedResource(t.Context(), operators.ReadResource(root), document.NewEditor(root), &s, surroundings.None{}, "", "")
				for _, change := range changes {
					if change.Reason == driftProbes || change.Reason == driftMetrics {
						got = append(got, change.Path)
					}
				}
				for _, skip := range skips {
					if skip.Reason == driftDeclined {
						got = append(got, string(skip.Reason))
					}
				}
				return got
			}
			if got := inject(); !slices.Equal(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
			if again := inject(); slices.ContainsFunc(again, func(one string) bool { return strings.HasPrefix(one, "spec") }) {
				t.Errorf("a second run changed %q", again)
			}
		})
	}
}
