package chart

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// reusing returns a copy of the chart with edited defaults, which is what --reuse-values renders.
func reusing(t *testing.T, edit func(defaults map[string]any)) string {
	t.Helper()
	chart := t.TempDir()
	var defaults map[string]any
	text, err := os.ReadFile(directory + "/values.yaml")
	if err := errors.Join(err, yaml.Unmarshal(text, &defaults), os.CopyFS(chart, os.DirFS(directory))); err != nil {
		t.Fatal(err)
	}
	edit(defaults)
	text, err = yaml.Marshal(defaults)
	if err := errors.Join(err, os.WriteFile(chart+"/values.yaml", text, 0o600)); err != nil {
		t.Fatal(err)
	}
	return chart
}

func TestReusedValuesRenderLikeTheDefaults(t *testing.T) {
	released := reusing(t, func(defaults map[string]any) {
		for _, key := range []string{"admissionPolicy", "initOrdering", "openShift", "rbacSync", "reviewer", "shutdownOrder"} {
			delete(defaults, key)
		}
		delete(defaults["istio"].(map[string]any), "cni")
		defaults["settings"].(map[string]any)["identity"].(map[string]any)["trustDomain"] = "cluster.local"
	})
	nulled := reusing(t, func(defaults map[string]any) {
		for _, key := range []string{"goMemoryLimit", "nodeSelector", "tolerations", "topologySpreadConstraints"} {
			delete(defaults, key)
		}
		delete(defaults["resources"].(map[string]any)["limits"].(map[string]any), "memory")
	})
	withoutDelay := reusing(t, func(defaults map[string]any) { delete(defaults["rbacSync"].(map[string]any), "removalDelay") })
	const controller = "rbacSync.enabled=true,identity.namespaces={a},settings.identity.ports={9092},"
	for _, test := range []struct{ chart, set string }{
		{released, controller},
		{released, controller + "rbacSync.resources.limits.cpu=1,rbacSync.resources.requests.memory=null,rbacSync.shadow=true"},
		{released, controller + "rbacSync.resources=null"},
		{released, "reviewer.enabled=true"},
		{released, "reviewer.enabled=true,reviewer.replicas=2,reviewer.resources.limits.cpu=1,reviewer.goMemoryLimit=null"},
		{released, "reviewer.enabled=true,replicas=0,admissionPolicy.enabled=false"},
		{withoutDelay, controller},
		{withoutDelay, controller + "rbacSync.removalDelay=1m30s"},
		{nulled, "goMemoryLimit=null,nodeSelector=null,tolerations=null,topologySpreadConstraints=null,resources.limits.memory=null"},
	} {
		for _, version := range helms {
			render := func(chart string) string {
				stdout, stderr, err := run(t, version, "", "template", "sluice", chart, "--is-upgrade", "--kube-version", kubernetes, "--api-versions", policy, "--set", test.set)
				if err != nil {
					t.Fatalf("%s %s: %v: %s", version, test.set, err, stderr)
				}
				return stdout
			}
			if got, want := render(test.chart), render(directory); got != want {
				t.Errorf("%s %s: got\n%s\nwant\n%s", version, test.set, got, want)
			}
		}
	}
}

// Helm does not promise an order in which it renders templates.
func TestEveryTemplateRepairsTheValues(t *testing.T) {
	err := filepath.WalkDir(directory+"/templates", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || strings.HasPrefix(entry.Name(), "_") {
			return err
		}
		text, err := os.ReadFile(path)
		if !strings.HasPrefix(string(text), `{{- include "sluice.values" . -}}`) {
			t.Errorf("%s does not start with sluice.values", path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
