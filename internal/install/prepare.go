package install

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"
)

// Prepared is what there is to know before the first object is applied.
type Prepared struct {
	// Text are the objects that can be applied.
	Text []byte
	// LeftOut says which ones cannot be and are not needed, by the reason.
	LeftOut []string
	// Taken says what others have changed of the installation, and gets back.
	Taken []string
}

// Prepare looks whether a cluster takes the objects of a text of YAML documents, and writes
// nothing. Objects in the spared namespaces are left out where these do not exist. All that is
// in the way is one error.
func (i *Installer) Prepare(ctx context.Context, text []byte, spared []string) (*Prepared, error) {
	prepared, namespaces := &Prepared{}, map[string]error{}
	var wrong, left reasons
	for document := range strings.SplitSeq(strings.TrimPrefix(string(text), "---\n"), "\n---\n") {
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(document), &object.Object); err != nil {
			return nil, err
		}
		name, namespace := called(object), object.GetNamespace()
		if _, looked := namespaces[namespace]; !looked {
			namespaces[namespace] = i.namespace(ctx, namespace)
		}
		missing := namespaces[namespace]
		switch err := i.known(object); {
		case err != nil && object.GroupVersionKind().Group == "monitoring.coreos.com":
			left.add(name, err.Error())
			continue
		case err != nil:
			wrong.add(name, err.Error()+"; install what brings it, or leave this out of the values")
		case errors.Is(missing, errToCome):
		case missing != nil && slices.Contains(spared, namespace):
			left.add(name, missing.Error())
			continue
		case missing != nil:
			wrong.add(name, missing.Error()+"; make it first, or name another one in the values")
		default:
			taken, err := i.try(ctx, object)
			if err != nil {
				wrong.add(name, err.Error())
			}
			if len(taken) > 0 {
				prepared.Taken = append(prepared.Taken, name+": "+strings.Join(taken, ", "))
			}
		}
		if object.GetKind() == "Namespace" && errors.Is(i.namespace(ctx, object.GetName()), errMissing) {
			namespaces[object.GetName()] = errToCome
		}
		prepared.Text = append(prepared.Text, "---\n"+strings.TrimSuffix(document, "\n")+"\n"...)
	}
	prepared.LeftOut = left.lines()
	if lines := wrong.lines(); len(lines) > 0 {
		return nil, errors.New(strings.Join(lines, "\n"))
	}
	return prepared, nil
}

// reasons are why objects cannot be applied, each with all objects that it concerns.
type reasons []reason

type reason struct {
	text    string
	objects []string
}

func (r *reasons) add(object, text string) {
	at := slices.IndexFunc(*r, func(other reason) bool { return other.text == text })
	if at < 0 {
		at = len(*r)
		*r = append(*r, reason{text: text})
	}
	(*r)[at].objects = append((*r)[at].objects, object)
}

func (r *reasons) lines() (list []string) {
	for _, each := range *r {
		list = append(list, strings.Join(each.objects, ", ")+": "+each.text)
	}
	return list
}

var (
	errMissing = errors.New("the namespace does not exist")
	errToCome  = errors.New("the namespace is made first")
)

// namespace returns why a namespace takes no objects. None at all is for those of the cluster.
func (i *Installer) namespace(ctx context.Context, name string) error {
	if name == "" {
		return nil
	}
	namespace := &corev1.Namespace{}
	err := i.client.Get(ctx, client.ObjectKey{Name: name}, namespace)
	if apierrors.IsNotFound(err) {
		return errMissing
	}
	if err == nil && namespace.DeletionTimestamp != nil {
		return errors.New("the namespace is being deleted")
	}
	return err
}

// Knows reports whether the cluster has a kind.
func (i *Installer) Knows(kind schema.GroupVersionKind) (bool, error) {
	_, err := i.client.RESTMapper().RESTMapping(kind.GroupKind(), kind.Version)
	if meta.IsNoMatchError(err) {
		return false, nil
	}
	return err == nil, err
}

// known returns why the cluster takes no objects of that kind.
func (i *Installer) known(object *unstructured.Unstructured) error {
	kind := object.GroupVersionKind()
	known, err := i.Knows(kind)
	if err == nil && !known {
		return fmt.Errorf("the cluster has no kind %s of %s", kind.Kind, kind.GroupVersion())
	}
	return err
}

// try applies an object in a dry run, and returns what that would take back from others.
func (i *Installer) try(ctx context.Context, object *unstructured.Unstructured) ([]string, error) {
	live, err := i.live(ctx, object)
	if err != nil {
		return nil, err
	}
	if live != nil && live.GetLabels()[instanceLabel] != "" && !sameInstallation(live, object) {
		return nil, fmt.Errorf("it belongs to the installation %s; give it another name in the values, or remove that one: sluice uninstall --name %[1]s", live.GetLabels()[instanceLabel])
	}
	if len(surplus(live, object)) > 0 {
		return nil, nil // cannot be tried before these have gone
	}
	taken, err := i.put(ctx, object, client.DryRunAll)
	var left *leftAloneError
	switch {
	case errors.As(err, &left):
		return nil, nil
	case err != nil && strings.Contains(err.Error(), "does not support dry run"):
		return nil, nil // says a webhook of others
	case apierrors.IsNotFound(err) && live == nil:
		return nil, nil // the role of a binding is not there yet
	}
	// What was installed in another way was not changed by somebody.
	return slices.DeleteFunc(taken, func(field string) bool {
		return strings.HasSuffix(field, "("+clientSideApply+")") || strings.HasSuffix(field, "("+helm+")")
	}), err
}

// surplus returns the webhooks of a configuration that its next text does not have.
func surplus(live, object *unstructured.Unstructured) []any {
	if live == nil {
		return nil
	}
	wanted := webhooksOf(object)
	return slices.DeleteFunc(slices.Clone(webhooksOf(live)), func(webhook any) bool {
		return slices.ContainsFunc(wanted, func(other any) bool { return nameIn(other) == nameIn(webhook) })
	})
}
