package surroundings

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"

	"github.com/sluice-dev/sluice/internal/kube/fallback"
	"github.com/sluice-dev/sluice/internal/kube/watch"
)

// Cluster implements Surroundings for a live cluster. It watches the resources in kinds and the
// mesh config, and reads other ConfigMaps and pods on demand. It never reads Secrets.
type Cluster struct {
	live    dynamic.Interface
	watches map[Kind]*kindWatch
	mesh    *kindWatch
	read    meshCache
	istiod  string
	timeout time.Duration
	recent  configMapCache
	failed  fetchFailures
	// fallback comes from the context of Start.
	fallback atomic.Pointer[fallback.Scope]
}

// NewCluster returns a Cluster, which must be started before it has any data. istiod is the control
// plane's namespace; if it is empty, the mesh config is not read. timeout limits uncached lookups,
// and should be Moment in the webhook.
func NewCluster(config *rest.Config, istiod string, timeout time.Duration, log *slog.Logger) (*Cluster, error) {
	client, err := watch.NewClient(config, log)
	if err != nil {
		return nil, err
	}
	c := &Cluster{live: client, watches: map[Kind]*kindWatch{}, istiod: istiod, timeout: timeout}
	for _, row := range kinds {
		c.watches[row.kind] = newWatch(client, row)
	}
	if istiod != "" {
		c.read.log, c.mesh = log, newWatch(client, configMapInfo)
		c.mesh.Namespace, c.mesh.Selector = istiod, metav1.ObjectNameField+"="+meshConfigMap
	}
	return c, nil
}

// Start runs the watches until the context is canceled.
func (c *Cluster) Start(ctx context.Context) error {
	c.fallback.Store(fallback.Of(ctx))
	var running sync.WaitGroup
	for _, w := range c.watches {
		running.Go(func() { w.Run(ctx) })
	}
	if c.mesh != nil {
		running.Go(func() { c.mesh.Run(ctx) })
	}
	running.Wait()
	return nil
}

// NeedLeaderElection returns false, because every replica needs its own cache.
func (c *Cluster) NeedLeaderElection() bool { return false }

// Synced reports whether the namespace cache has synced. Until then all namespaces are Unknown.
func (c *Cluster) Synced() bool {
	_, synced := c.watches[NamespaceKind].Synced()
	return synced
}

// Complete reports whether every watch has synced, or is for a kind that the cluster does not
// serve.
func (c *Cluster) Complete() bool {
	for _, w := range c.watches {
		if _, synced := w.Synced(); !synced && !w.Missing() {
			return false
		}
	}
	if c.mesh == nil {
		return true
	}
	_, synced := c.mesh.Synced()
	return synced
}

// Namespace reads from the cache. On a miss it asks the API server, because the namespace may be
// new.
func (c *Cluster) Namespace(ctx context.Context, name string) (Namespace, Knowledge) {
	object, known := c.Object(ctx, NamespaceKind, "", name)
	if known != Found {
		return Namespace{}, known
	}
	return readNamespace(object.Root.Get("metadata")), Found
}

// Mesh returns the cached mesh config of the default revision.
func (c *Cluster) Mesh(context.Context) Mesh { return c.read.of(c.meshConfig(), c.istiod) }

// MeshOf fetches the mesh config of a revision. If there is none, as for a revision tag, it returns
// that of the default revision.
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
		return unknownMesh(c.istiod)
	}
	// istiod reports an invalid config.
	mesh, _ := parseMesh(text.Value, c.istiod)
	return mesh
}

// RewritesProbes returns Istio's default, because the injector's values are not watched.
func (c *Cluster) RewritesProbes() bool { return true }

// meshConfig returns the cached mesh ConfigMap, or nil.
func (c *Cluster) meshConfig() *watch.Object {
	if c.mesh == nil {
		return nil
	}
	store, synced := c.mesh.Synced()
	if !synced {
		return nil
	}
	return store.Get(c.istiod, meshConfigMap)
}

