package incluster

import (
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/ops/install"
)

// created returns what earlier demos left, in the order of deletion: the webhook configurations
// first, and the namespaces, which stand for their contents, last.
func (d *Demo) created(ctx context.Context) (objects []*object, err error) {
	installed, err := d.installer.Objects(ctx, Namespace)
	if err != nil {
		return nil, err
	}
	for _, fields := range slices.Backward(installed) {
		if o := (&object{Object: fields}); isOwn(o) && !isInsideDemo(o) {
			objects = append(objects, o)
		}
	}
	for _, name := range []string{Namespace, SystemNamespace} {
		namespace := &object{Object: map[string]any{"apiVersion": "v1", "kind": "Namespace"}}
		if err := client.IgnoreNotFound(d.client.Get(ctx, client.ObjectKey{Name: name}, namespace)); err != nil {
			return nil, fmt.Errorf("reading namespace %s: %w", name, err)
		}
		if isOwn(namespace) {
			objects = append(objects, namespace)
		}
	}
	return objects, nil
}

// PlanCleanup returns a plan that only removes the demo, or nil if there is nothing to remove.
func (d *Demo) PlanCleanup(ctx context.Context) (*Plan, error) {
	objects, err := d.created(ctx)
	if err != nil || len(objects) == 0 {
		return nil, err
	}
	var text strings.Builder
	fmt.Fprintf(&text, "This removes from the cluster at %s:\n", d.config.Host)
	for _, o := range objects {
		text.WriteString("  " + install.DisplayName(o))
		if o.GetKind() == "Namespace" {
			text.WriteString(", with everything in it")
		}
		text.WriteString("\n")
	}
	return &Plan{Summary: text.String(), previous: objects}, nil
}

// remove deletes the objects, and waits until they are gone.
func (d *Demo) remove(ctx context.Context, objects []*object) error {
	for _, o := range objects {
		// The UID spares an object that replaced the demo's while the user was deciding.
		if err := client.IgnoreNotFound(d.client.Delete(ctx, o, client.Preconditions{UID: new(o.GetUID())})); err != nil && o.GetDeletionTimestamp() == nil {
			return fmt.Errorf("deleting %s: %w", install.DisplayName(o), err)
		}
	}
	return poll(ctx, func() error {
		for _, o := range objects {
			if err := d.client.Get(ctx, client.ObjectKeyFromObject(o), o.DeepCopy()); !apierrors.IsNotFound(err) {
				return fmt.Errorf("%s is still being deleted", install.DisplayName(o))
			}
		}
		return nil
	})
}
