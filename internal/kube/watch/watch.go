// Package watch caches the objects of one kind with an informer, in little memory.
package watch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/internalversion"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	apiwatch "k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
)

// retryInterval is how often discovery is retried for a kind that is missing or failed.
const retryInterval = 15 * time.Second

// ErrNotSynced is the failure of a watch that has neither synced nor reported an error.
var ErrNotSynced = errors.New("the API server has not answered")

// Client is what the watches of one cluster share.
type Client struct {
	dynamic.Interface
	Mapper meta.RESTMapper
	Log    *slog.Logger
}

// NewClient does not contact the API server.
func NewClient(config *rest.Config, log *slog.Logger) (*Client, error) {
	// Rely on API Priority and Fairness. Client-side rate limiting would only add latency.
	config = rest.CopyConfig(config)
	config.QPS = -1
	c := &Client{Log: log}
	client, err := rest.HTTPClientFor(config)
	if err == nil {
		c.Interface, err = dynamic.NewForConfigAndClient(config, client)
	}
	if err == nil {
		c.Mapper, err = apiutil.NewDynamicRESTMapper(config, client)
	}
	if err != nil {
		return nil, fmt.Errorf("creating the Kubernetes client: %w", err)
	}
	return c, nil
}

// Watch caches the objects of one kind. If the cluster does not serve the kind yet, for example
// before Istio is installed, the watch starts once it does.
type Watch struct {
	Client *Client
	Kind   schema.GroupKind
	// Resource is discovered if it has no version.
	Resource schema.GroupVersionResource
	// Namespace and Selector, a field selector, restrict the watch unless they are empty.
	Namespace, Selector string
	// Strip drops the fields that are never read. It may be nil.
	Strip func(*unstructured.Unstructured)
	// Changed is called with the namespace of each object that changes, and Reset when the result of Synced
	// or Failure may have. Both or neither are set.
	Changed func(namespace string)
	Reset   func()

	mu       sync.Mutex
	informer cache.SharedIndexInformer
	// current is the resource that informer watches.
	current schema.GroupVersionResource
	// absent is true if the cluster does not serve the kind.
	absent bool
	// failed is the last error of discovery or of the initial list, and interrupted that of a later request.
	failed, interrupted error
	// text is the last logged error. A failing watch repeats the same one.
	text string
}

// Store is the cache of one watch.
type Store struct{ indexer cache.Indexer }

// Get returns nil if there is no such object.
func (s Store) Get(namespace, name string) *Object {
	found, _, _ := s.indexer.GetByKey(cache.NewObjectName(namespace, name).String()) // an in-memory store cannot fail
	object, _ := found.(*Object)
	return object
}

// In returns the objects in a namespace, sorted by name.
func (s Store) In(namespace string) []*Object {
	found, _ := s.indexer.ByIndex(cache.NamespaceIndex, namespace) // the index always exists
	objects := make([]*Object, len(found))
	for i, one := range found {
		objects[i] = one.(*Object)
	}
	slices.SortFunc(objects, func(a, b *Object) int { return strings.Compare(a.Name, b.Name) })
	return objects
}

// Namespaces returns those that have objects.
func (s Store) Namespaces() []string { return s.indexer.ListIndexFuncValues(cache.NamespaceIndex) }

// Synced returns the store once the informer has synced.
func (w *Watch) Synced() (Store, bool) {
	w.mu.Lock()
	informer := w.informer
	w.mu.Unlock()
	if informer == nil || !informer.HasSynced() {
		return Store{}, false
	}
	return Store{informer.GetIndexer()}, true
}

// Missing reports whether the cluster does not serve the kind.
func (w *Watch) Missing() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.absent
}

// Failure returns why the objects are unknown, or nil if they are known.
func (w *Watch) Failure() error {
	_, synced := w.Synced()
	w.mu.Lock()
	defer w.mu.Unlock()
	if synced || w.absent {
		return nil
	}
	return cmp.Or(w.failed, ErrNotSynced)
}

// Interrupted returns why known objects may be out of date, or nil.
func (w *Watch) Interrupted() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.interrupted
}

// Watched returns the resource being watched.
func (w *Watch) Watched() schema.GroupVersionResource {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.current
}

// Pack strips and packs an object of the watched kind.
func (w *Watch) Pack(object *unstructured.Unstructured) (*Object, error) {
	if w.Strip != nil {
		w.Strip(object)
	}
	return Pack(object)
}

