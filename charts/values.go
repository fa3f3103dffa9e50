package charts

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"

	"k8s.io/kube-openapi/pkg/validation/spec"
	"k8s.io/kube-openapi/pkg/validation/strfmt"
	"k8s.io/kube-openapi/pkg/validation/validate"
)

// merge merges values over the chart's defaults, later ones taking precedence, and validates the
// result.
func merge(files fs.FS, values []map[string]any) (map[string]any, error) {
	merged, err := withDefaults(files, values...)
	if err != nil {
		return nil, err
	}
	return merged, check(merged)
}

// check validates values against the schema and reports all violations.
func check(merged map[string]any) error {
	schema, err := valuesSchema()
	if err != nil {
		return err
	}
	result := validate.NewSchemaValidator(schema, nil, "", strfmt.Default).Validate(merged)
	if result.IsValid() {
		return nil
	}
	var violations []string
	for _, one := range result.Errors {
		text := strings.Replace(strings.TrimPrefix(one.Error(), "."), " in body ", " ", 1)
		violations = append(violations, "- "+strings.Replace(text, " <nil>]", "]", 1)) // null only removes a value
	}
	slices.Sort(violations)
	return errors.New("invalid chart values:\n" + strings.Join(violations, "\n"))
}

// Fit returns an error if the values do not match the chart's schema.
func Fit(values ...map[string]any) error {
	_, err := merge(Sluice(), values)
	return err
}

// withDefaults is like merge, without validation.
func withDefaults(files fs.FS, values ...map[string]any) (map[string]any, error) {
	var merged map[string]any
	if err := read(files, "values.yaml", &merged); err != nil {
		return nil, err
	}
	for _, each := range values {
		mergeInto(merged, cloneMaps(each))
	}
	return merged, nil
}

// cloneMaps copies values and its nested maps, since merging modifies them.
func cloneMaps(values map[string]any) map[string]any {
	all := make(map[string]any, len(values))
	for key, value := range values {
		if mapping, ok := value.(map[string]any); ok {
			value = cloneMaps(mapping)
		}
		all[key] = value
	}
	return all
}

// mergeInto merges over into below recursively. A null deletes the key.
func mergeInto(below, over map[string]any) {
	for key, value := range over {
		if value == nil {
			delete(below, key)
			continue
		}
		if mapping, ok := value.(map[string]any); ok {
			if beneath, ok := below[key].(map[string]any); ok {
				mergeInto(beneath, mapping)
				continue
			}
		}
		below[key] = value
	}
}

// valuesSchema parses values.schema.json once.
var valuesSchema = sync.OnceValues(func() (*spec.Schema, error) {
	var written any
	if err := read(Sluice(), "values.schema.json", &written); err != nil {
		return nil, err
	}
	text, err := json.Marshal(rewritePropertyNames(written))
	if err != nil {
		return nil, err
	}
	var schema spec.Schema
	return &schema, json.Unmarshal(text, &schema)
})

// rewritePropertyNames converts propertyNames, which the validator does not support, to
// patternProperties.
func rewritePropertyNames(schema any) any {
	node, ok := schema.(map[string]any)
	if !ok {
		return schema
	}
	for key, inner := range node {
		node[key] = rewritePropertyNames(inner)
	}
	if names, ok := node["propertyNames"].(map[string]any); ok {
		node["patternProperties"] = map[string]any{names["pattern"].(string): node["additionalProperties"]}
		node["additionalProperties"] = false
	}
	return node
}

// Set sets the value at a dotted path, creating intermediate maps as needed.
func Set(values map[string]any, path string, value any) error {
	keys := strings.Split(path, ".")
	for _, key := range keys[:len(keys)-1] {
		if key == "" {
			return fmt.Errorf("%q has an empty key", path)
		}
		next, ok := values[key].(map[string]any)
		if !ok {
			next = map[string]any{}
			values[key] = next
		}
		values = next
	}
	if values[keys[len(keys)-1]] = value; keys[len(keys)-1] == "" {
		return fmt.Errorf("%q has an empty key", path)
	}
	return nil
}
