package install

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// ConfigMap returns the data of a ConfigMap, or nil if it does not exist.
func (i *Installer) ConfigMap(ctx context.Context, namespace, name string) (map[string]string, error) {
	found := &corev1.ConfigMap{}
	err := i.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, found)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading configmap %s in %s: %w", name, namespace, err)
	}
	return found.Data, nil
}

// Objects returns the live objects of an installation, regardless of which tool applied them.
func (i *Installer) Objects(ctx context.Context, installation string) ([]map[string]any, error) {
	var all []map[string]any
	for _, kind := range i.kinds {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(kind)
		var ours []client.ListOption
		if kind.Kind != "ValidatingAdmissionPolicy" {
			ours = append(ours, client.MatchingLabels{"app.kubernetes.io/name": "sluice", instanceLabel: installation})
		}
		err := i.client.List(ctx, list, ours...)
		if meta.IsNoMatchError(err) || apierrors.IsNotFound(err) {
			continue // the cluster does not serve this kind
		}
		if err != nil {
			return nil, fmt.Errorf("listing the installed objects of kind %s: %w", kind.Kind, err)
		}
		for at := range list.Items {
			object := &list.Items[at]
			// The mesh identity policies are shared by all installations.
			if of := object.GetLabels()[instanceLabel]; of == installation || of == "" && strings.HasPrefix(object.GetName(), "sluice-identity-") {
				object.SetGroupVersionKind(kind)
				all = append(all, object.Object)
			}
		}
	}
	return all, nil
}
