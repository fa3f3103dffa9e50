package features

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/operators"
)

// sizes holds the range of each size property, as in the plugin's FeaturesConfig.
var sizes = map[string]struct{ least, most int }{
	identity.OldProducersProperty + ".request.max.bytes":      {1 << 10, 256 << 20},
	identity.OldProducersProperty + ".decompressed.max.bytes": {64 << 10, 256 << 20},
}

// owner returns the feature whose prefix a property has, or nil.
func owner(property string) *Feature {
	switch {
	case strings.HasPrefix(property, "sluice.old."):
		return OldProducers
	case strings.HasPrefix(property, "sluice.partition."):
		return PartitionACLs
	default:
		return nil
	}
}

// Invalid returns the first property of a feature that the plugin rejects, apart from the one that
// requests it. why is empty if there is none.
func (b *Broker) Invalid(feature *Feature) (value Value, why string) {
	if b.properties == nil {
		return Value{}, ""
	}
	for name, value := range b.properties {
		if owner(name) != feature || name == feature.Property {
			continue
		}
		size, known := sizes[name]
		if !known {
			valid := slices.DeleteFunc(slices.Sorted(maps.Keys(sizes)), func(other string) bool { return owner(other) != feature })
			return value, fmt.Sprintf("the plugin has no property %.100q; use %s", name, strings.Join(slices.Insert(valid, 0, feature.Property), " or "))
		}
		if number, err := strconv.Atoi(value.Text); !value.Unknown && (err != nil || number < size.least || number > size.most) {
			return value, fmt.Sprintf("%s is %.64q, which is not an integer from %d to %d", name, value.Text, size.least, size.most)
		}
	}
	return Value{}, ""
}

// koperatorProperties yields the shared properties, and then those of each broker.
func koperatorProperties(spec *document.Node, yield func(string, Value) bool) {
	for _, holder := range slices.Concat([]*document.Node{spec}, spec.Get("brokers").Items()) {
		settings := operators.Properties(holder.Get("readOnlyConfig"))
		for _, name := range slices.Sorted(maps.Keys(settings)) {
			setting := settings[name]
			if !yield(name, Value{Text: strings.TrimSpace(setting.Value), Set: true, Unknown: !setting.Known || strings.Contains(setting.Value, "${"), Place: setting.Place}) {
				return
			}
		}
	}
}
