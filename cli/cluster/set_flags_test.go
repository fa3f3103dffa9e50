package cluster

import (
	"reflect"
	"testing"

	"sigs.k8s.io/yaml"
)

// test/chart compares Helm's syntax with Helm. These are the forms that earlier releases accepted.
func TestSetKeepsYAMLValues(t *testing.T) {
	for _, test := range []struct {
		set         []string
		files, want string
		warns       bool
	}{
		{set: []string{"settings.identity.ports=[9092, 9093]"}, want: "{settings: {identity: {ports: [9092, 9093]}}}"},
		{set: []string{"tolerations=[{key: a, value: b=c},{operator: Exists}]"}, want: "{tolerations: [{key: a, value: b=c}, {operator: Exists}]}"},
		{set: []string{"podLabels={a: b, c: d}"}, files: "{podLabels: {e: f}}", want: "{podLabels: {a: b, c: d, e: f}}"},
		{set: []string{"podLabels={a: b}", `podLabels={"c":"d"}`}, want: "{podLabels: {c: d}}"},
		{set: []string{"affinity={}", "imagePullSecrets=[]"}, want: "{affinity: {}, imagePullSecrets: []}"},
		{set: []string{"image.tag=", "podLabels.a=~"}, want: "{image: {tag: null}, podLabels: {a: null}}"},
		{set: []string{"nodeSelector=", "nodeSelector.a=b"}, want: "{nodeSelector: {a: b}}"},
		{set: []string{"settings.mode='off'", `podLabels.a="true"`}, want: "{settings: {mode: 'off'}, podLabels: {a: 'true'}}"},
		{set: []string{"hostNetwork=yes", "replicas=3"}, want: "{hostNetwork: true, replicas: 3}"},
		{set: []string{"image.tag=1234567"}, want: "{image: {tag: '1234567'}}"},
		{set: []string{"image.tag=12e4567"}, want: "{image: {tag: '12e4567'}}"},
		{set: []string{"podAnnotations.ports=80,443"}, want: "{podAnnotations: {ports: '80,443'}}"},
		{set: []string{"podAnnotations.a=k=v,l=w"}, want: "{podAnnotations: {a: 'k=v,l=w'}}", warns: true},
		{set: []string{`podAnnotations.a=^\w+\.log$`}, want: `{podAnnotations: {a: '^\w+\.log$'}}`, warns: true},
		{set: []string{`podAnnotations.a="x,replicas=3"`}, want: "{podAnnotations: {a: 'x,replicas=3'}}"},
		{set: []string{`podAnnotations.a=x\,replicas=3`}, want: "{podAnnotations: {a: 'x,replicas=3'}}"},
	} {
		var files, want map[string]any
		if err := yaml.Unmarshal([]byte(test.want), &want); err != nil {
			t.Fatal(err)
		}
		if files = map[string]any{}; test.files != "" {
			if err := yaml.Unmarshal([]byte(test.files), &files); err != nil {
				t.Fatal(err)
			}
		}
		warned := false
		got, err := (&setFlags{typed: test.set}).applyTo(files, nil, func(error) { warned = true })
		if err != nil || !reflect.DeepEqual(got, want) || warned != test.warns {
			t.Errorf("%q: got %v, warning %t, error %v; want %v", test.set, got, warned, err, want)
		}
	}
}

// Only Helm 4 has this form.
func TestSetJSONMergesAnObject(t *testing.T) {
	files := map[string]any{"podLabels": map[string]any{"a": "b"}}
	got, err := (&setFlags{json: []string{`{"podLabels": {"c": "d"}}`}}).applyTo(files, nil, nil)
	if want := map[string]any{"podLabels": map[string]any{"a": "b", "c": "d"}}; err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, %v", got, err)
	}
}
