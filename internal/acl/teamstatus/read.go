package teamstatus

import (
	"cmp"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/kube"
)

// Read returns the status of a namespace, which has no clusters if the controller has not written one.
func Read(ctx context.Context, reader client.Reader, namespace string) (*Status, error) {
	var object corev1.ConfigMap
	switch err := reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: ConfigMap}, &object); {
	case apierrors.IsNotFound(err):
		return &Status{}, nil
	case err != nil:
		return nil, fmt.Errorf("reading the status of namespace %s: %w", namespace, err)
	default:
		return Parse(namespace, object.Data[Key])
	}
}

// ReadObjects returns the RoleBindings and Roles of a namespace, for Status.Review. A Role that does not
// concern Kafka has only its name.
func ReadObjects(ctx context.Context, reader client.Reader, namespace string) (*kafkaroles.Objects, error) {
	objects := &kafkaroles.Objects{}
	for _, kind := range []string{kafkaroles.RoleKind.Name, kafkaroles.BindingKind.Name} {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(rbacv1.SchemeGroupVersion.WithKind(kind + "List"))
		if err := kube.Each(ctx, reader, list, 10*pageSize, func(object *unstructured.Unstructured) error {
			root, err := kube.Tree(object)
			if err != nil {
				return err
			}
			before := len(objects.Roles)
			if objects.Add(nil, root, namespace); kind == kafkaroles.RoleKind.Name && len(objects.Roles) == before {
				objects.Roles = append(objects.Roles, &kafkaroles.Role{Object: kafkaroles.Object{Name: object.GetName()}})
			}
			return nil
		}, client.InNamespace(namespace)); err != nil {
			return nil, fmt.Errorf("listing the %ss of namespace %s: %w", kind, cmp.Or(namespace, "*"), err)
		}
	}
	return objects, nil
}
