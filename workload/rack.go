package workload

import (
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
)

// RackAnnotation is the pod template annotation that enables the rack mutator.
const RackAnnotation = "sluice.dev/rack"

// RackProperty is the property that sets a broker's rack.
const RackProperty = "broker.rack"

// AsksForRack reports whether a pod template enables the rack mutator.
func AsksForRack(pod *document.Node) bool {
	return pod.At("metadata", "annotations", RackAnnotation).Text() == "enforce"
}

// HasRack reports whether a broker's config sets a rack. A rack that an operator reads from an
// unset variable does not count.
func (p *Process) HasRack() mesh.Answer {
	if p.Owner != nil {
		setting, _ := p.Property(RackProperty)
		if variable := p.Owner.Rack.Of(setting.Shape); variable != "" {
			return p.setsVariable(variable)
		}
	}
	return p.Sets(RackProperty)
}

// Speaks returns the first occurrence of text in a container's command line or in a ConfigMap that
// the pod mounts.
func Speaks(pod *document.Node, resolver *script.Resolver, text string) (place script.Place, found bool) {
	spec := pod.Get("spec")
	for _, container := range slices.Concat(spec.Get("initContainers").Items(), spec.Get("containers").Items()) {
		for _, word := range slices.Concat(container.Get("command").Items(), container.Get("args").Items()) {
			if strings.Contains(word.Text(), text) {
				return script.At(word), true
			}
		}
	}
	for _, volume := range spec.Get("volumes").Items() {
		for _, source := range append([]*document.Node{volume}, volume.At("projected", "sources").Items()...) {
			texts := resolver.ConfigMap(source.At("configMap", "name").Text()).Texts
			for _, key := range slices.Sorted(maps.Keys(texts)) {
				if at := strings.Index(texts[key].Value, text); at >= 0 {
					return script.Place{Node: volume, Text: texts[key], Offset: at}, true
				}
			}
		}
	}
	return script.Place{}, false
}
