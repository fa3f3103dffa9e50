package kube

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Relist calls list with a page size, and again if the API server has compacted the resource
// version that it was reading (410 Gone). The third and last call gets 0, for a single response that
// cannot expire. client-go's pager does that at once, which takes more memory than the webhook has.
func Relist(pageSize int64, list func(limit int64) error) (err error) {
	for _, limit := range []int64{pageSize, pageSize, 0} {
		if err = list(limit); !apierrors.IsResourceExpired(err) && !apierrors.IsGone(err) {
			break
		}
	}
	return err
}

// Each lists objects page by page, and calls do once for each name, even if it has to list again.
// empty is a list of the wanted kind, and T the type of its items.
func Each[T client.Object](ctx context.Context, reader client.Reader, empty client.ObjectList, pageSize int64, do func(T) error, options ...client.ListOption) error {
	seen := map[client.ObjectKey]bool{}
	var failed error // from do, so never a reason to list again
	visit := func(item runtime.Object) error {
		object := item.(T)
		if key := client.ObjectKeyFromObject(object); !seen[key] {
			seen[key] = true
			failed = do(object)
		}
		return failed
	}
	err := Relist(pageSize, func(limit int64) error {
		for next := ""; ; {
			page := empty.DeepCopyObject().(client.ObjectList)
			if err := reader.List(ctx, page, append(slices.Clip(options), client.Limit(limit), client.Continue(next))...); err != nil {
				return err
			}
			if err := meta.EachListItem(page, visit); err != nil && failed == nil {
				return err
			}
			if next = page.GetContinue(); next == "" || failed != nil {
				return nil
			}
		}
	})
	if failed != nil {
		return failed
	}
	return err
}
