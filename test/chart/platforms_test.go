package chart

import (
	"errors"
	"os"
	"strings"
	"testing"
)

// The released charts named a subchart's objects after the release, and an upgrade must keep them.
func TestSubchart(t *testing.T) {
	for _, test := range []struct{ release, alias, set, want string }{
		{"platform", "", "sluice.enabled=true", "platform"},
		{"platform", "", "sluice.enabled=false", ""},
		{"platform", "", "sluice.fullnameOverride=gate", "gate"},
		{"platform", "Kafka_mesh", "Kafka_mesh.replicas=3", "platform"},
		{"sluice", "", "sluice.enabled=true", "sluice"},
	} {
		parent := t.TempDir()
		if err := errors.Join(os.CopyFS(parent+"/charts/sluice", os.DirFS(directory)), os.WriteFile(parent+"/Chart.yaml", []byte(
			"{apiVersion: v2, name: parent, version: 1.0.0, dependencies: [{name: sluice, version: '*', alias: '"+test.alias+"', condition: sluice.enabled}]}"), 0o600)); err != nil {
			t.Fatal(err)
		}
		for _, version := range helms {
			stdout, stderr, err := run(t, version, "", "template", test.release, parent, "--kube-version", kubernetes, "--set", "global.team=events,"+test.set)
			if err != nil {
				t.Fatalf("%s %v: %v: %s", version, test, err, stderr)
			}
			if got := parsed(t, stdout); (len(got) == 0) != (test.want == "") || test.want != "" && got["Deployment "+test.want] == nil {
				t.Errorf("%s %v: %d objects, without that Deployment or despite the condition", version, test, len(got))
			}
		}
	}
}

// restricted-v2 rejects any ID outside the namespace's range, which a chart cannot know.
func TestNoPodHasFixedIDsOnOpenShift(t *testing.T) {
	for flag, want := range map[string]int{"--set=openShift=auto": 3, "--set=openShift=true": 0, "--api-versions=security.openshift.io/v1": 0} {
		text := template(t, variants["controller"], flag)
		for _, field := range []string{"runAsUser:", "runAsGroup:", "fsGroup:"} {
			if got := strings.Count(text, field); got != want {
				t.Errorf("%s: %d pods set %s", flag, got, field)
			}
		}
		// Without fsGroup, only the default mode lets an arbitrary user read a mounted Secret.
		if strings.Count(text, "runAsNonRoot: true") != 3 || strings.Contains(text, "defaultMode") {
			t.Errorf("%s: a pod may run as root, or restricts a volume's mode", flag)
		}
	}
}

func TestGitOpsToolsKeepWhatHelmKeeps(t *testing.T) {
	kept := 0
	for name, object := range parsed(t, template(t, variants["controller"])) {
		annotations, _ := object["metadata"].(map[string]any)["annotations"].(map[string]any)
		keep := annotations["helm.sh/resource-policy"] == "keep"
		if keep != (annotations["argocd.argoproj.io/sync-options"] == "Prune=false,Delete=false") || keep != (annotations["kustomize.toolkit.fluxcd.io/prune"] == "disabled") {
			t.Errorf("%s has %v", name, annotations)
		}
		if keep {
			kept++
		}
	}
	if kept != 4 {
		t.Errorf("%d objects are kept, want two filters, a policy and its binding", kept)
	}
}
