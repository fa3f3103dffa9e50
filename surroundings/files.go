package surroundings

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/sluice-dev/sluice/document"
)

// Files implements Surroundings for manifests: the documents under review, and those given as
// context. After it has been filled with AddContext and Add, it is safe for concurrent use.
// Manifests show only part of a cluster, so a missing object is Unknown rather than Absent.
type Files struct {
	istiod, namespace string

	namespaces map[string]Namespace
	// meshes holds the mesh configs by ConfigMap name, and mesh holds their merged result.
	meshes map[string]Mesh
	mesh   Mesh
	// probesUnchanged is true if any injector has probe rewriting disabled.
	probesUnchanged bool
	// given holds the objects under review, and known holds the context.
	given, known objectIndex
	// offers holds the ports of Services, by Service name.
	offers map[string][]ServicePorts
	// recent caches parsed ConfigMaps.
	recent configMapCache

	// conflicts holds the names of the objects that may have conflicting definitions.
	conflicts map[scope]map[string]bool
	exports   []*export

	// sorted, knownGaps and holders cache the results of Objects, gaps and NamespacesWith.
	mutex     sync.Mutex
	sorted    map[scope][]Object
	knownGaps map[scope][]Gap
	holders   map[Kind]map[string][]string
}

// maxSorted limits the cached results of Objects. A run processes one namespace at a time.
const maxSorted = 32

// NewFiles returns an empty Files. istiod is the namespace that holds the mesh config, and
// namespace is the default for objects without one.
func NewFiles(istiod, namespace string) *Files {
	return &Files{
		istiod:     istiod,
		namespace:  namespace,
		namespaces: map[string]Namespace{},
		meshes:     map[string]Mesh{},
		mesh:       unknownMesh(istiod),
		given:      objectIndex{},
		known:      objectIndex{},
		offers:     map[string][]ServicePorts{},
		conflicts:  map[scope]map[string]bool{},
		sorted:     map[scope][]Object{},
		knownGaps:  map[scope][]Gap{},
		holders:    map[Kind]map[string][]string{},
	}
}

// Add indexes a document under review, which is an object or a list. The error names the objects
// that could not be read. All others are still added.
func (f *Files) Add(doc *document.Document) error { return f.addAll(doc, f.given) }

// AddContext indexes a context document, which describes existing cluster state. Documents under
// review take precedence over it.
func (f *Files) AddContext(doc *document.Document) error { return f.addAll(doc, f.known) }

// UnderReview reports whether an object is among the manifests under review, rather than their context.
func UnderReview(state Surroundings, object Object, namespace string) bool {
	for ; state != nil; state = unwrap(state) {
		if files, ok := state.(*Files); ok {
			_, given := files.given[scope{KindOf(object.Root), namespace}][nameOf(object)]
			return given
		}
	}
	return false
}

func (f *Files) addAll(doc *document.Document, into objectIndex) error {
	clear(f.sorted)
	clear(f.knownGaps)
	clear(f.holders)
	f.recent = configMapCache{}
	return f.addBelow(Object{doc.Root, doc}, nil, nil, into)
}

// addBelow indexes an object, or the items of a list. path leads to it through the enclosing lists.
func (f *Files) addBelow(object Object, list *document.Node, path []int, into objectIndex) error {
	items, isList := object.Root.ListItems()
	if !isList {
		apiVersion, kind := object.Root.Get("apiVersion").Text(), object.Root.Get("kind").Text()
		if kind == "" { // document.Read fills these in for a typed list, but document.ParseJSON does not
			apiVersion, kind = list.Get("apiVersion").Text(), strings.TrimSuffix(list.Get("kind").Text(), "List")
		}
		return f.add(apiVersion, kind, object, path, into)
	}
	var failed []error
	for i, item := range items {
		failed = append(failed, f.addBelow(Object{item, object.Document}, object.Root, append(slices.Clip(path), i), into))
	}
	return errors.Join(failed...)
}

