package apiserver

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// companionKinds are the Istio kinds that companions generates.
var companionKinds = []string{"AuthorizationPolicy", "DestinationRule", "EnvoyFilter", "Gateway", "PeerAuthentication", "VirtualService"}

// istioKinds reads the CRDs from Istio's API module.
func istioKinds(t *testing.T, kinds []string) []*apiextensionsv1.CustomResourceDefinition {
	t.Helper()
	// The module may not be downloaded yet.
	output, err := exec.CommandContext(t.Context(), "go", "-C", "../istio", "mod", "download", "-json", "istio.io/api").Output()
	if err != nil {
		t.Fatal(err)
	}
	var module struct {
		Dir string `json:"Dir"`
	}
	if err := json.Unmarshal(output, &module); err != nil {
		t.Fatal(err)
	}
	file, err := os.Open(filepath.Join(module.Dir, "kubernetes", "customresourcedefinitions.gen.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()
	wanted := map[string]bool{}
	for _, kind := range kinds {
		wanted[kind] = true
	}
	var all []*apiextensionsv1.CustomResourceDefinition
	for decoder := yaml.NewYAMLOrJSONDecoder(file, 4096); ; {
		var definition apiextensionsv1.CustomResourceDefinition
		err := decoder.Decode(&definition)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		if wanted[definition.Spec.Names.Kind] {
			all = append(all, &definition)
		}
	}
	if len(all) != len(kinds) {
		t.Fatalf("Istio's module defines %d of %v", len(all), kinds)
	}
	return all
}

// The generated objects must pass Kubernetes' and Istio's schemas with strict field validation.
func TestCompanionsPassSchemaValidation(t *testing.T) {
	for _, definition := range istioKinds(t, companionKinds) {
		installKind(t, definition)
	}
	namespace := newNamespace(t, nil, nil)
	archives, err := filepath.Glob("../../companions/testdata/*.txtar")
	if err != nil || len(archives) == 0 {
		t.Fatalf("no cases: %v", err)
	}
	seen := map[string]bool{}
	for _, name := range archives {
		archive, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		_, written, _ := strings.Cut(string(archive), "\n-- written.yaml --\n")
		written, _, _ = strings.Cut(written, "-- said.txt --\n")
		for decoder := yaml.NewYAMLOrJSONDecoder(strings.NewReader(written), 4096); ; {
			var object unstructured.Unstructured
			err := decoder.Decode(&object.Object)
			if errors.Is(err, io.EOF) {
				break
			}
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			seen[object.GetKind()] = true
			object.SetNamespace(namespace)
			eventually(t, filepath.Base(name)+": "+object.GetKind()+" "+object.GetName(), func(ctx context.Context) error {
				return plane.client.Create(ctx, object.DeepCopy(), client.DryRunAll, client.FieldValidation("Strict"))
			})
		}
	}
	for _, kind := range append(companionKinds, "PodDisruptionBudget", "Service") {
		if !seen[kind] {
			t.Errorf("no case writes a %s", kind)
		}
	}

	wrong := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "security.istio.io/v1", "kind": "PeerAuthentication",
		"metadata": map[string]any{"name": "wrong", "namespace": namespace},
		"spec":     map[string]any{"mtls": map[string]any{"mode": "STRICTEST"}},
	}}
	if err := plane.client.Create(t.Context(), wrong, client.DryRunAll); err == nil {
		t.Error("the API server takes a mode that Istio does not have")
	}
}
