package webhook

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

func summaryOf(pod *document.Node) string {
	return pod.At("metadata", "annotations", mutators.SummaryAnnotation).Text()
}

func TestSummaryListsReasonCodes(t *testing.T) {
	d := newHarness(t, settings.Default())
	review := podReview(t)
	pod := applied(t, review["object"].(json.RawMessage), sendAllowed(t, d.MutateHandler(), review.String()).Patch)
	summary := summaryOf(pod)
	for code := range strings.SplitSeq(summary, ",") {
		if _, known := verdict.Lookup(verdict.Code(code)); !known {
			t.Errorf("%q is not a reason code in %q", code, summary)
		}
	}
	if !strings.Contains(summary, string(verdict.ListenFlipped)) {
		t.Errorf("the summary is %q", summary)
	}
	// Simulate reinvocation after Istio's webhook has changed the pod.
	again := review.with("object", json.RawMessage(pod.AppendJSON(nil)))
	if response := sendAllowed(t, d.MutateHandler(), again.String()); response.Patch != nil {
		t.Errorf("the second pass changes %s", response.Patch)
	}
}

func TestForeignSummaryIsReplaced(t *testing.T) {
	d := newHarness(t, settings.Default())
	review := podReview(t).edited(t, `"annotations": {`, `"annotations": {"sluice.dev/summary": "all is well", `)
	pod := applied(t, review["object"].(json.RawMessage), sendAllowed(t, d.MutateHandler(), review.String()).Patch)
	if summary := summaryOf(pod); strings.Contains(summary, "well") || !strings.Contains(summary, "/") {
		t.Errorf("the summary is %q", summary)
	}
}

func TestNoSummaryOutsideEnforceMode(t *testing.T) {
	shadow := settings.Default()
	shadow.Mode = settings.Shadow
	for _, test := range []struct {
		name     string
		settings settings.Settings
		review   request
	}{
		{"shadow mode in the settings", shadow, podReview(t)},
		{"turned off on the namespace", settings.Default(), podReview(t).with("namespace", "off")},
		{"shadow mode on the pod", settings.Default(), podReview(t).edited(t, `"annotations": {`, `"annotations": {"sluice.dev/mode": "shadow", `)},
		{"an invalid mode", settings.Default(), podReview(t).edited(t, `"annotations": {`, `"annotations": {"sluice.dev/mode": "on", `)},
	} {
		t.Run(test.name, func(t *testing.T) {
			if response := sendAllowed(t, newHarness(t, test.settings).MutateHandler(), test.review.String()); response.Patch != nil {
				t.Errorf("patch %s", response.Patch)
			}
		})
	}
}

func TestTheSummaryClaimsNoChangeThatANativeSidecarIgnores(t *testing.T) {
	const pod = `{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a", "annotations": {"sluice.dev/summary": "hold-application/set"}}, "spec": {
		"initContainers": [{"name": "istio-proxy", "image": "proxyv2", "restartPolicy": "Always"}], "containers": [{"name": "zookeeper", "image": "zookeeper:3.9"}]}}`
	review := podReview(t).with("object", json.RawMessage(pod))
	summary := summaryOf(applied(t, json.RawMessage(pod), sendAllowed(t, newHarness(t, settings.Default()).MutateHandler(), review.String()).Patch))
	if strings.Contains(summary, string(verdict.HoldSet)) || !strings.Contains(summary, string(verdict.HoldNative)) {
		t.Errorf("the summary is %q", summary)
	}
}