// Run discovers and watches the kind until the context is canceled.
func (w *Watch) Run(ctx context.Context) {
	for ctx.Err() == nil {
		resource, err := w.discover()
		if err == nil {
			err = w.runInformer(ctx, resource)
		}
		w.mu.Lock()
		changed := w.informer != nil || w.absent != IsMissing(err)
		w.informer, w.absent, w.failed, w.interrupted = nil, IsMissing(err), err, nil
		w.mu.Unlock()
		if changed && w.Reset != nil {
			w.Reset()
		}
		if err != nil && !IsMissing(err) {
			w.logError(err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(retryInterval):
		}
	}
}

// discover returns the resource that serves the kind.
func (w *Watch) discover() (schema.GroupVersionResource, error) {
	if w.Resource.Version != "" {
		return w.Resource, nil
	}
	mapping, err := w.Client.Mapper.RESTMapping(w.Kind)
	if err != nil {
		return schema.GroupVersionResource{}, err
	}
	return mapping.Resource, nil
}

// runInformer watches a resource until the context is canceled or the resource is removed. It
// returns an error only in the latter case.
func (w *Watch) runInformer(ctx context.Context, resource schema.GroupVersionResource) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	informer := cache.NewSharedIndexInformerWithOptions(w.source(resource), &unstructured.Unstructured{}, cache.SharedIndexInformerOptions{
		Indexers: cache.Indexers{cache.NamespaceIndex: cache.MetaNamespaceIndexFunc}, ObjectDescription: resource.String(),
	})
	err := errors.Join(
		informer.SetTransform(func(object any) (any, error) {
			if read, ok := object.(*unstructured.Unstructured); ok {
				return w.Pack(read)
			}
			return object, nil
		}),
		informer.SetWatchErrorHandlerWithContext(func(_ context.Context, reflector *cache.Reflector, err error) {
			if IsMissing(err) {
				cancel(err)
				return
			}
			if reflector.LastSyncResourceVersion() == "" { // otherwise the list worked, and only the watch failed
				w.mu.Lock()
				w.failed = err
				w.mu.Unlock()
			}
			w.logError(err)
		}), w.notify(ctx, informer))
	if err != nil {
		return err
	}
	w.mu.Lock()
	w.informer, w.current, w.absent = informer, resource, false
	w.mu.Unlock()
	informer.RunWithContext(ctx)
	if cause := context.Cause(ctx); IsMissing(cause) {
		return cause
	}
	return nil
}

func (w *Watch) notify(ctx context.Context, informer cache.SharedIndexInformer) error {
	if w.Changed == nil {
		return nil
	}
	changed := func(object any) {
		name, _ := cache.DeletionHandlingObjectToName(object) // all have metadata
		w.Changed(name.Namespace)
	}
	go func() {
		if cache.WaitForCacheSync(ctx.Done(), informer.HasSynced) {
			w.Reset()
		}
	}()
	_, err := informer.AddEventHandler(cache.ResourceEventHandlerFuncs{AddFunc: changed, UpdateFunc: func(_, object any) { changed(object) }, DeleteFunc: changed})
	return err
}

// source packs each page of a list at once, because a whole list of pods takes gigabytes.
func (w *Watch) source(resource schema.GroupVersionResource) *cache.ListWatch {
	client := w.Client.Resource(resource).Namespace(w.Namespace)
	return &cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
			// With a resource version, the API server may ignore the limit.
			options.FieldSelector, options.ResourceVersion, options.Limit = w.Selector, "", 250
			page, err := client.List(ctx, options)
			if err != nil {
				return nil, w.note(err)
			}
			list := &internalversion.List{ListMeta: metav1.ListMeta{ResourceVersion: page.GetResourceVersion(), Continue: page.GetContinue()}}
			for i := range page.Items {
				object, err := w.Pack(&page.Items[i])
				if err != nil {
					return nil, err
				}
				list.Items = append(list.Items, object)
			}
			return list, nil
		},
		WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (apiwatch.Interface, error) {
			options.FieldSelector = w.Selector
			events, err := client.Watch(ctx, options)
			return events, w.note(err)
		},
	}
}

// note records the result of a request. The informer retries some failures without reporting them.
func (w *Watch) note(err error) error {
	w.mu.Lock()
	changed := (w.interrupted == nil) != (err == nil)
	w.interrupted = err
	w.mu.Unlock()
	if changed && w.Reset != nil {
		w.Reset()
	}
	return err
}

// logError logs a watch error unless it repeats the previous one. The normal end of a watch is not
// logged, and resets the deduplication because the watch did work.
func (w *Watch) logError(err error) {
	text := err.Error()
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || apierrors.IsResourceExpired(err) || apierrors.IsGone(err) {
		text = ""
	}
	w.mu.Lock()
	again := text == w.text
	w.text = text
	w.mu.Unlock()
	if again || text == "" {
		return
	}
	message := fmt.Sprintf("cannot watch %s objects, so their state is unknown", w.Kind.Kind)
	if apierrors.IsForbidden(err) {
		message += "; grant Sluice permission to list and watch them"
	}
	w.Client.Log.Error(message, "error", err)
}

// IsMissing reports whether an error means that the cluster does not serve a kind.
func IsMissing(err error) bool { return meta.IsNoMatchError(err) || apierrors.IsNotFound(err) }
