package revision

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// Difference is a field in which two pod templates differ.
type Difference struct {
	// Field is a path, such as spec.containers[kafka].image.
	Field string `json:"field"`
	// Change is added, removed, changed or reordered.
	Change string `json:"change"`
	// From and To are empty for a list, and wherever the value could be a secret.
	From string `json:"from,omitempty"`
	To   string `json:"to,omitempty"`
}

func (d Difference) String() string {
	if d.From != "" && d.To != "" {
		return fmt.Sprintf("%s: %s -> %s", d.Field, d.From, d.To)
	}
	return strings.TrimSpace(fmt.Sprintf("%s: %s %s", d.Field, d.Change, cmp.Or(d.From, d.To)))
}

const sluiceAnnotations = "metadata.annotations[sluice.dev/"

// Passwords turn up in variables, arguments, annotations, probes and volume options. So a text is
// shown only if it is in one of these fields, or in a map of publicMaps.
var (
	publicFields = []string{
		"image", "imagePullPolicy", "serviceAccount", "serviceAccountName", "priorityClassName", "name", "secretName", "claimName", "key", "mountPath", "topologyKey",
	}
	publicMaps = []string{"labels", "nodeSelector", "limits", "requests"}
	// The keys of privateMaps are the user's, so one that is called "name" proves nothing.
	privateMaps = []string{"annotations", "options", "volumeAttributes", "userAnnotations"}
)

// field is a position in a template. key is its last part that is not an item of a list.
type field struct {
	path, key string
	public    bool
}

func (f field) child(key string) field {
	switch {
	case slices.Contains(publicMaps, f.key), slices.Contains(privateMaps, f.key):
		return field{path: f.path + "[" + key + "]", public: slices.Contains(publicMaps, f.key) || strings.HasPrefix(f.path+"["+key, sluiceAnnotations)}
	default:
		return field{strings.TrimPrefix(f.path+"."+key, "."), key, slices.Contains(publicFields, key)}
	}
}

func (f field) show(value any) string {
	switch value := value.(type) {
	case bool, int64, float64:
		return fmt.Sprint(value)
	case string:
		if quoted := strconv.Quote(value); f.public && (value == "" || quoted != `"`+value+`"`) {
			return quoted
		} else if f.public {
			return value
		}
	}
	return ""
}

// differences calls found for each difference, ordered by field. A JSON patch would not do: it names
// containers and variables by position, so one new variable seems to change all that follow.
func differences(before, after *corev1.PodTemplateSpec, found func(Difference)) error {
	from, err := runtime.DefaultUnstructuredConverter.ToUnstructured(before)
	if err != nil {
		return err
	}
	to, err := runtime.DefaultUnstructuredConverter.ToUnstructured(after)
	if err == nil {
		field{}.compare(from, to, found)
	}
	return err
}

func (f field) compare(from, to any, found func(Difference)) {
	if reflect.DeepEqual(from, to) {
		return
	}
	fromMap, _ := from.(map[string]any)
	toMap, _ := to.(map[string]any)
	fromNames, fromItems := itemsOf(from)
	toNames, toItems := itemsOf(to)
	switch {
	case len(fromMap)+len(toMap) > 0:
		for _, key := range keysOf(fromMap, toMap) {
			f.child(key).compare(fromMap[key], toMap[key], found)
		}
	case len(fromItems)+len(toItems) > 0:
		for _, name := range keysOf(fromItems, toItems) {
			if item := (field{path: f.path + "[" + name + "]"}); fromItems[name] == nil || toItems[name] == nil {
				found(item.difference(fromItems[name], toItems[name]))
			} else {
				item.compare(fromItems[name], toItems[name], found)
			}
		}
		// The order decides how init containers start and how variables expand.
		inOne := func(name string) bool { return fromItems[name] == nil || toItems[name] == nil }
		if !slices.Equal(slices.DeleteFunc(fromNames, inOne), slices.DeleteFunc(toNames, inOne)) {
			found(Difference{Field: f.path, Change: "reordered"})
		}
	default:
		found(f.difference(from, to))
	}
}

func (f field) difference(from, to any) Difference {
	d := Difference{f.path, "changed", f.show(from), f.show(to)}
	switch {
	case from == nil:
		d.Change = "added"
	case to == nil:
		d.Change = "removed"
	}
	return d
}

// itemsOf returns the objects in a list, by name. One without a name of its own goes by its position.
func itemsOf(value any) (names []string, items map[string]any) {
	list, _ := value.([]any)
	items = map[string]any{}
	for i, item := range list {
		object, ok := item.(map[string]any)
		if !ok {
			return nil, nil
		}
		name, _ := object["name"].(string)
		if name == "" || items[name] != nil {
			name += "#" + strconv.Itoa(i)
		}
		names, items[name] = append(names, name), object
	}
	return names, items
}

func keysOf(a, b map[string]any) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b)))))
}
