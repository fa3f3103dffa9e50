// Package install applies, removes and verifies a Sluice installation. It implements the install,
// uninstall and verify commands.
package install

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/internal/kube"
)

// fieldManager is the field manager for server-side apply. It does not own caBundle, which the
// webhook manages.
const fieldManager = "sluice-install"

// instanceLabel names the installation that an object belongs to.
const instanceLabel = "app.kubernetes.io/instance"

// Installer applies the objects of an installation to a cluster, and removes them.
type Installer struct {
	client client.Client
	kinds  []schema.GroupVersionKind
	report func(what string) error
}

// New connects to the cluster. kinds lists the kinds that an installation may contain, in install
// order. report is called with the outcome for each object.
func New(ctx context.Context, cluster kube.Cluster, kinds []schema.GroupVersionKind, report func(what string) error) (*Installer, error) {
	config, err := cluster.Config()
	if err != nil {
		return nil, err
	}
	if err := kube.Ping(ctx, config); err != nil {
		return nil, err
	}
	config.QPS = -1 // disable client-side throttling; the API server has priority and fairness
	c, err := kube.NewClient(config)
	if err != nil {
		return nil, err
	}
	return &Installer{c, kinds, report}, nil
}

// Apply applies a stream of YAML documents in order, taking over existing objects regardless of who
// created them. It then prunes the installation's objects that are not in the stream, since a
// leftover policy would keep denying pods.
func (i *Installer) Apply(ctx context.Context, text []byte) error {
	return i.replace(ctx, text, i.write)
}

// Preview reports what Apply would do with objects that Prepare has already sent as a dry run.
func (i *Installer) Preview(ctx context.Context, text []byte) error {
	return i.Trying().replace(ctx, text, func(context.Context, *unstructured.Unstructured) error { return nil })
}

func (i *Installer) write(ctx context.Context, object *unstructured.Unstructured) error {
	err := i.pruneWebhooks(ctx, object)
	if err == nil {
		err = i.adopt(ctx, object)
	}
	if err == nil {
		_, err = i.put(ctx, object)
	}
	return err
}

// replace calls write for each document, and prunes the installation's other objects.
func (i *Installer) replace(ctx context.Context, text []byte, write func(context.Context, *unstructured.Unstructured) error) error {
	installation, applied := "", map[string]bool{}
	for document := range strings.SplitSeq(strings.TrimPrefix(string(text), "---\n"), "\n---\n") {
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(document), &object.Object); err != nil {
			return err
		}
		name := DisplayName(object)
		err := write(ctx, object)
		what := "applied " + name
		if left := (*leftAloneError)(nil); errors.As(err, &left) {
			what, err = "left "+name+" unchanged: "+left.Error(), nil
		}
		if err != nil {
			return fmt.Errorf("applying %s: %w", name, err)
		}
		if err := i.report(what); err != nil {
			return err
		}
		applied[name] = true
		if of, ok := object.GetLabels()[instanceLabel]; ok {
			installation = of
		}
	}
	if installation == "" {
		return nil // without an instance label, nothing can be pruned
	}
	return i.remove(ctx, installation, applied)
}

// Remove deletes the objects of an installation, regardless of the values it was installed with.
func (i *Installer) Remove(ctx context.Context, installation string) error {
	return i.remove(ctx, installation, nil)
}

// Trying returns an Installer that performs dry runs and reports what it would do.
func (i *Installer) Trying() *Installer {
	return &Installer{client.NewDryRunClient(i.client), i.kinds, func(what string) error { return i.report("would have " + what) }}
}

// remove deletes the objects of an installation, except those in keep and those that brokers may
// depend on. It works in reverse install order, so the webhook configurations go before the
// webhook.
func (i *Installer) remove(ctx context.Context, installation string, keep map[string]bool) error {
	for _, kind := range slices.Backward(i.kinds) {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
		err := i.client.List(ctx, list, removable(installation, kind.Kind, keep != nil))
		if meta.IsNoMatchError(err) || apierrors.IsNotFound(err) {
			continue // the cluster does not serve this kind
		}
		if err != nil {
			return fmt.Errorf("listing the remaining objects of kind %s: %w", kind.Kind, err)
		}
		for at := range list.Items {
			object := &list.Items[at]
			object.SetGroupVersionKind(kind)
			name := DisplayName(object)
			if keep[name] {
				continue
			}
			if kept, err := i.kept(ctx, object); err != nil || kept {
				if err != nil {
					return err
				}
				continue
			}
			if err := client.IgnoreNotFound(i.client.Delete(ctx, object)); err != nil {
				return fmt.Errorf("removing %s: %w", name, err)
			}
			if err := i.report("removed " + name); err != nil {
				return err
			}
		}
	}
	return nil
}

// removable selects the objects of a kind that an upgrade or an uninstall may delete.
func removable(installation, kind string, upgrade bool) client.MatchingLabels {
	ours := client.MatchingLabels{"app.kubernetes.io/name": "sluice", instanceLabel: installation}
	// After a takeover, the configurations that Helm split off would duplicate their webhooks.
	if !upgrade || kind != "ValidatingWebhookConfiguration" {
		ours["app.kubernetes.io/managed-by"] = "sluice"
	}
	return ours
}

// kept reports whether an object must be kept because brokers may depend on it. The policy that
// denies brokers without mesh identity is kept only while some pod uses mesh identity.
func (i *Installer) kept(ctx context.Context, object *metav1.PartialObjectMetadata) (bool, error) {
	if object.Annotations["helm.sh/resource-policy"] != "keep" || object.Name != IdentityRequiredPolicy {
		return object.Annotations["helm.sh/resource-policy"] == "keep", nil
	}
	relying, err := i.Relying(ctx, "", 0)
	return relying != "", err
}

// pruneWebhooks removes the webhooks that the new version of a configuration no longer has.
// Server-side apply would keep their caBundle if cainjector or an earlier release applied it, and the
// API server rejects a webhook with no other fields.
func (i *Installer) pruneWebhooks(ctx context.Context, object *unstructured.Unstructured) error {
	wanted := webhooksOf(object)
	if wanted == nil {
		return nil
	}
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		live := &unstructured.Unstructured{}
		live.SetGroupVersionKind(object.GroupVersionKind())
		if err := i.client.Get(ctx, client.ObjectKeyFromObject(object), live); err != nil {
			return client.IgnoreNotFound(err)
		}
		if live.GetLabels()[instanceLabel] != object.GetLabels()[instanceLabel] {
			return nil // belongs to another installation
		}
		current := webhooksOf(live)
		kept := slices.DeleteFunc(slices.Clone(current), func(webhook any) bool {
			return !slices.ContainsFunc(wanted, func(other any) bool { return nameIn(other) == nameIn(webhook) })
		})
		if len(kept) == len(current) {
			return nil
		}
		live.Object["webhooks"] = kept
		return i.client.Update(ctx, live, client.FieldOwner(fieldManager))
	})
}

// webhooksOf returns the webhooks of a webhook configuration, or nil for any other object.
func webhooksOf(object *unstructured.Unstructured) []any {
	list, _ := object.Object["webhooks"].([]any)
	return list
}

func nameIn(webhook any) any {
	fields, _ := webhook.(map[string]any)
	return fields["name"]
}

// DisplayName formats an object's kind, name and namespace for messages.
func DisplayName(object client.Object) string {
	name := strings.ToLower(object.GetObjectKind().GroupVersionKind().Kind) + " " + object.GetName()
	if object.GetNamespace() != "" {
		name += " in " + object.GetNamespace()
	}
	return name
}
