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

// Files answers from documents: those that a person gave as context, and those under
// review. Fill it with AddContext and Add first; it is then safe for concurrent use.
// Documents show a part of a cluster only, so what is not among them is unknown, not
// absent.
type Files struct {
	istiod, namespace string

	namespaces map[string]Namespace
	// meshes are the configurations by the names of their ConfigMaps, and mesh is what is certain
	// by all of them.
	meshes map[string]Mesh
	mesh   Mesh
	// probed is true once an injector leaves probes as they are.
	probed bool
	// given is what is under review, known is the context.
	given, known objects
	// offers are those of the Services by their names.
	offers map[string][]ServicePorts
	// recent are the ConfigMaps that were asked for a moment ago.
	recent recentConfigMaps

	// sorted are the last answers of Objects, which are asked for again and again.
	mutex  sync.Mutex
	sorted map[place][]Object
}

// mostSorted bounds the answers of Objects that are kept: a run goes through one namespace after another.
const mostSorted = 32

// NewFiles returns Files without documents. istiod is the namespace in which it runs, where
// Istio's mesh configuration is looked for; namespace is that of the objects which name none.
func NewFiles(istiod, namespace string) *Files {
	return &Files{
		istiod:     istiod,
		namespace:  namespace,
		namespaces: map[string]Namespace{},
		meshes:     map[string]Mesh{},
		mesh:       meshWithout(istiod),
		given:      objects{},
		known:      objects{},
		offers:     map[string][]ServicePorts{},
		sorted:     map[place][]Object{},
	}
}

// Add takes from a document under review, an object or a list of them, what it tells
// about the surroundings. An error says which object could not be read; all else was
// taken.
func (f *Files) Add(doc *document.Document) error { return f.addAll(doc, f.given) }

// AddContext takes the same from a document that a person gave as context: what is
// there already, and will not be when a document under review says otherwise.
func (f *Files) AddContext(doc *document.Document) error { return f.addAll(doc, f.known) }

func (f *Files) addAll(doc *document.Document, into objects) error {
	clear(f.sorted)
	f.recent = recentConfigMaps{}
	object := doc.Root
	apiVersion, kind := object.Get("apiVersion").Text(), object.Get("kind").Text()
	items := object.Get("items")
	if !strings.HasSuffix(kind, "List") || items == nil {
		return f.add(apiVersion, kind, Object{object, doc}, entire, into)
	}
	var failed []error
	for i, item := range items.Items() {
		// A typed list as the API server writes it leaves these out of its items.
		itemVersion, itemKind := apiVersion, strings.TrimSuffix(kind, "List")
		if own := item.Get("kind").Text(); own != "" {
			itemVersion, itemKind = item.Get("apiVersion").Text(), own
		}
		failed = append(failed, f.add(itemVersion, itemKind, Object{item, doc}, i, into))
	}
	return errors.Join(failed...)
}

// add takes an object, which is an item of a list or the whole document.
func (f *Files) add(apiVersion, kindName string, object Object, item int, into objects) error {
	kind := kindOf(apiVersion, kindName)
	metadata := object.Root.Get("metadata")
	name, namespace := metadata.Get("name").Text(), cmp.Or(metadata.Get("namespace").Text(), f.namespace)
	switch {
	case apiVersion == "" || name == "":
	case kind == NamespaceKind:
		f.addNamespace(name, metadata)
	case kind == configMapKind:
		into.add(place{kind, namespace}, name, object, item)
		if MeshConfigMap(name) && namespace == f.istiod {
			return f.addMesh(name, object.Root)
		}
	case known(kind):
		into.add(place{kind, namespace}, name, object, item)
		if kind == Service {
			f.addOffer(name, namespace, object)
		}
	}
	return nil
}

