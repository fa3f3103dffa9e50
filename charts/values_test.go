package charts

import (
	"bytes"
	"errors"
	"io/fs"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/sluice-dev/sluice/settings"
)

// substitutes holds values of every type, to try in place of each chart value.
var substitutes = []any{nil, true, "", "text", "UPPER case", "10s", "100m", "a.b/c", int64(0), int64(-1), int64(3), 1e9, 2.5,
	[]any{}, []any{"text"}, []any{int64(1)}, []any{map[string]any{"name": "a"}}, map[string]any{}, map[string]any{"text": "text"}, map[string]any{"text": int64(1)}, map[string]any{"No name": "off"}, map[string]any{"No name": map[string]any{}}}

// TestValidationMatchesHelm compares the schema validation with the library that Helm uses.
func TestValidationMatchesHelm(t *testing.T) {
	text, err := fs.ReadFile(Sluice(), "values.schema.json")
	if err != nil {
		t.Fatal(err)
	}
	read, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	compiler := jsonschema.NewCompiler()
	if err := compiler.AddResource("values.schema.json", read); err != nil {
		t.Fatal(err)
	}
	schema, err := compiler.Compile("values.schema.json")
	if err != nil {
		t.Fatal(err)
	}
	defaults, err := withDefaults(Sluice())
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(schema.Validate(any(defaults)), check(defaults)); err != nil {
		t.Fatal(err)
	}
	// Each case below validates one top-level value, which is enough while no keyword relates them.
	if got := slices.Sorted(maps.Keys(read.(map[string]any))); !slices.Equal(got, []string{"$schema", "additionalProperties", "properties", "title", "type"}) {
		t.Fatalf("the schema has the keywords %q", got)
	}
	tried, rejected := 0, 0
	eachProperty(read, nil, func(path []string) {
		for _, other := range substitutes {
			given := other
			for _, key := range slices.Backward(path) {
				if key == item {
					given = []any{given}
				} else {
					given = map[string]any{key: given}
				}
			}
			values, _ := given.(map[string]any)
			merged := cloneMaps(defaults)
			maps.DeleteFunc(merged, func(key string, _ any) bool { return key != path[0] })
			mergeInto(merged, values)
			want, got := schema.Validate(any(merged)), check(merged)
			if tried++; want != nil {
				rejected++
			}
			if (want == nil) != (got == nil) {
				t.Errorf("%v as %#v: got %v, want %v", path, other, got, want)
			}
		}
	})
	if rejected == 0 || rejected == tried {
		t.Errorf("%d of %d rejected", rejected, tried)
	}
}

// item stands for the items of a list in a path.
const item = "[]"

// eachProperty calls visit with the path of every property in a schema.
func eachProperty(schema any, path []string, visit func(path []string)) {
	node, _ := schema.(map[string]any)
	inner := map[string]any{item: node["items"], "some": node["additionalProperties"]}
	properties, _ := node["properties"].(map[string]any)
	maps.Copy(inner, properties)
	for name, schema := range inner {
		if _, ok := schema.(map[string]any); !ok {
			continue
		}
		here := slices.Concat(path, []string{name})
		visit(here)
		eachProperty(schema, here, visit)
	}
}

func TestImageNames(t *testing.T) {
	hash := strings.Repeat("a", 64)
	for image, valid := range map[string]bool{
		"{repository: sluice, tag: V1.2_x-3}":                        true,
		"{repository: 'Registry.example.com:5000/a/b__c/d--e.f'}":    true,
		"{repository: '[fd00::1]:5000/sluice'}":                      true,
		"{tag: 'v1@sha256:" + hash + "'}":                            true,
		"{repository: r/sluice@sha256, tag: " + hash + "}":           true,
		"{repository: 'r/sluice:v1', digest: 'sha256:" + hash + "'}": true,
		"{repository: 'r/sluice:v1'}":                                false,
		"{repository: 'r/sluice,image.tag=dev'}":                     false,
		"{repository: 'https://r/sluice'}":                           false,
		"{repository: r/Sluice}":                                     false,
		"{repository: r/}":                                           false,
		"{tag: 'dev,replicas=3'}":                                    false,
		"{tag: v1+build}":                                            false,
	} {
		if _, err := Render(release, valuesOf(t, "{image: "+image+"}")); (err == nil) != valid {
			t.Errorf("%s: %v", image, err)
		}
	}
}

// The schema is written by hand, and a setting that it lacks cannot be installed.
func TestSchemaHasEveryIdentitySetting(t *testing.T) {
	text, err := fs.ReadFile(Sluice(), "values.schema.json")
	if err != nil {
		t.Fatal(err)
	}
	read, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	var paths []string
	eachProperty(read, nil, func(path []string) { paths = append(paths, strings.Join(path, ".")) })
	for _, field := range reflect.VisibleFields(reflect.TypeFor[settings.Identity]()) {
		if key, _, _ := strings.Cut(field.Tag.Get("json"), ","); !slices.Contains(paths, "settings.identity."+key) {
			t.Errorf("values.schema.json lacks settings.identity.%s", key)
		}
	}
}
