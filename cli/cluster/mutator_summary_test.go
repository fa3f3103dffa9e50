package cluster

import (
	"strings"
	"testing"
)

func TestMutatorSummary(t *testing.T) {
	for values, want := range map[string]string{
		"":                                   "by annotation: principal-builder, rack, expose\nmutators off: init-ordering (not configured",
		"initOrdering: {enabled: true}":      "mutators on: hold-application, quorum-listen, shutdown-order, init-ordering, service-links\n",
		"settings: {images: {wait: 'w:v1'}}": "shutdown-order, init-ordering,",
		"settings: {mode: shadow, mutators: {principal-builder: enforce}}": "mutators on: principal-builder\nmutators in shadow mode: hold-application",
		"replicas: 0": "no webhook runs",
	} {
		if got := mutatorSummary(installedWith(t, values)); !strings.Contains(got, want) {
			t.Errorf("%s: %q is missing from:\n%s", values, want, got)
		}
	}
}