// Patience returns the timeout given to NewCluster.
func (c *Cluster) Patience() time.Duration { return c.timeout }

// ConfigMap fetches a ConfigMap and caches it briefly, because a pod is reviewed up to three times
// and its replicas arrive together. A fresher copy would be no more accurate, since the kubelet
// reads the ConfigMap later still.
func (c *Cluster) ConfigMap(ctx context.Context, namespace, name string) (ConfigMap, Knowledge) {
	if namespace == "" || name == "" {
		return ConfigMap{}, Unknown
	}
	return c.recent.get(objectKey{namespace, name}, func() (ConfigMap, Knowledge) {
		object, known, err := c.fetch(ctx, configMapInfo.served(), namespace, name)
		c.noteConfigMap(namespace, name, err)
		if known != Found {
			return ConfigMap{}, known
		}
		return readConfigMap(object), Found
	})
}

// Object reads from the cache. On a miss it asks the API server, because the object may be new.
func (c *Cluster) Object(ctx context.Context, kind Kind, namespace, name string) (Object, Knowledge) {
	w := c.watches[kind]
	if w == nil || name == "" || (namespace == "") != (kind == NamespaceKind) {
		return Object{}, Unknown
	}
	store, synced := w.Synced()
	switch {
	case w.Missing():
		return Object{}, Absent
	case !synced:
		own, ok := c.own(ctx, w, cmp.Or(namespace, name))
		if object := Named(own, name); object.Root != nil {
			return object, Found
		} else if ok {
			return object, Absent
		}
		return Object{}, Unknown
	}
	if object := store.Get(namespace, name); object != nil {
		return Object{Root: object.Tree()}, Found
	}
	object, known, _ := c.fetch(ctx, w.Watched(), namespace, name)
	return object, known
}

// fetch gets an object from the API server. The error explains Unknown.
func (c *Cluster) fetch(ctx context.Context, resource schema.GroupVersionResource, namespace, name string) (Object, Knowledge, error) {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	read, err := c.live.Resource(resource).Namespace(namespace).Get(ctx, name, metav1.GetOptions{})
	switch {
	case apierrors.IsNotFound(err):
		return Object{}, Absent, nil
	case err != nil:
		return Object{}, Unknown, err
	}
	object, err := strip(read)
	if err != nil {
		return Object{}, Unknown, err
	}
	return object, Found, nil
}

// Objects reads from the cache.
func (c *Cluster) Objects(ctx context.Context, kind Kind, namespace string) (objects []Object, complete bool) {
	w := c.watches[kind]
	if w == nil {
		return nil, false
	}
	store, synced := w.Synced()
	if !synced {
		objects, complete = c.own(ctx, w, namespace)
		return objects, complete || w.Missing()
	}
	for _, object := range store.In(namespace) {
		objects = append(objects, Object{Root: object.Tree()})
	}
	return objects, true
}

// NamespacesWith returns nil, because searching a whole cluster for one object is too expensive.
func (c *Cluster) NamespacesWith(Kind, string) []string { return nil }

// meshCache holds the parsed mesh config, so that it is parsed once per change rather than once per
// pod.
type meshCache struct {
	log *slog.Logger

	mu     sync.Mutex
	from   *watch.Object
	answer Mesh
}

// of parses a mesh config. If that is invalid, the result is unknown: istiod rejects it too, and
// the config that it keeps using is not visible.
func (m *meshCache) of(config *watch.Object, istiod string) Mesh {
	text := config.Tree().At("data", MeshConfigKey)
	if text == nil {
		return unknownMesh(istiod)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.from == config {
		return m.answer
	}
	answer, err := parseMesh(text.Text(), istiod)
	if err != nil {
		m.log.Error("invalid mesh config", "namespace", config.Namespace, "configMap", config.Name, "error", err)
	}
	m.from, m.answer = config, answer
	return answer
}
