package surroundings

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	"github.com/sluice-dev/sluice/document"
)

// Cluster answers from a cluster. It watches the rows of kinds, and of the ConfigMaps
// only the mesh configuration; other ConfigMaps and pods are read on demand. It
// reads no Secrets.
type Cluster struct {
	live     dynamic.Interface
	watches  map[Kind]*watch
	mesh     *watch
	read     meshRead
	istiod   string
	patience time.Duration
	recent   recentConfigMaps
}

// NewCluster returns a Cluster that knows nothing until it is started. istiod is the namespace
// in which it runs; empty means that the mesh configuration is not read. patience is how long
// it waits for an answer that is not in memory: Moment where an API server waits for it.
func NewCluster(config *rest.Config, istiod string, patience time.Duration, log *slog.Logger) (*Cluster, error) {
	// The API server has its own ways to be fair; a client that holds back its own
	// questions only answers late.
	config = rest.CopyConfig(config)
	config.QPS = -1
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, fmt.Errorf("reaching the cluster: %w", err)
	}
	live, err := dynamic.NewForConfigAndClient(config, client)
	if err != nil {
		return nil, fmt.Errorf("reaching the cluster: %w", err)
	}
	mapper, err := apiutil.NewDynamicRESTMapper(config, client)
	if err != nil {
		return nil, fmt.Errorf("reaching the cluster: %w", err)
	}
	c := &Cluster{live: live, watches: map[Kind]*watch{}, istiod: istiod, patience: patience}
	for _, row := range kinds {
		c.watches[row.kind] = &watch{row: row, client: live, mapper: mapper, log: log}
	}
	if istiod != "" {
		c.read.log = log
		c.mesh = &watch{
			row:    configMapRow,
			client: live, mapper: mapper, log: log,
			namespace: istiod, name: meshConfigMap,
		}
	}
	return c, nil
}

// Start watches until the context ends.
func (c *Cluster) Start(ctx context.Context) error {
	var running sync.WaitGroup
	for _, w := range c.watches {
		running.Go(func() { w.run(ctx) })
	}
	if c.mesh != nil {
		running.Go(func() { c.mesh.run(ctx) })
	}
	running.Wait()
	return nil
}

// NeedLeaderElection is false: each replica answers, so each one watches.
func (c *Cluster) NeedLeaderElection() bool { return false }

// Synced reports whether all namespaces have been read. Until then nothing is known
// of any.
func (c *Cluster) Synced() bool {
	_, synced := c.watches[NamespaceKind].synced()
	return synced
}

// Complete reports whether everything that is watched has been read, or is of a kind
// that the cluster does not have.
func (c *Cluster) Complete() bool {
	for _, w := range c.watches {
		if _, synced := w.synced(); !synced && !w.missing() {
			return false
		}
	}
	if c.mesh == nil {
		return true
	}
	_, synced := c.mesh.synced()
	return synced
}

// Namespace answers from memory. A namespace that is not there may be a moment old, so
// the API server is asked before it counts as absent.
func (c *Cluster) Namespace(ctx context.Context, name string) (Namespace, Knowledge) {
	object, known := c.Object(ctx, NamespaceKind, "", name)
	if known != Found {
		return Namespace{}, known
	}
	metadata := object.Root.Get("metadata")
	return Namespace{Labels: texts(metadata.Get("labels")), Annotations: texts(metadata.Get("annotations"))}, Found
}

// Mesh answers by the configuration of the mesh without revisions, as it was seen last.
func (c *Cluster) Mesh(context.Context) Mesh { return c.read.of(c.meshConfig(), c.istiod) }

// MeshOf asks the API server for the configuration of a revision. Where there is none, as of a
// tag that stands for a revision, that of the mesh without a name counts.
func (c *Cluster) MeshOf(ctx context.Context, revision string) Mesh {
	name := meshConfigMapOf(revision)
	if name == meshConfigMap || c.istiod == "" {
		return c.Mesh(ctx)
	}
	config, known := c.ConfigMap(ctx, c.istiod, name)
	text, ok := config.Data[MeshConfigKey]
	switch {
	case known == Absent:
		return c.Mesh(ctx)
	case !ok:
		return meshWithout(c.istiod)
	}
	// istiod complains about what makes no sense.
	mesh, _ := parseMesh(text.Value, c.istiod)
	return mesh
}

// RewritesProbes answers with the default: the injector's values are not watched.
func (c *Cluster) RewritesProbes() bool { return true }

