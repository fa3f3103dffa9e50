package charts

import (
	"strconv"

	"k8s.io/apimachinery/pkg/api/resource"
)

// object is a Kubernetes object, or a nested map in one.
type object map[string]any

func (o object) at(keys ...string) any { return at(o, keys...) }

// at returns the value at a path of keys, or nil.
func at(value any, keys ...string) any {
	for _, key := range keys {
		switch mapping := value.(type) {
		case map[string]any:
			value = mapping[key]
		case object:
			value = mapping[key]
		default:
			return nil
		}
	}
	return value
}

func each(keys ...string) func(any) any {
	return func(value any) any { return at(value, keys...) }
}

func mapped(list []any, read func(any) any) []any {
	all := []any{}
	for _, value := range list {
		all = append(all, read(value))
	}
	return all
}

func listOf(value any) []any {
	list, _ := value.([]any)
	if list == nil {
		return []any{}
	}
	return list
}

func mappingOf(value any) map[string]any {
	mapping, _ := value.(map[string]any)
	return mapping
}

// canonical normalizes quantities as the API server does, for example 0.5 to 500m.
func canonical(quantities map[string]any) map[string]any {
	for name, value := range quantities {
		text, ok := value.(string)
		if number, is := value.(float64); is {
			text, ok = strconv.FormatFloat(number, 'f', -1, 64), true
		}
		if quantity, err := resource.ParseQuantity(text); ok && err == nil {
			quantities[name] = quantity.String()
		}
	}
	return quantities
}
