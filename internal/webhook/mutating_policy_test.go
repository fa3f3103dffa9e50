package webhook

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
	"github.com/google/cel-go/ext"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/diff"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/workload"
)

// expressions holds the policy's compiled expressions in order. The last one is the patch.
type expressions struct {
	names    []string
	programs []cel.Program
}

func compilePolicy(t testing.TB) *expressions {
	t.Helper()
	loose, err := cel.NewEnv(cel.Variable("object", cel.DynType), cel.Variable("namespaceObject", cel.DynType), cel.Variable("variables", cel.DynType),
		cel.OptionalTypes(), ext.Strings(), ext.Lists(), ext.TwoVarComprehensions())
	if err != nil {
		t.Fatal(err)
	}
	strict, err := loose.Extend(cel.HomogeneousAggregateLiterals()) // as in the API server
	if err != nil {
		t.Fatal(err)
	}
	policy := NewMutatingPolicy()
	// Only the API server defines the JSONPatch type, so use an equivalent map.
	patch := strings.NewReplacer("JSONPatch{op: ", "{'op': ", ", path: ", ", 'path': ", ", value: ", ", 'value': ").Replace(policy.Mutations[0].JSONPatch.Expression)
	all := &expressions{}
	add := func(env *cel.Env, name, text string) {
		text = strings.ReplaceAll(text, workload.MoreImages, "")
		for _, mutator := range mutators.Names() {
			text = strings.ReplaceAll(text, mutators.DefaultMode(mutator), string(settings.Enforce))
		}
		ast, issues := env.Compile(text)
		if issues.Err() != nil {
			t.Fatalf("%s: %v", name, issues.Err())
		}
		program, err := env.Program(ast)
		if err != nil {
			t.Fatal(err)
		}
		all.names, all.programs = append(all.names, name), append(all.programs, program)
	}
	for _, variable := range policy.Variables {
		add(strict, variable.Name, variable.Expression)
	}
	add(loose, "", patch)
	return all
}

// apply evaluates the policy on a pod as the API server would.
func (e *expressions) apply(t testing.TB, pod []byte, namespace string) []byte {
	t.Helper()
	var object any
	if err := json.Unmarshal(pod, &object); err != nil {
		t.Fatal(err)
	}
	known := map[string]any{}
	state := map[string]any{"metadata": map[string]any{"name": namespace, "labels": namespaces[namespace].Labels, "annotations": namespaces[namespace].Annotations}}
	for i, program := range e.programs {
		value, _, err := program.Eval(map[string]any{"object": object, "namespaceObject": state, "variables": known})
		if err != nil {
			t.Fatalf("%s: %v", e.names[i], err)
		}
		known[e.names[i]] = value
		if e.names[i] != "" {
			continue
		}
		text, err := json.Marshal(native(value))
		if err != nil {
			t.Fatal(err)
		}
		patch, err := jsonpatch.DecodePatch(text)
		if err != nil {
			t.Fatal(err)
		}
		if pod, err = patch.Apply(pod); err != nil {
			t.Fatalf("%v: %s", err, text)
		}
	}
	return pod
}

// native converts a CEL value to one that encodes as JSON.
func native(value ref.Val) any {
	switch value := value.(type) {
	case traits.Mapper:
		all := map[string]any{}
		for each := value.Iterator(); each.HasNext() == types.True; {
			key := each.Next()
			all[key.Value().(string)] = native(value.Get(key))
		}
		return all
	case traits.Lister:
		all := []any{}
		for each := value.Iterator(); each.HasNext() == types.True; {
			all = append(all, native(each.Next()))
		}
		return all
	default:
		return value.Value()
	}
}

func read(t testing.TB, pod []byte) (as corev1.Pod) {
	t.Helper()
	if err := json.Unmarshal(pod, &as); err != nil {
		t.Fatal(err)
	}
	return as
}

// fixturePods returns the pods of all fixtures, as the API server would pass them to admission.
func fixturePods(t *testing.T) map[string][]byte {
	t.Helper()
	files, err := filepath.Glob("../../test/fixtures/*/input.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("no fixtures: %v", err)
	}
	pods := map[string][]byte{}
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for doc, err := range document.Read(document.NewFile(file, data)) {
			if err != nil {
				continue // some fixtures are invalid on purpose
			}
			for root := range workload.Objects(doc.Root) {
				w := workload.Outline(root, "")
				if w == nil {
					continue
				}
				pod := corev1.Pod{}
				if err := json.Unmarshal(w.Pod.AppendJSON(nil), &pod); err != nil {
					t.Fatalf("%s: %v", file, err)
				}
				pod.APIVersion, pod.Kind, pod.Namespace = "v1", "Pod", ""
				if pod.Spec.EnableServiceLinks == nil {
					pod.Spec.EnableServiceLinks = new(true)
				}
				name := filepath.Base(filepath.Dir(file)) + "/" + root.Get("kind").Text() + "-" + root.At("metadata", "name").Text()
				if pods[name], err = json.Marshal(pod); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	return pods
}

// The webhook's result must not depend on what the policy did, and must include every change that
// the policy makes.
func TestWebhookResultIsIndependentOfThePolicy(t *testing.T) {
	policy := compilePolicy(t)
	changed := 0
	for _, mode := range []settings.Mode{settings.Enforce, settings.Shadow} {
		s := settings.Default()
		s.Mode = mode
		d := newHarness(t, s)
		seen := func(t *testing.T, pod []byte) corev1.Pod {
			t.Helper()
			answer := sendAllowed(t, d.MutateHandler(), podReview(t).with("object", json.RawMessage(pod)).String())
			if answer.Patch != nil {
				pod = applied(t, pod, answer.Patch).AppendJSON(nil)
			}
			return read(t, pod)
		}
		for name, pod := range fixturePods(t) {
			t.Run(string(mode)+"/"+name, func(t *testing.T) {
				byPolicy := policy.apply(t, pod, "kafka")
				if bytes.Equal(byPolicy, pod) {
					return
				}
				changed++
				alone, after := seen(t, pod), seen(t, byPolicy)
				if !equality.Semantic.DeepEqual(alone, after) {
					t.Errorf("they differ:\n%s", diff.Diff(alone, after))
				}
				made := strings.Split(alone.Annotations[mutators.SummaryAnnotation], ",")
				for code := range strings.SplitSeq(read(t, byPolicy).Annotations[mutators.PolicyAnnotation], ",") {
					if mode == settings.Enforce && !slices.Contains(made, code) {
						t.Errorf("the policy applies %s, but the webhook applies %v", code, made)
					}
				}
			})
		}
	}
	if changed < 100 {
		t.Errorf("the policy changed only %d pods, so the test proves nothing", changed)
	}
}
