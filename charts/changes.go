package charts

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
)

// Change is a chart value that an upgrade changes.
type Change struct {
	Path     string
	From, To any
}

// String formats the change as "path: from -> to".
func (c Change) String() string {
	return c.Path + ": " + formatValue(c.From) + " -> " + formatValue(c.To)
}

// formatValue formats a value on one line: a string as is, and anything else as JSON.
func formatValue(value any) string {
	if empty(value) {
		return "none"
	}
	if text, ok := value.(string); ok {
		return text
	}
	text, err := json.Marshal(value)
	if err != nil {
		return "?" // unreachable for values parsed from YAML
	}
	return string(text)
}

// empty reports whether a value is nil or an empty string, list or map.
func empty(value any) bool {
	switch value := value.(type) {
	case nil:
		return true
	case string:
		return value == ""
	case []any:
		return len(value) == 0
	case map[string]any:
		return len(value) == 0
	}
	return false
}

// Changes returns the differences between two sets of values, sorted by path.
func Changes(before, after map[string]any) []Change { return compare(nil, "", before, after) }

// compare appends the differences between two maps, sorted by path.
func compare(changes []Change, prefix string, before, after map[string]any) []Change {
	keys := map[string]any{}
	maps.Copy(keys, before)
	maps.Copy(keys, after)
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		from, to := before[key], after[key]
		below, was := from.(map[string]any)
		above, is := to.(map[string]any)
		switch {
		case was && (is || empty(to)), is && empty(from):
			changes = compare(changes, prefix+key+".", below, above)
		case !reflect.DeepEqual(from, to) && (!empty(from) || !empty(to)):
			changes = append(changes, Change{prefix + key, from, to})
		}
	}
	return changes
}

// Gone returns the list elements that the change removes.
func (c Change) Gone() []any {
	return slices.DeleteFunc(slices.Clone(listOf(c.From)), func(element any) bool {
		return slices.ContainsFunc(listOf(c.To), func(other any) bool { return reflect.DeepEqual(element, other) })
	})
}
