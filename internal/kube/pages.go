package kube

import (
	"cmp"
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
	visit := func(item runtime.Object) error {
		object := item.(T)
		key := client.ObjectKeyFromObject(object)
		if seen[key] {
			return nil
		}
		seen[key] = true
		return do(object)
	}
	var failed error // from do, so never a reason to list again
	err := Relist(pageSize, func(limit int64) error {
		for next, more := "", true; more; more = next != "" && failed == nil {
			page := empty.DeepCopyObject().(client.ObjectList)
			if err := reader.List(ctx, page, append(slices.Clip(options), client.Limit(limit), client.Continue(next))...); err != nil {
				return err
			}
			next, failed = page.GetContinue(), meta.EachListItem(page, visit)
		}
		return nil
	})
	return cmp.Or(failed, err)
}
