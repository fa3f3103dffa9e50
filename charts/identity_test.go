package charts

import (
	"io/fs"
	"os"
	"reflect"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/identity"
)

// The chart and sluice identity filter must produce the same filter, since both apply to the same
// pods.
func TestChartFilterMatchesCLI(t *testing.T) {
	made := map[string]any{}
	for _, object := range objects(t, render(t, "{settings: {identity: {ports: [9092, 19093]}, mesh: {rootNamespace: mesh}}}")) {
		if object["kind"] == "EnvoyFilter" && at(object, "metadata", "name") != "sluice-idle-tunnels" {
			metadata := object["metadata"].(map[string]any)
			if metadata["namespace"] != "mesh" || metadata["annotations"].(map[string]any)["helm.sh/resource-policy"] != "keep" {
				t.Errorf("%v", metadata)
			}
			made[metadata["name"].(string)] = object["spec"]
		}
	}
	if len(made) != 4 {
		t.Fatalf("got %d filters", len(made))
	}
	for _, port := range []int{9092, 19093} {
		for name, filter := range map[string]func(int, string) (string, error){
			identity.FilterName(port): identity.Filter, identity.HBONEFilterName(port): identity.HBONEFilter,
		} {
			text, err := filter(port, "mesh")
			if err != nil {
				t.Fatal(err)
			}
			var want map[string]any
			if err := yaml.Unmarshal([]byte(text), &want); err != nil {
				t.Fatal(err)
			}
			if got := made[name]; !reflect.DeepEqual(got, want["spec"]) {
				t.Errorf("%s: the chart has\n%v\nthe command prints\n%v", name, got, want["spec"])
			}
		}
	}
}

func TestGeneratedIdentityPolicies(t *testing.T) {
	if *update {
		if err := os.WriteFile("sluice/files/identity.yaml", []byte(identity.Policy()), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	got, err := fs.ReadFile(Sluice(), "files/identity.yaml")
	if err != nil || string(got) != identity.Policy() {
		t.Errorf("files/identity.yaml is stale: run make generate (%v)", err)
	}
}

func TestIdentityObjectsRequirePorts(t *testing.T) {
	for values, want := range map[string][2]int{
		"{}": {0, 0},
		"{settings: {identity: {ports: [9092]}}}":                                        {3, 4},
		"{settings: {identity: {ports: [9092]}}, identity: {filters: false}}":            {0, 4},
		"{settings: {identity: {ports: [9092, 9093]}}, identity: {policies: false}}":     {5, 0},
		"{identity: {filters: true, policies: true}, settings: {identity: {ports: []}}}": {0, 0},
	} {
		var got [2]int
		for _, object := range objects(t, render(t, values)) {
			name := object["metadata"].(map[string]any)["name"]
			switch {
			case object["kind"] == "EnvoyFilter":
				got[0]++
			case object["kind"] == "ValidatingAdmissionPolicy" && name != "sluice-guard":
				got[1]++
			}
		}
		if got != want {
			t.Errorf("%s: got %v filters and policies, want %v", values, got, want)
		}
	}
}
