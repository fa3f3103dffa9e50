package surroundings

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// own returns the objects in one of the user's own namespaces if the kind may not be watched in all. For
// NamespaceKind, that is the namespace itself. They are read once, because only commands have a fallback.
func (c *Cluster) own(ctx context.Context, w *kindWatch, namespace string) (objects []Object, ok bool) {
	limits, forbidden := c.fallback.Load(), w.Failure()
	if limits == nil || !apierrors.IsForbidden(forbidden) {
		return nil, false
	}
	w.readOwn.Do(func() {
		w.own = map[string][]Object{}
		_ = limits.List(w.kind.Resource(), func(namespace string) error { // an unread namespace stays unknown
			if namespace == metav1.NamespaceAll {
				return forbidden
			}
			found, err := c.listIn(ctx, w, namespace)
			if err == nil {
				w.own[namespace] = found
			}
			return err
		})
	})
	objects, ok = w.own[namespace]
	return slices.Clone(objects), ok
}

func (c *Cluster) listIn(ctx context.Context, w *kindWatch, namespace string) (objects []Object, err error) {
	if w.kind == NamespaceKind {
		object, _, err := c.fetch(ctx, w.Watched(), "", namespace)
		return []Object{object}, err
	}
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	list, err := c.live.Resource(w.Watched()).Namespace(namespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, err
	}
	for i := range list.Items {
		object, err := strip(&list.Items[i])
		if err != nil {
			return nil, err
		}
		objects = append(objects, object)
	}
	slices.SortFunc(objects, compareNames)
	return objects, nil
}