// add indexes one object.
func (f *Files) add(apiVersion, kindName string, object Object, path []int, into objectIndex) error {
	kind := kindOf(apiVersion, kindName)
	metadata := object.Root.Get("metadata")
	name, namespace := metadata.Get("name").Text(), cmp.Or(metadata.Get("namespace").Text(), f.namespace)
	if kind.ClusterScoped() {
		namespace = ""
	}
	if apiVersion == "" || name == "" || !isIndexed(kind) {
		return nil
	}
	f.observe(kind, object)
	if kind == Service && metadata.At("labels", RemoteCopyLabel) != nil && object.Root.At("spec", "selector") == nil {
		kind = RemoteCopy
	}
	at := scope{kind, namespace}
	_, reviewed := f.given[at][name]
	conflicting := into.add(at, name, object, path)
	switch {
	case kind == NamespaceKind:
		_, reviewedNow := f.given[at][name]
		f.addNamespace(name, metadata, reviewedNow && !reviewed)
		at.namespace = name
	case kind == Service && !isPatch(object.Root):
		f.addOffer(name, namespace, object)
	}
	if conflicting {
		f.noteConflict(at, name)
	}
	if kind != ConfigMapKind || !MeshConfigMap(name) || namespace != f.istiod {
		return nil
	}
	if conflicting {
		f.noteConflict(scope{kind: MeshConfig}, name)
	}
	return f.addMesh(name, object.Root)
}

func (f *Files) addMesh(name string, object *document.Node) error {
	f.probesUnchanged = f.probesUnchanged || !parseRewriting(object.At("data", injectorValuesKey).Text())
	config := object.At("data", MeshConfigKey)
	if config == nil {
		return nil
	}
	mesh, err := parseMesh(config.Text(), f.istiod)
	if err != nil {
		return fmt.Errorf("ConfigMap %s/%s: %w", f.istiod, name, err)
	}
	if known, ok := f.meshes[name]; ok {
		mesh = mesh.merge(known)
	}
	if f.meshes[name] = mesh; len(f.meshes) == 1 {
		f.mesh = mesh
	} else {
		f.mesh = f.mesh.merge(mesh)
	}
	return nil
}

// addNamespace merges a namespace's metadata with earlier definitions, as kubectl apply would.
// Later values win. The first definition under review replaces the context's mesh labels if it has any,
// since applying it removes the labels that it dropped.
func (f *Files) addNamespace(name string, metadata *document.Node, firstReviewed bool) {
	namespace, ok := f.namespaces[name]
	if !ok {
		namespace = Namespace{Labels: map[string]string{}, Annotations: map[string]string{}}
		f.namespaces[name] = namespace
	}
	defined := readNamespace(metadata)
	if firstReviewed {
		namespace.yieldInjection(defined)
	}
	namespace.apply(defined)
}

func stringMap(mapping *document.Node) map[string]string {
	all := map[string]string{}
	for _, entry := range mapping.Entries() {
		if entry.Kind == document.String {
			all[entry.Key] = entry.Value
		}
	}
	return all
}

// Namespace returns a namespace defined in the documents.
func (f *Files) Namespace(_ context.Context, name string) (Namespace, Knowledge) {
	namespace, ok := f.namespaces[name]
	if !ok {
		return Namespace{}, Unknown
	}
	return namespace, Found
}

// ConfigMap returns a ConfigMap defined in the documents. Documents under review take precedence
// over the context. If definitions at the same level conflict, as per-cluster variants of a config
// do, the result is Unknown.
func (f *Files) ConfigMap(ctx context.Context, namespace, name string) (ConfigMap, Knowledge) {
	return f.recent.get(objectKey{namespace, name}, func() (ConfigMap, Knowledge) {
		object, known := f.Object(ctx, ConfigMapKind, namespace, name)
		if known != Found {
			return ConfigMap{}, known
		}
		return readConfigMap(object), Found
	})
}

// Mesh returns the merge of all mesh configs in the documents.
func (f *Files) Mesh(context.Context) Mesh { return f.mesh }

// MeshOf returns the mesh config of a revision. If the documents do not have it, it returns Mesh,
// because the name may be a tag for any revision.
func (f *Files) MeshOf(_ context.Context, revision string) Mesh {
	if mesh, ok := f.meshes[meshConfigMapOf(revision)]; ok {
		return mesh
	}
	return f.mesh
}

