package chart

import (
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// parsed returns rendered objects by kind and name.
func parsed(t *testing.T, text string) map[string]map[string]any {
	t.Helper()
	all := map[string]map[string]any{}
	for document := range strings.SplitSeq(text, "\n---\n") {
		var object map[string]any
		if err := yaml.Unmarshal([]byte(document+"\n"), &object); err != nil {
			t.Fatal(err)
		}
		if metadata, ok := object["metadata"].(map[string]any); ok {
			all[object["kind"].(string)+" "+metadata["name"].(string)] = object
		}
	}
	return all
}

// toolSpecific matches what says which tool rendered an object.
var toolSpecific = regexp.MustCompile(`(?m)^.*(app.kubernetes.io/managed-by|sluice.dev/installer-version):.*\n`)

func TestSetMeansWhatItDoesInHelm(t *testing.T) {
	temporary := t.TempDir()
	program, values, note := filepath.Join(temporary, "sluice"), filepath.Join(temporary, "values.yaml"), filepath.Join(temporary, "note")
	if output, err := exec.Command("go", "build", "-C", "../..", "-buildvcs=false", "-o", program, ".").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	for name, text := range map[string]string{values: "{replicas: 4, tolerations: [{key: a, operator: Exists}, {key: b, operator: Exists}]}", note: "two\nlines, and a=b\n"} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, test := range []struct {
		flags    string
		rejected bool
	}{
		{flags: "--set|image.repository=r.example.com/sluice,image.tag=dev"},
		{flags: "--set|image.tag=1.10|--set|replicas=3,|--set|"},
		{flags: "--set|imagePullSecrets={a,b},settings.identity.ports={9092,9093},hostNetwork=TRUE"},
		{flags: "--set|imagePullSecrets={a}|--set|imagePullSecrets[1]=b"},
		{flags: "--set|tolerations[0].key=a,tolerations[0].operator=Exists|--set|tolerations[1].operator=Exists"},
		{flags: "--set|settings.waivers[0].rule=mesh/host-port|--set|settings.waivers[0].reason=why: not|--set|settings.waivers[0].expires=2099-01-31"},
		{flags: `--set|podAnnotations.example\.com/a=x\,y,podAnnotations.b=k=v|--set|podAnnotations.c=x\,y`},
		{flags: "--set|settings.mode=off|--set|podLabels.a=yes|--set|podLabels.b=1.0|--set|podLabels.c=007"},
		{flags: "--set|podAnnotations.a=[x]|--set|podAnnotations.b=fix #1|--set|podAnnotations.c=a: b|--set|podAnnotations.d=*"},
		{flags: "--set|nodeSelector=null,resources.limits.memory=null|--set|goMemoryLimit="},
		{flags: "--set|podAnnotations.a=,resources.limits.cpu=0.5,openShift=true"},
		{flags: "--set-string|podLabels.a=true,podLabels.b=12|--set-literal|podAnnotations.a={x,y}\\z|--set-file|podAnnotations.b=" + note},
		{flags: `--set|replicas=5|--set-json|replicas=3,tolerations=[{"operator":"Exists"}]`},
		{flags: "-f|" + values + "|--set|tolerations[1].key=c"},
		{flags: "--set|image.repository=r.example.com/sluice,image.tagg=dev", rejected: true},
		{flags: "--set|commonLabels.a=x,commonLabels.b=7", rejected: true},
		{flags: "--set|podAnnotations.a=x,guard.enabled=no", rejected: true},
		{flags: "--set|podAnnotations.a=x, replicas=3", rejected: true},
		{flags: "--set|image.repository=a,b", rejected: true},
		{flags: "--set|settings.identity.ports=[9092],replicas=3", rejected: true},
		{flags: "--set|imagePullSecrets={a", rejected: true},
		{flags: "--set|imagePullSecrets[-1]=a", rejected: true},
		{flags: "--set|imagePullSecrets[99999999]=a", rejected: true},
		{flags: "--set|replicas=1,replicas[0]=a", rejected: true},
		{flags: "--set-json|replicas={", rejected: true},
		{flags: "--set-file|podAnnotations.a=" + note + "-missing", rejected: true},
	} {
		// Without these two values, sluice install would fill in its own version.
		flags := append([]string{"--namespace", "sluice-system", "--kube-version", kubernetes, "--set-json", `image.tag="v1",settings.actions.denyUpTo="0.1"`}, strings.Split(test.flags, "|")...)
		output, err := exec.Command(program, append([]string{"install", "--dry-run"}, flags...)...).Output()
		got := parsed(t, toolSpecific.ReplaceAllString(string(output), ""))
		delete(got, "Namespace sluice-system")
		delete(got, "ConfigMap sluice-values")
		for _, version := range helms {
			want, stderr, helmErr := run(t, version, "", append([]string{"template", "sluice", directory, "--skip-tests", "--api-versions", policy}, flags...)...)
			if (err != nil) != test.rejected || (helmErr != nil) != test.rejected {
				t.Errorf("%s: sluice: %v; %s: %v %s", test.flags, err, version, helmErr, stderr)
				continue
			}
			wanted := parsed(t, toolSpecific.ReplaceAllString(want, ""))
			if len(got) != len(wanted) {
				t.Errorf("%s: %d objects, but %d from %s", test.flags, len(got), len(wanted), version)
			}
			for name, object := range wanted {
				if !reflect.DeepEqual(got[name], object) {
					t.Errorf("%s: %s is\n%v\nbut %s renders\n%v", test.flags, name, got[name], version, object)
				}
			}
		}
	}
}
