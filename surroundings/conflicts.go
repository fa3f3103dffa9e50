package surroundings

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
)

// version is what an object may be in a cluster, and the definition that makes it so.
type version struct {
	Object
	from objectRef
}

// versions returns each full definition, and each different result of applying a patch to one.
func (d *definitions) versions(kind Kind) []version {
	var full, patches []version
	for _, ref := range d.refs {
		if one := (version{ref.object(), ref}); isPatch(one.Root) {
			patches = append(patches, one)
		} else {
			full = append(full, one)
		}
	}
	if len(full) == 0 {
		return patches
	}
	all := slices.Clone(full)
	for _, base := range full {
		for _, patch := range patches {
			result := patched(base.Object, patch.Root)
			if !slices.ContainsFunc(all, func(known version) bool { return same(kind, known.Object, result) }) {
				all = append(all, version{result, patch.from})
			}
		}
	}
	return all
}

// isPatch reports whether an object has nothing but labels or annotations, like a kustomize patch.
func isPatch(object *document.Node) bool {
	metadata := object.Get("metadata")
	return len(content(object)) == 0 && len(metadata.Get("labels").Entries())+len(metadata.Get("annotations").Entries()) > 0
}

// content returns the fields of an object other than its type and metadata.
func content(object *document.Node) []*document.Node {
	return slices.DeleteFunc(slices.Clone(object.Entries()), func(field *document.Node) bool {
		return field.Key == "apiVersion" || field.Key == "kind" || field.Key == "metadata"
	})
}

// patched returns base with the labels and annotations of a patch.
func patched(base Object, patch *document.Node) Object {
	metadata := base.Root.Get("metadata")
	for _, key := range []string{"labels", "annotations"} {
		merged := metadata.Get(key)
		for _, entry := range patch.At("metadata", key).Entries() {
			merged = withField(merged, entry.Key, entry)
		}
		metadata = withField(metadata, key, merged)
	}
	return Object{withField(base.Root, "metadata", metadata), base.Document}
}

// withField returns a view of a mapping in which a field has that value. Null deletes it, as in a patch.
func withField(mapping *document.Node, key string, value *document.Node) *document.Node {
	fields := slices.DeleteFunc(slices.Clone(mapping.Entries()), func(field *document.Node) bool { return field.Key == key })
	if value != nil && value.Kind != document.Null {
		fields = append(fields, value.As(key))
	}
	return document.View(fields...)
}

// same reports whether two definitions of an object are equivalent. For ConfigMaps it compares only
// the data.
func same(kind Kind, a, b Object) bool {
	if kind == ConfigMapKind {
		return readConfigMap(a).same(readConfigMap(b))
	}
	return document.Equal(document.View(content(a.Root)...), document.View(content(b.Root)...)) &&
		maps.Equal(effectiveMetadata(kind, a.Root), effectiveMetadata(kind, b.Root))
}

// effectiveMetadata returns the metadata that can change what an object does.
func effectiveMetadata(kind Kind, object *document.Node) map[string]string {
	metadata := object.Get("metadata")
	all := map[string]string{"creationTimestamp": metadata.Get("creationTimestamp").Text()}
	for _, field := range []string{"labels", "annotations"} {
		selected := field == "labels" && kind.Selectable()
		for _, entry := range metadata.Get(field).Entries() {
			if selected || Matters(entry.Key) || strings.Contains(entry.Key, "strimzi.io/") {
				all[field+" "+entry.Key] = entry.Value
			}
		}
	}
	return all
}

// injectionLabels are the namespace labels that together decide on mesh membership.
var injectionLabels = [...]string{"istio-injection", "istio.io/rev", "istio.io/dataplane-mode"}

// injection holds the values of injectionLabels.
type injection [len(injectionLabels)]string

func (n Namespace) injection() (values injection) {
	for i, label := range injectionLabels {
		values[i] = n.Labels[label]
	}
	return values
}

