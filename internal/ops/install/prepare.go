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

	"github.com/sluice-dev/sluice/internal/strs"
)

// Prepared is the result of the preflight checks.
type Prepared struct {
	// Text holds the objects to apply, as YAML documents.
	Text []byte
	// LeftOut lists the optional objects that cannot be applied, one line per reason.
	LeftOut []string
	// Taken lists the fields that others changed and that applying will revert.
	Taken []string
	// Delayed lists the Deployments whose new pods must wait for quota.
	Delayed []string
	// Unchecked lists the namespaces that do not exist yet, in which no dry run is possible.
	Unchecked []string
}

// Prepare checks, without writing, that the cluster accepts a stream of YAML documents. Objects in
// the optional namespaces are skipped if the namespace is unavailable. All failures are combined
// into one error.
func (i *Installer) Prepare(ctx context.Context, text []byte, optional []string) (*Prepared, error) {
	prepared, namespaces := &Prepared{}, map[string]error{}
	var failures, left reasons
	for document := range strings.SplitSeq(strings.TrimPrefix(string(text), "---\n"), "\n---\n") {
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(document), &object.Object); err != nil {
			return nil, err
		}
		name, namespace := DisplayName(object), object.GetNamespace()
		if _, looked := namespaces[namespace]; !looked {
			namespaces[namespace] = i.namespace(ctx, namespace)
		}
		missing := namespaces[namespace]
		switch err := i.checkKind(object); {
		case err != nil && object.GroupVersionKind().Group == "monitoring.coreos.com":
			left.add(name, err.Error())
			continue
		case err != nil:
			failures.add(name, err.Error()+"; install its CRD, or disable the object in the values")
		case errors.Is(missing, errPending):
		case missing != nil && slices.Contains(optional, namespace):
			left.add(name, missing.Error())
			continue
		case missing != nil:
			failures.add(name, missing.Error()+"; create it first, or set another namespace in the values")
		default:
			taken, err := i.dryRun(ctx, object)
			if err != nil {
				failures.add(name, err.Error())
			}
			if full, err := i.checkQuotas(ctx, object); err != nil {
				failures.add(name, err.Error())
			} else if full != "" {
				prepared.Delayed = append(prepared.Delayed, name+" cannot create a pod until quota is available: "+full)
			}
			if len(taken) > 0 {
				prepared.Taken = append(prepared.Taken, name+": "+strings.Join(taken, ", "))
			}
		}
		if object.GetKind() == "Namespace" && errors.Is(i.namespace(ctx, object.GetName()), errMissing) {
			namespaces[object.GetName()] = errPending
			prepared.Unchecked = append(prepared.Unchecked, object.GetName())
		}
		prepared.Text = append(prepared.Text, "---\n"+strings.TrimSuffix(document, "\n")+"\n"...)
	}
	prepared.LeftOut = left.lines()
	if lines := failures.lines(); len(lines) > 0 {
		return nil, errors.New(strings.Join(lines, "\n"))
	}
	return prepared, nil
}

// reasons groups objects by the reason why they cannot be applied.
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

func (r *reasons) lines() []string {
	return strs.Of(*r, func(each reason) string { return strings.Join(each.objects, ", ") + ": " + each.text })
}

var (
	errMissing = errors.New("the namespace does not exist")
	errPending = errors.New("the namespace will be created by this installation")
)

// namespace returns an error if objects cannot be created in a namespace. It returns nil for the
// empty name of cluster-scoped objects.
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

// Knows reports whether the cluster serves a kind.
func (i *Installer) Knows(kind schema.GroupVersionKind) (bool, error) {
	_, err := i.client.RESTMapper().RESTMapping(kind.GroupKind(), kind.Version)
	if meta.IsNoMatchError(err) {
		return false, nil
	}
	return err == nil, err
}

// checkKind returns an error if the cluster does not serve the object's kind.
func (i *Installer) checkKind(object *unstructured.Unstructured) error {
	kind := object.GroupVersionKind()
	known, err := i.Knows(kind)
	if err == nil && !known {
		return fmt.Errorf("the cluster does not serve kind %s in %s", kind.Kind, kind.GroupVersion())
	}
	return err
}

// dryRun applies an object as a dry run and returns the fields that it would take from other
// managers.
func (i *Installer) dryRun(ctx context.Context, object *unstructured.Unstructured) ([]string, error) {
	live, err := i.live(ctx, object)
	if err != nil {
		return nil, err
	}
	if live != nil && live.GetLabels()[instanceLabel] != "" && !sameInstallation(live, object) {
		return nil, fmt.Errorf("it belongs to installation %s; set another name in the values, or remove that installation: sluice uninstall --name %[1]s", live.GetLabels()[instanceLabel])
	}
	if len(surplus(live, object)) > 0 {
		return nil, nil // a dry run fails until these webhooks are pruned
	}
	taken, err := i.put(ctx, object, client.DryRunAll)
	var left *leftAloneError
	switch {
	case errors.As(err, &left):
		return nil, nil
	case err != nil && strings.Contains(err.Error(), "does not support dry run"):
		return nil, nil // rejected by a third-party webhook
	case apierrors.IsNotFound(err) && live == nil:
		return nil, nil // the binding's role does not exist yet
	}
	// Fields installed by kubectl or Helm are not manual edits.
	return slices.DeleteFunc(taken, func(field string) bool {
		return strings.HasSuffix(field, "("+clientSideApply+")") || strings.HasSuffix(field, "("+helm+")")
	}), err
}

// surplus returns the webhooks of a live configuration that its new version does not have.
func surplus(live, object *unstructured.Unstructured) []any {
	if live == nil {
		return nil
	}
	wanted := webhooksOf(object)
	return slices.DeleteFunc(slices.Clone(webhooksOf(live)), func(webhook any) bool {
		return slices.ContainsFunc(wanted, func(other any) bool { return nameIn(other) == nameIn(webhook) })
	})
}
