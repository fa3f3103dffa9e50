// Package install applies, removes and verifies an installation of Sluice, for the commands
// install, uninstall and verify.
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

	"github.com/sluice-dev/sluice/internal/guardpolicy"
	"github.com/sluice-dev/sluice/internal/kube"
)

// installer is the field manager of what an Installer applies. caBundle, which the servers
// keep, is theirs.
const installer = "sluice-install"

// instanceLabel names the installation that an object belongs to.
const instanceLabel = "app.kubernetes.io/instance"

// Installer applies the objects of an installation to a cluster, and removes them.
type Installer struct {
	client client.Client
	kinds  []schema.GroupVersionKind
	say    func(what string) error
}

// New reaches the cluster. kinds are those that an installation may have objects
// of, in the order in which they are installed; say is told of each object what became
// of it.
func New(ctx context.Context, cluster kube.Cluster, kinds []schema.GroupVersionKind, say func(what string) error) (*Installer, error) {
	config, err := cluster.Config()
	if err != nil {
		return nil, err
	}
	if err := kube.Ping(ctx, config); err != nil {
		return nil, err
	}
	config.QPS = -1 // the API server has its own ways to be fair
	c, err := kube.NewClient(config)
	if err != nil {
		return nil, err
	}
	return &Installer{c, kinds, say}, nil
}

// Apply applies the objects of a text of YAML documents, one after the other. What is there
// already is changed, whoever has written it. What the same installation had before, and has
// no more, is removed: a policy that nobody asks for any more would go on refusing pods.
func (i *Installer) Apply(ctx context.Context, text []byte) error {
	installation, applied := "", map[string]bool{}
	for document := range strings.SplitSeq(strings.TrimPrefix(string(text), "---\n"), "\n---\n") {
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(document), &object.Object); err != nil {
			return err
		}
		name := called(object)
		err := i.forget(ctx, object)
		if err == nil {
			err = i.adopt(ctx, object)
		}
		if err == nil {
			_, err = i.put(ctx, object)
		}
		what := "applied " + name
		if left := (*leftAloneError)(nil); errors.As(err, &left) {
			what, err = "left "+name+" as it is: "+left.Error(), nil
		}
		if err != nil {
			return fmt.Errorf("applying %s: %w", name, err)
		}
		if err := i.say(what); err != nil {
			return err
		}
		applied[name] = true
		if of, ok := object.GetLabels()[instanceLabel]; ok {
			installation = of
		}
	}
	if installation == "" {
		return nil // nothing says what belongs together
	}
	return i.remove(ctx, installation, applied)
}

// Remove removes the objects of an installation, whatever the values were with which they
// were applied.
func (i *Installer) Remove(ctx context.Context, installation string) error {
	return i.remove(ctx, installation, nil)
}

// Trying returns an Installer that changes nothing, and says what it would.
func (i *Installer) Trying() *Installer {
	return &Installer{client.NewDryRunClient(i.client), i.kinds, func(what string) error { return i.say("would have " + what) }}
}

// remove removes the objects of an installation but for some: what calls the servers first,
// and the servers after it. What says that it is to be kept brokers may rely on.
func (i *Installer) remove(ctx context.Context, installation string, but map[string]bool) error {
	ours := client.MatchingLabels{
		"app.kubernetes.io/name": "sluice", instanceLabel: installation, "app.kubernetes.io/managed-by": "sluice",
	}
	for _, kind := range slices.Backward(i.kinds) {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
		err := i.client.List(ctx, list, ours)
		if meta.IsNoMatchError(err) || apierrors.IsNotFound(err) {
			continue // the cluster has no such kind
		}
		if err != nil {
			return fmt.Errorf("looking for what is left of kind %s: %w", kind.Kind, err)
		}
		for at := range list.Items {
			object := &list.Items[at]
			object.SetGroupVersionKind(kind)
			name := called(object)
			if but[name] {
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
			if err := i.say("removed " + name); err != nil {
				return err
			}
		}
	}
	return nil
}

// kept reports whether brokers may rely on an object. The policy that refuses those without their
// identity is of no use once none takes one.
func (i *Installer) kept(ctx context.Context, object *metav1.PartialObjectMetadata) (bool, error) {
	if object.Annotations["helm.sh/resource-policy"] != "keep" || object.Name != guardpolicy.IdentityRequired {
		return object.Annotations["helm.sh/resource-policy"] == "keep", nil
	}
	relying, err := i.Relying(ctx, "", 0)
	return relying != "", err
}

// forget takes out of a webhook configuration the webhooks that its new text does not have.
// Applying leaves of each what belongs to others, which is the caBundle that the servers
// wrote, and the API server refuses a webhook that has nothing else.
func (i *Installer) forget(ctx context.Context, object *unstructured.Unstructured) error {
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
			return nil // it is somebody else's
		}
		there := webhooksOf(live)
		kept := slices.DeleteFunc(slices.Clone(there), func(webhook any) bool {
			return !slices.ContainsFunc(wanted, func(other any) bool { return nameIn(other) == nameIn(webhook) })
		})
		if len(kept) == len(there) {
			return nil
		}
		live.Object["webhooks"] = kept
		return i.client.Update(ctx, live, client.FieldOwner(installer))
	})
}

// webhooksOf returns the webhooks of a configuration, and nil of anything else.
func webhooksOf(object *unstructured.Unstructured) []any {
	list, _ := object.Object["webhooks"].([]any)
	return list
}

func nameIn(webhook any) any {
	fields, _ := webhook.(map[string]any)
	return fields["name"]
}

// called names an object for people.
func called(object client.Object) string {
	name := strings.ToLower(object.GetObjectKind().GroupVersionKind().Kind) + " " + object.GetName()
	if object.GetNamespace() != "" {
		name += " in " + object.GetNamespace()
	}
	return name
}