func (f *Files) addMesh(name string, object *document.Node) error {
	f.probed = f.probed || !parseRewriting(object.At("data", injectorValuesKey).Text())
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

// addNamespace merges with what another document said of the same namespace, as
// kubectl apply does with what is in the cluster; the later one wins.
func (f *Files) addNamespace(name string, metadata *document.Node) {
	namespace, ok := f.namespaces[name]
	if !ok {
		namespace = Namespace{Labels: map[string]string{}, Annotations: map[string]string{}}
		f.namespaces[name] = namespace
	}
	maps.Copy(namespace.Labels, texts(metadata.Get("labels")))
	maps.Copy(namespace.Annotations, texts(metadata.Get("annotations")))
}

func texts(mapping *document.Node) map[string]string {
	all := map[string]string{}
	for _, entry := range mapping.Entries() {
		if entry.Kind == document.String {
			all[entry.Key] = entry.Value
		}
	}
	return all
}

// Namespace returns a namespace that one of the documents describes.
func (f *Files) Namespace(_ context.Context, name string) (Namespace, Knowledge) {
	namespace, ok := f.namespaces[name]
	if !ok {
		return Namespace{}, Unknown
	}
	return namespace, Found
}

// ConfigMap returns a ConfigMap that one of the documents describes. Those under review
// count more than those of the context. Where several of the same kind disagree, as the
// variants of a configuration for one cluster each do, the answer is unknown.
func (f *Files) ConfigMap(ctx context.Context, namespace, name string) (ConfigMap, Knowledge) {
	return f.recent.get(objectKey{namespace, name}, func() (ConfigMap, Knowledge) {
		object, known := f.Object(ctx, configMapKind, namespace, name)
		if known != Found {
			return ConfigMap{}, known
		}
		return readConfigMap(object), Found
	})
}

// Mesh answers with what all mesh configurations among the documents say.
func (f *Files) Mesh(context.Context) Mesh { return f.mesh }

// MeshOf answers from the configuration of that revision, or as Mesh does where it is not among
// the documents: the name may be a tag, which stands for some revision.
func (f *Files) MeshOf(_ context.Context, revision string) Mesh {
	if mesh, ok := f.meshes[meshConfigMapOf(revision)]; ok {
		return mesh
	}
	return f.mesh
}

// RewritesProbes answers from the values of the injectors among them.
func (f *Files) RewritesProbes() bool { return !f.probed }

// Patience is of no matter: all is in memory.
func (f *Files) Patience() time.Duration { return Moment }

// Object returns an object that one of the documents describes, as ConfigMap does.
func (f *Files) Object(_ context.Context, kind Kind, namespace, name string) (Object, Knowledge) {
	at := place{kind, namespace}
	for _, layer := range []objects{f.given, f.known} {
		if described, ok := layer[at][name]; ok {
			found := described.object()
			if found.Root == nil {
				return Object{}, Unknown
			}
			if kind == StrimziNodePool || kind == StrimziKafka {
				found.Root = withStatus(found.Root, f.known[at][name].object().Root)
			}
			return found, Found
		}
	}
	return Object{}, Unknown
}

// withStatus adds what a cluster says of an object to one that a person writes, which has no status: only there a
// pool tells the numbers of its nodes, and a Kafka resource the version of its operator.
func withStatus(written, running *document.Node) *document.Node {
	status := running.Get("status")
	if status == nil || len(written.Get("status").Entries()) > 0 {
		return written
	}
	fields := slices.DeleteFunc(slices.Clone(written.Children), func(field *document.Node) bool { return field.Key == "status" })
	return document.View(append(fields, status)...)
}

// Described reports whether a document describes an object of that kind and name, even if
// another one describes it in another way.
func (f *Files) Described(kind Kind, namespace, name string) bool {
	at := place{kind, namespace}
	_, given := f.given[at][name]
	_, known := f.known[at][name]
	return given || known
}

// Objects returns those that the documents describe; there may always be more.
func (f *Files) Objects(ctx context.Context, kind Kind, namespace string) (objects []Object, complete bool) {
	at := place{kind, namespace}
	if len(f.given[at]) == 0 && len(f.known[at]) == 0 {
		return nil, false // as with most kinds in most namespaces
	}
	f.mutex.Lock()
	defer f.mutex.Unlock()
	objects, ok := f.sorted[at]
	if !ok {
		objects = f.sort(ctx, at)
		if len(f.sorted) == mostSorted {
			clear(f.sorted)
		}
		f.sorted[at] = objects
	}
	return objects, false
}

// NamespacesWith returns the namespaces for which a document describes such an object, even
// if another one describes it in another way.
func (f *Files) NamespacesWith(kind Kind, name string) []string {
	if kind == NamespaceKind {
		return slices.Sorted(maps.Keys(f.namespaces))
	}
	var all []string
	for _, layer := range []objects{f.given, f.known} {
		for at, objects := range layer {
			if _, ok := objects[name]; at.kind == kind && (ok || name == "") {
				all = append(all, at.namespace)
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// sort lists the objects of a place by their names.
func (f *Files) sort(ctx context.Context, at place) (objects []Object) {
	names := maps.Clone(f.known[at])
	if names == nil {
		names = map[string]described{}
	}
	maps.Copy(names, f.given[at])
	for _, name := range slices.Sorted(maps.Keys(names)) {
		if object, known := f.Object(ctx, at.kind, at.namespace, name); known == Found {
			objects = append(objects, object)
		}
	}
	return objects
}