// RewritesProbes reads the injector values in the documents.
func (f *Files) RewritesProbes() bool { return !f.probesUnchanged }

// Patience returns Moment. Lookups are in memory and never wait.
func (f *Files) Patience() time.Duration { return Moment }

// Object returns an object defined in the documents, with the same precedence as ConfigMap.
func (f *Files) Object(_ context.Context, kind Kind, namespace, name string) (Object, Knowledge) {
	at := scope{kind, namespace}
	for _, layer := range []objectIndex{f.given, f.known} {
		if described, ok := layer[at][name]; ok {
			found := described.object()
			if found.Root == nil {
				return Object{}, Unknown
			}
			if kind == StrimziNodePool || kind == StrimziKafka || kind == Service && found.Root.At("metadata", "labels", NetworkLabel) != nil {
				found.Root = withStatus(found.Root, f.known[at][name].object().Root)
			}
			if kind == Service && isPatch(found.Root) { // a Service needs a spec, so the base is elsewhere
				base := f.known[at][name].object()
				if base.Root == nil || isPatch(base.Root) {
					return Object{}, Unknown
				}
				found = patched(base, found.Root)
			}
			return found, Found
		}
	}
	return Object{}, Unknown
}

// withStatus copies the status of a live object to a manifest that has none. Only the status has a
// node pool's node IDs, the operator version of a Kafka resource, and a gateway's address.
func withStatus(written, running *document.Node) *document.Node {
	status := running.Get("status")
	if status == nil || len(written.Get("status").Entries()) > 0 {
		return written
	}
	fields := slices.DeleteFunc(slices.Clone(written.Children), func(field *document.Node) bool { return field.Key == "status" })
	return document.View(append(fields, status)...)
}

// Described reports whether any document defines the object, even if the definitions conflict.
func (f *Files) Described(kind Kind, namespace, name string) bool {
	at := scope{kind, namespace}
	_, given := f.given[at][name]
	_, known := f.known[at][name]
	return given || known
}

// Objects returns the objects defined in the documents. The list is never complete.
func (f *Files) Objects(ctx context.Context, kind Kind, namespace string) (objects []Object, complete bool) {
	at := scope{kind, namespace}
	if len(f.given[at]) == 0 && len(f.known[at]) == 0 {
		return nil, false // the common case
	}
	f.mutex.Lock()
	defer f.mutex.Unlock()
	objects, ok := f.sorted[at]
	if !ok {
		objects = f.sort(ctx, at)
		if len(f.sorted) == maxSorted {
			clear(f.sorted)
		}
		f.sorted[at] = objects
	}
	return objects, false
}

// NamespacesWith returns the namespaces in which a document defines such an object, even if the
// definitions conflict.
func (f *Files) NamespacesWith(kind Kind, name string) []string {
	if kind == NamespaceKind {
		return slices.Sorted(maps.Keys(f.namespaces))
	}
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if f.holders[kind] == nil {
		f.holders[kind] = f.namespacesByName(kind)
	}
	return slices.Clone(f.holders[kind][name])
}

// namespacesByName returns the results of NamespacesWith for a kind.
func (f *Files) namespacesByName(kind Kind) map[string][]string {
	all := map[string][]string{}
	for _, layer := range []objectIndex{f.given, f.known} {
		for at, objects := range layer {
			if at.kind != kind {
				continue
			}
			all[""] = append(all[""], at.namespace)
			for name := range objects {
				all[name] = append(all[name], at.namespace)
			}
		}
	}
	for name, namespaces := range all {
		slices.Sort(namespaces)
		all[name] = slices.Compact(namespaces)
	}
	return all
}

// sort returns the objects in a scope, sorted by name.
func (f *Files) sort(ctx context.Context, at scope) (objects []Object) {
	names := maps.Clone(f.known[at])
	if names == nil {
		names = map[string]objectRef{}
	}
	maps.Copy(names, f.given[at])
	for _, name := range slices.Sorted(maps.Keys(names)) {
		if object, known := f.Object(ctx, at.kind, at.namespace, name); known == Found {
			objects = append(objects, object)
		}
	}
	return objects
}
