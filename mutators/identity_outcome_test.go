package mutators

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
)

// summarize runs the webhook's steps, and returns the pod's identity annotation and the
// principal-builder codes in its summary.
func summarize(t *testing.T, manifest string, s settings.Settings, objects surroundings.Surroundings) (outcome, summary string, root *document.Node) {
	t.Helper()
	review, root := mutate(t, manifest, s, objects)
	Summarise(t.Context(), review, true)
	annotations := root.At("metadata", "annotations")
	var ours []string
	for code := range strings.SplitSeq(annotations.Get(SummaryAnnotation).Text(), ",") {
		if short, ok := strings.CutPrefix(code, "principal-builder/"); ok {
			ours = append(ours, short)
		}
	}
	return annotations.Get(IdentityAnnotation).Text(), strings.Join(ours, " "), root
}

func TestIdentityAnnotationRecordsTheLastOutcome(t *testing.T) {
	t.Parallel()
	plain := func(manifest string) string {
		return strings.Replace(manifest, `"CLIENT://:9092"`, `"PLAINTEXT://:9092"`, 1)
	}
	before := plain(pod("", "  serviceAccountName: kafka\n"))
	asked, elsewhere := identitySettings(9092), identitySettings(9094)
	shadow := identitySettings(9092)
	shadow.Mutators["principal-builder"] = settings.Shadow
	const waited = "sluice.dev/summary: principal-builder/no-proxy,quorum-listen/set"
	for _, test := range []struct {
		name, manifest   string
		settings         settings.Settings
		outcome, summary string
	}{
		{"before sidecar injection", before, asked, "principal-builder/no-proxy", "no-proxy"},
		{"after injection", plain(meshed(annotated(waited))), asked, "mesh", "listener plug-in label proxy-secret"},
		{"after injection, on a port without a filter", plain(meshed(annotated(waited))), elsewhere, "principal-builder/no-filter", "no-filter"},
		{"with all other mutators off", plain(meshed(annotated("sluice.dev/mode: \"off\""))), asked, "mesh", ""},
		{"in a pod outside of the mesh", plain(pod("  labels: {sidecar.istio.io/inject: \"false\"}\n", "")), asked, "sluice/not-in-mesh", ""},
		{"in shadow mode", plain(meshed("")), shadow, "", ""},
		{"not requested", plain(meshed("")), settings.Default(), "", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			outcome, summary, root := summarize(t, test.manifest, test.settings, injected())
			if outcome != test.outcome || summary != test.summary {
				t.Errorf("identity annotation is %q, summary is %q", outcome, summary)
			}
			if again, _, _ := summarize(t, string(root.AppendJSON(nil)), test.settings, injected()); again != outcome {
				t.Errorf("after a second pass the annotation is %q", again)
			}
		})
	}
}
