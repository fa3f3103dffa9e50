package surroundings

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/dynamicinformer"
	"k8s.io/client-go/tools/cache"
)

// retryInterval is how often discovery is retried for a kind that is missing or failed.
const retryInterval = 15 * time.Second

// watch caches the objects of one kind. If the cluster does not serve the kind yet, for example
// before Istio is installed, the watch starts once it does.
type watch struct {
	kindInfo
	client dynamic.Interface
	mapper meta.RESTMapper
	log    *slog.Logger
	// namespace and name restrict the watch to one object. Both are empty to watch all.
	namespace, name string

	// own holds the results of Cluster.own by namespace.
	readOwn sync.Once
	own     map[string][]Object

	mu       sync.Mutex
	informer cache.SharedIndexInformer
	// current is the resource that informer watches.
	current schema.GroupVersionResource
	// absent is true if the cluster does not serve the kind.
	absent bool
	// failed is the last error of discovery or of the initial list.
	failed error
	// text is the last logged error. A failing watch repeats the same one.
	text string
}

// synced returns the store once the informer has synced.
func (w *watch) synced() (store, bool) {
	w.mu.Lock()
	informer := w.informer
	w.mu.Unlock()
	if informer == nil || !informer.HasSynced() {
		return store{}, false
	}
	return store{informer.GetIndexer()}, true
}

// missing reports whether the cluster does not serve the kind.
func (w *watch) missing() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.absent
}

// failure returns why the objects are unknown, or nil if they are known.
func (w *watch) failure() error {
	if _, synced := w.synced(); synced {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.absent {
		return nil
	}
	return cmp.Or(w.failed, errNotSynced)
}

// watched returns the resource being watched.
func (w *watch) watched() schema.GroupVersionResource {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.current
}

// run discovers and watches the kind until the context is canceled.
func (w *watch) run(ctx context.Context) {
	for ctx.Err() == nil {
		resource, err := w.discover()
		if err == nil {
			err = w.runInformer(ctx, resource)
		}
		w.mu.Lock()
		w.informer, w.absent, w.failed = nil, isMissing(err), err
		w.mu.Unlock()
		if err != nil && !isMissing(err) {
			w.logError(err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(retryInterval):
		}
	}
}

// discover returns the resource that serves the kind.
func (w *watch) discover() (schema.GroupVersionResource, error) {
	if w.version != "" {
		return w.served(), nil
	}
	mapping, err := w.mapper.RESTMapping(schema.GroupKind{Group: w.kind.Group, Kind: w.kind.Name})
	if err != nil {
		return schema.GroupVersionResource{}, err
	}
	return mapping.Resource, nil
}

// runInformer watches a resource until the context is canceled or the resource is removed. It
// returns an error only in the latter case.
func (w *watch) runInformer(ctx context.Context, resource schema.GroupVersionResource) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	informer := dynamicinformer.NewFilteredDynamicInformer(w.client, resource, w.namespace, 0,
		cache.Indexers{cache.NamespaceIndex: cache.MetaNamespaceIndexFunc},
		func(options *metav1.ListOptions) {
			if w.name != "" {
				options.FieldSelector = fields.OneTermEqualSelector(metav1.ObjectNameField, w.name).String()
			}
		}).Informer()
	err := errors.Join(
		informer.SetTransform(func(object any) (any, error) { return strip(object) }),
		informer.SetWatchErrorHandlerWithContext(func(_ context.Context, reflector *cache.Reflector, err error) {
			if isMissing(err) {
				cancel(err)
				return
			}
			if reflector.LastSyncResourceVersion() == "" { // otherwise the list worked, and only the watch failed
				w.mu.Lock()
				w.failed = err
				w.mu.Unlock()
			}
			w.logError(err)
		}))
	if err != nil {
		return err
	}
	w.mu.Lock()
	w.informer, w.current, w.absent = informer, resource, false
	w.mu.Unlock()
	informer.RunWithContext(ctx)
	if cause := context.Cause(ctx); isMissing(cause) {
		return cause
	}
	return nil
}

// logError logs a watch error unless it repeats the previous one. The normal end of a watch is not
// logged, and resets the deduplication because the watch did work.
func (w *watch) logError(err error) {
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
	message := fmt.Sprintf("cannot watch %s objects, so their state is unknown", w.kind.Name)
	if apierrors.IsForbidden(err) {
		message += "; grant Sluice permission to list and watch them"
	}
	w.log.Error(message, "error", err)
}