// meshConfig returns the ConfigMap that holds it, or nil.
func (c *Cluster) meshConfig() *stripped {
	if c.mesh == nil {
		return nil
	}
	store, synced := c.mesh.synced()
	if !synced {
		return nil
	}
	config, _ := store.get(c.istiod, meshConfigMap)
	return config
}

// Patience is that of who asks.
func (c *Cluster) Patience() time.Duration { return c.patience }

// ConfigMap asks the API server, and answers the same for a moment: a pod is reviewed
// up to three times, and its siblings come with it. A later answer would not be truer,
// because the kubelet reads the ConfigMap after all of them.
func (c *Cluster) ConfigMap(ctx context.Context, namespace, name string) (ConfigMap, Knowledge) {
	if namespace == "" || name == "" {
		return ConfigMap{}, Unknown
	}
	return c.recent.get(objectKey{namespace, name}, func() (ConfigMap, Knowledge) {
		object, known := c.fetch(ctx, configMapRow.served(), namespace, name)
		if known != Found {
			return ConfigMap{}, known
		}
		read := ConfigMap{Data: map[string]document.Text{}}
		for key, value := range texts(object.Root.Get("data")) {
			read.Data[key] = document.Text{Value: value}
		}
		read.Binary = readBinary(object.Root, nil, read.Data)
		return read, Found
	})
}

// Object answers from memory. An object that is not there may be a moment old, so the
// API server is asked before it counts as absent.
func (c *Cluster) Object(ctx context.Context, kind Kind, namespace, name string) (Object, Knowledge) {
	w := c.watches[kind]
	if w == nil || name == "" || (namespace == "") != (kind == NamespaceKind) {
		return Object{}, Unknown
	}
	store, synced := w.synced()
	switch {
	case w.missing():
		return Object{}, Absent
	case !synced:
		return Object{}, Unknown
	}
	if object, ok := store.get(namespace, name); ok {
		return Object{Root: object.tree()}, Found
	}
	return c.fetch(ctx, w.watched(), namespace, name)
}

// fetch asks the API server itself.
func (c *Cluster) fetch(ctx context.Context, resource schema.GroupVersionResource, namespace, name string) (Object, Knowledge) {
	ctx, cancel := context.WithTimeout(ctx, c.patience)
	defer cancel()
	read, err := c.live.Resource(resource).Namespace(namespace).Get(ctx, name, metav1.GetOptions{})
	switch {
	case apierrors.IsNotFound(err):
		return Object{}, Absent
	case err != nil:
		return Object{}, Unknown
	}
	object, err := strip(read)
	if err != nil {
		return Object{}, Unknown
	}
	return Object{Root: object.tree()}, Found
}

// Objects answers from memory.
func (c *Cluster) Objects(_ context.Context, kind Kind, namespace string) (objects []Object, complete bool) {
	w := c.watches[kind]
	if w == nil {
		return nil, false
	}
	store, synced := w.synced()
	if !synced {
		return nil, w.missing()
	}
	found := store.in(namespace)
	slices.SortFunc(found, func(a, b *stripped) int { return strings.Compare(a.Name, b.Name) })
	for _, object := range found {
		objects = append(objects, Object{Root: object.tree()})
	}
	return objects, true
}

// NamespacesWith names none: nobody looks through a whole cluster for one object.
func (c *Cluster) NamespacesWith(Kind, string) []string { return nil }

// meshRead remembers what the mesh configuration says, which is parsed when it changes and not
// for every pod.
type meshRead struct {
	log *slog.Logger

	mu     sync.Mutex
	from   *stripped
	answer Mesh
}

// of reads a mesh configuration. One that cannot be read leaves nothing known: istiod
// refuses it too, and what it goes on with cannot be seen.
func (m *meshRead) of(config *stripped, istiod string) Mesh {
	text := config.tree().At("data", MeshConfigKey)
	if text == nil {
		return meshWithout(istiod)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.from == config {
		return m.answer
	}
	answer, err := parseMesh(text.Text(), istiod)
	if err != nil {
		m.log.Error("the mesh configuration is of no use", "namespace", config.Namespace, "configMap", config.Name, "error", err)
	}
	m.from, m.answer = config, answer
	return answer
}

// isMissing tells the errors that mean that the cluster has no such kind.
func isMissing(err error) bool {
	return meta.IsNoMatchError(err) || apierrors.IsNotFound(err)
}
