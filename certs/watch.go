package certs

import (
	"context"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// watch triggers a reconcile when the Secret or a webhook configuration changes. Reconciles always
// read the objects again, so a broken or forbidden watch only delays them by up to resyncInterval.
func (a *Authority) watch(ctx context.Context) {
	for _, object := range []struct {
		kind            schema.GroupVersionKind
		namespace, name string
	}{
		{corev1.SchemeGroupVersion.WithKind("Secret"), a.Secret.Namespace, a.Secret.Name},
		{admissionregistrationv1.SchemeGroupVersion.WithKind(mutatingKind), "", a.MutatingConfiguration},
		{admissionregistrationv1.SchemeGroupVersion.WithKind(validatingKind), "", a.ValidatingConfiguration},
	} {
		if object.name == "" {
			continue
		}
		go func() {
			for ctx.Err() == nil {
				a.watchObject(ctx, object.kind, object.namespace, object.name)
				select {
				case <-ctx.Done():
				case <-time.After(time.Second):
				}
			}
		}()
	}
}

// watchObject triggers a reconcile for each event until the watch ends.
func (a *Authority) watchObject(ctx context.Context, kind schema.GroupVersionKind, namespace, name string) {
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	// Select by name, so that RBAC can be limited to that resource name.
	watcher, err := a.client.Watch(ctx, list, client.InNamespace(namespace),
		client.MatchingFieldsSelector{Selector: fields.OneTermEqualSelector(metav1.ObjectNameField, name)})
	if err != nil {
		// Reconcile reports access errors.
		return
	}
	defer watcher.Stop()
	for range watcher.ResultChan() {
		a.wake()
	}
}
