package pods_test

import (
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
)

func TestUnrewrittenProbesAreRejected(t *testing.T) {
	const (
		off      = `sidecar.istio.io/rewriteAppHTTPProbers: "false"`
		strict   = "mtls: {mode: STRICT}"
		health   = `ports: [{name: health, containerPort: 8080}], livenessProbe: {httpGet: {port: health}}`
		exporter = `, {name: exporter, image: "example.com/exporter:2", readinessProbe: {grpc: {port: 7000}}}`
	)
	for _, test := range []struct {
		name, annotations, container, others, policy string
		probe                                        string
		port                                         int
	}{
		{"by the name of a port", off, health, "", strict, "livenessProbe", 8080},
		{"by a hook", off, "lifecycle: {preStop: {httpGet: {port: 8081}}}", "", strict, "preStop", 8081},
		{"in another container", off, "stdin: false", exporter, strict, "readinessProbe", 7000},
		{"not if Istio rewrites probes", "", health, exporter, strict, "", 0},
		{"not in permissive mode", off, health, exporter, "mtls: {mode: PERMISSIVE}", "", 0},
		{"not on a permissive port", off, health, "", "mtls: {mode: STRICT}, portLevelMtls: {8080: {mode: PERMISSIVE}}", "", 0},
		{"not on an excluded port", off + `, traffic.sidecar.istio.io/excludeInboundPorts: "8080"`, health, "", strict, "", 0},
		{"not on an Istio port", off, "livenessProbe: {httpGet: {port: 15020}}", "", strict, "", 0},
		{"not for a TCP probe", off, "livenessProbe: {tcpSocket: {port: 9092}}", "", strict, "", 0},
		{"not on an undeclared port", off, "livenessProbe: {httpGet: {port: nothing}}", "", strict, "", 0},
	} {
		t.Run(test.name, func(t *testing.T) {
			w, _ := factstest.Recognised(t, factstest.PodOf(test.annotations, `containers: [{name: kafka, image: "apache/kafka:4.1.0", `+test.container+"}"+test.others+"]"))
			facts := factstest.Named(policies.Facts(t.Context(), w, factstest.Described(t, factstest.PeerPolicy(test.policy)))[0])
			if facts["refused_probe"] != test.probe || facts["refused_probe_port"] != test.port {
				t.Errorf("got %q on port %v", facts["refused_probe"], facts["refused_probe_port"])
			}
		})
	}
}
