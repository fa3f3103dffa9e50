package mutators

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/settings"
)

func TestAnExternalListenerHasOnlyFieldsThatStrimziSupports(t *testing.T) {
	const kafka = "{apiVersion: kafka.strimzi.io/%s, kind: Kafka, metadata: {name: k}, status: {%s}, spec: {kafka: {version: %q, listeners: [], " +
		"template: {pod: {metadata: {annotations: {sluice.dev/expose: 'kafka.example.com:%d'}}}}}}}"
	for _, test := range []struct {
		api, status, version string
		port                 int
		written              bool
		// message is empty if no requirement may be mentioned.
		message string
	}{
		{"v1", "", "4.3.0", 443, true, ""},
		{"v1", "operatorLastSuccessfulVersion: 1.0.1", "4.1.1", 443, true, ""},
		{"v1", "", "4.1.1", 443, true, "needs Strimzi 1.0, and the operator's version is unknown"},
		{"v1", "operatorLastSuccessfulVersion: 0.50.0", "4.1.1", 443, false, "needs Strimzi 1.0, but status"},
		{"v1", "", "4.0.1", 443, false, "needs Strimzi 1.0, but spec.kafka.version"},
		{"v1", "", "4.0.1", 9443, true, ""},
		{"v1beta2", "", "", 443, false, "needs Strimzi 1.0, but the apiVersion"},
		{"v1beta2", "", "3.8.0", 9443, true, "needs Strimzi 0.44, and the operator's version is unknown"},
		{"v1beta2", "", "3.6.1", 9443, false, "needs Strimzi 0.44, but spec.kafka.version"},
	} {
		root, changes, skips := mutateResource(t, fmt.Sprintf(kafka, test.api, test.status, test.version, test.port), settings.Default())
		report := fmt.Sprint(changes, skips)
		written := len(root.At("spec", "kafka", "listeners").Items()) > 0
		if written != test.written || !strings.Contains(report, test.message) || test.message == "" && strings.Contains(report, "needs Strimzi") {
			t.Errorf("%+v: written is %t: %s", test, written, report)
		}
	}
}
