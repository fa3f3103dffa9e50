// Package watched keeps a cluster current from informers, as snapshots that the system loads. Objects stay
// packed unless they concern Kafka or ZooKeeper, and one that has not changed keeps its tree, so that the system
// reuses its results.
package watched

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/kube/watch"
	"github.com/sluice-dev/sluice/internal/rules/reviewed"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/surroundings"
)

// Cache watches a cluster. It is safe for concurrent use.
type Cache struct {
	watches map[surroundings.Kind]*watch.Watch

	mutex sync.Mutex
	// dirty has the namespaces in which a kind has changed since the last snapshot, and reset the kinds that
	// must be read again as a whole.
	dirty map[surroundings.Kind]map[string]bool
	reset map[surroundings.Kind]bool

	// building is held while last is replaced.
	building sync.Mutex
	last     *Snapshot
}

// New returns a Cache, which has no data until it is started.
func New(client *watch.Client) *Cache {
	c := &Cache{watches: map[surroundings.Kind]*watch.Watch{}, dirty: map[surroundings.Kind]map[string]bool{}, reset: map[surroundings.Kind]bool{}, last: &Snapshot{}}
	for _, kind := range slices.Concat(reviewed.Kinds, reviewed.Context) {
		if kind == kafkaroles.ClusterRoleKind { // it grants nothing in Kafka
			continue
		}
		c.reset[kind] = true
		c.watches[kind] = &watch.Watch{
			Client: client, Kind: schema.GroupKind{Group: kind.Group, Kind: kind.Name}, Strip: strip,
			Changed: func(namespace string) { c.touch(kind, namespace) },
			Reset:   func() { c.note(func() { c.reset[kind] = true }) },
		}
	}
	return c
}

// strip drops the content of binary files, which can be large.
func strip(object *unstructured.Unstructured) {
	files, _ := object.Object["binaryData"].(map[string]any)
	for name, content := range files {
		if text, _ := content.(string); len(text) > maxBinary {
			files[name] = "AA=="
		}
	}
}

// maxBinary is more than a config file takes in base64.
const maxBinary = 128 << 10

func (c *Cache) touch(kind surroundings.Kind, namespace string) {
	c.note(func() {
		if c.dirty[kind] == nil {
			c.dirty[kind] = map[string]bool{}
		}
		c.dirty[kind][namespace] = true
	})
}

func (c *Cache) note(change func()) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	change()
}

// Start runs the watches until the context is canceled.
func (c *Cache) Start(ctx context.Context) error {
	var running sync.WaitGroup
	for _, w := range c.watches {
		running.Go(func() { w.Run(ctx) })
	}
	running.Wait()
	return nil
}

// NeedLeaderElection returns false, because every replica needs its own cache.
func (*Cache) NeedLeaderElection() bool { return false }

// Settle waits until every watch has synced or failed, and reports whether the context is still active.
func (c *Cache) Settle(ctx context.Context) bool {
	for _, w := range c.watches {
		for errors.Is(w.Failure(), watch.ErrNotSynced) {
			select {
			case <-ctx.Done():
				return false
			case <-time.After(50 * time.Millisecond):
			}
		}
	}
	return true
}

// Version returns the resource version of a cached object, or "" if there is none. The next snapshot has at least
// that version. watching is false if the kind has not been listed.
func (c *Cache) Version(kind surroundings.Kind, namespace, name string) (version string, watching bool) {
	w := c.watches[kind]
	if w == nil {
		return "", false
	}
	store, watching := w.Synced()
	if !watching {
		return "", false
	}
	if object := store.Get(namespace, name); object != nil {
		version = object.ResourceVersion
	}
	c.touch(kind, namespace) // the informer updates its store before it says so
	return version, true
}

// Snapshot returns the cluster as it is now, as the pipeline's settings and rules see it.
func (c *Cache) Snapshot(ctx context.Context, p *pipeline.Pipeline) *Snapshot {
	c.building.Lock()
	defer c.building.Unlock()
	c.mutex.Lock()
	dirty, reset := c.dirty, c.reset
	c.dirty, c.reset = map[surroundings.Kind]map[string]bool{}, map[surroundings.Kind]bool{}
	c.mutex.Unlock()

	before, kinds := c.last, maps.Clone(c.last.kinds)
	if kinds == nil {
		kinds = map[surroundings.Kind]*kindState{}
	}
	for kind, w := range c.watches {
		if reset[kind] || len(dirty[kind]) > 0 {
			kinds[kind] = kinds[kind].next(w, dirty[kind], reset[kind])
		}
	}
	if p != before.pipeline || !maps.Equal(kinds, before.kinds) {
		// A snapshot outlives the request that happens to build it.
		c.last = before.next(context.WithoutCancel(ctx), p, kinds)
	}
	return c.last
}

// kindState is what a snapshot has of one kind. It is not modified.
type kindState struct {
	// objects are sorted by name in each namespace.
	objects map[string][]*watch.Object
	// unknown is why the kind could not be listed, and stale why the objects may be out of date.
	unknown, stale error
}

// next returns the state with the current objects of some namespaces, or of all. It returns k, which may be nil,
// if nothing differs.
func (k *kindState) next(w *watch.Watch, dirty map[string]bool, all bool) *kindState {
	next := &kindState{objects: map[string][]*watch.Object{}, unknown: w.Failure(), stale: w.Interrupted()}
	store, synced := w.Synced()
	if !synced {
		return next
	}
	namespaces := slices.Collect(maps.Keys(dirty))
	if all = all || k == nil || k.unknown != nil; all {
		namespaces = store.Namespaces()
	} else {
		maps.Copy(next.objects, k.objects)
	}
	differs := all
	for _, namespace := range namespaces {
		objects := store.In(namespace)
		differs = differs || !slices.Equal(objects, next.objects[namespace])
		if next.objects[namespace] = objects; len(objects) == 0 {
			delete(next.objects, namespace)
		}
	}
	if !differs {
		return k
	}
	return next
}

// in accepts a nil k.
func (k *kindState) in(namespace string) []*watch.Object {
	if k == nil {
		return nil
	}
	return k.objects[namespace]
}

func (k *kindState) get(namespace, name string) *watch.Object {
	all := k.in(namespace)
	if at, found := slices.BinarySearchFunc(all, name, func(object *watch.Object, name string) int { return strings.Compare(object.Name, name) }); found {
		return all[at]
	}
	return nil
}

func (k *kindState) namespaces() []string {
	if k == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(k.objects))
}

// changedSince returns the namespaces whose objects differ.
func (k *kindState) changedSince(earlier *kindState) (all []string) {
	if k == earlier {
		return nil
	}
	all = slices.DeleteFunc(append(k.namespaces(), earlier.namespaces()...), func(namespace string) bool { return slices.Equal(k.in(namespace), earlier.in(namespace)) })
	slices.Sort(all)
	return slices.Compact(all)
}