// contradicts reports whether the result of applying two definitions depends on their order. One
// that does not mention a label may be a patch, and does not contradict.
func (n Namespace) contradicts(other Namespace) bool {
	if a, b := n.injection(), other.injection(); a != b && a != (injection{}) && b != (injection{}) {
		return true
	}
	for key, value := range n.Labels {
		if otherValue, ok := other.Labels[key]; ok && otherValue != value {
			return true
		}
	}
	return false
}

func readNamespace(metadata *document.Node) Namespace {
	return Namespace{Labels: stringMap(metadata.Get("labels")), Annotations: stringMap(metadata.Get("annotations"))}
}

// namespaceVersions returns the definitions of a namespace that contradict another one.
func (d *definitions) namespaceVersions() (all []version) {
	var read []Namespace
	for _, ref := range d.refs {
		read = append(read, readNamespace(ref.object().Root.Get("metadata")))
	}
	for i, ref := range d.refs {
		if slices.ContainsFunc(read, read[i].contradicts) {
			all = append(all, version{ref.object(), ref})
		}
	}
	return all
}

// gaps implements gapReporter.
func (f *Files) gaps(_ context.Context, kind Kind, namespace string) []Gap {
	at := scope{kind, namespace}
	if kind == MeshConfig {
		at.namespace = ""
	}
	if len(f.conflicts[at]) == 0 && len(f.exports) == 0 {
		return nil // the common case
	}
	f.mutex.Lock()
	defer f.mutex.Unlock()
	all, ok := f.knownGaps[at]
	if !ok {
		for _, export := range f.exports {
			all = append(all, export.gaps(at)...)
		}
		for _, name := range slices.Sorted(maps.Keys(f.conflicts[at])) {
			all = append(all, f.conflictGaps(at, name)...)
		}
		f.knownGaps[at] = all
	}
	return all
}

// noteConflict records that an object may have conflicting definitions.
func (f *Files) noteConflict(at scope, name string) {
	if f.conflicts[at] == nil {
		f.conflicts[at] = map[string]bool{}
	}
	f.conflicts[at][name] = true
}

// conflictGaps returns the gaps for an object's definitions in the layer that takes precedence.
func (f *Files) conflictGaps(at scope, name string) []Gap {
	stored := at
	switch at.kind {
	case MeshConfig:
		stored = scope{ConfigMapKind, f.istiod}
	case NamespaceKind:
		stored.namespace = ""
	}
	ref, ok := f.given[stored][name]
	if !ok {
		ref = f.known[stored][name]
	}
	if ref.all == nil {
		return nil
	}
	var versions []version
	switch at.kind {
	case NamespaceKind:
		versions = ref.all.namespaceVersions()
	case MeshConfig:
		versions = meshVersions(ref.all.versions(stored.kind))
	default:
		versions = ref.all.versions(stored.kind)
	}
	object := stored.kind.Name + " " + strings.TrimPrefix(stored.namespace+"/"+name, "/")
	const remedy = "pass only one definition, or render one overlay with -k"
	if ref.all.truncated {
		return []Gap{{Message: fmt.Sprintf("%s has more than %d different definitions; %s", object, maxDefinitions, remedy)}}
	}
	if len(versions) < 2 {
		return nil
	}
	gap := Gap{Name: name}
	var places []string
	for _, one := range versions {
		gap.Versions = append(gap.Versions, one.Object)
		from := one.from.object()
		position := from.Document.Position(from.Root)
		if place := fmt.Sprintf("%s:%d", position.File, position.Line); !slices.Contains(places, place) {
			places = append(places, place)
		}
	}
	gap.Message = fmt.Sprintf("%s is defined differently in %s; %s", object, strings.Join(places, " and "), remedy)
	return []Gap{gap}
}

// meshVersions returns the versions of a ConfigMap that hold different mesh configs.
func meshVersions(all []version) (different []version) {
	seen := map[string]bool{"": true}
	for _, one := range all {
		if text := one.Root.At("data", MeshConfigKey).Text(); !seen[text] {
			seen[text], different = true, append(different, one)
		}
	}
	return different
}
