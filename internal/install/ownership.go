package install

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/util/csaupgrade"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// clientSideApply is what kubectl apply calls itself, and helm what Helm does. Both write whole
// objects, which pass to whoever installs next.
const (
	clientSideApply = "kubectl-client-side-apply"
	helm            = "helm"
)

// podSecurity is the label by which a namespace demands something of its pods.
const podSecurity = "pod-security.kubernetes.io/enforce"

// leftAloneError says that a namespace demands less of its pods than it might: that is for others
// to say. What the servers need it to allow is no such thing.
type leftAloneError struct{ fields []string }

func (l *leftAloneError) Error() string {
	return "others have set " + strings.Join(l.fields, ", ")
}

// put applies an object. Its fields are the installation's: what somebody has changed of them
// is changed back, and returned. Of an object that is none of the installation's nothing is
// taken from others.
func (i *Installer) put(ctx context.Context, object *unstructured.Unstructured, options ...client.ApplyOption) (taken []string, err error) {
	apply := func(more ...client.ApplyOption) error {
		configuration := client.ApplyConfigurationFromUnstructured(object.DeepCopy())
		return i.client.Apply(ctx, configuration, slices.Concat([]client.ApplyOption{client.FieldOwner(installer)}, options, more)...)
	}
	err = apply()
	conflicts := conflictsOf(err)
	if len(conflicts) == 0 {
		return nil, err
	}
	live, found := i.live(ctx, object)
	if found != nil {
		return nil, found
	}
	if object.GetKind() == "Namespace" && object.GetLabels()[podSecurity] != "privileged" {
		return nil, &leftAloneError{conflicts}
	}
	if object.GetKind() != "Namespace" && !sameInstallation(live, object) {
		return nil, fmt.Errorf("it is not part of this installation, and others have set %s", strings.Join(conflicts, ", "))
	}
	return conflicts, apply(client.ForceOwnership)
}

// live returns an object as the cluster has it, and nil where there is none.
func (i *Installer) live(ctx context.Context, object *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(object.GroupVersionKind())
	if err := i.client.Get(ctx, client.ObjectKeyFromObject(object), live); apierrors.IsNotFound(err) {
		return nil, nil //nolint:nilnil // there is none, and that is no error
	} else if err != nil {
		return nil, err
	}
	return live, nil
}

// sameInstallation says whether two objects belong to one installation. Filters and policies for
// the mesh's identity belong to all, and outlive them.
func sameInstallation(live, object *unstructured.Unstructured) bool {
	if live == nil {
		return true
	}
	has, wants := live.GetLabels(), object.GetLabels()
	if has["app.kubernetes.io/managed-by"] != "" && strings.HasPrefix(live.GetName(), "sluice-identity-") {
		return true
	}
	return has["app.kubernetes.io/name"] == wants["app.kubernetes.io/name"] && has[instanceLabel] == wants[instanceLabel]
}

var conflictWith = regexp.MustCompile(`conflict with "([^"]+)"`)

// conflictsOf lists the fields that others have set otherwise, with who that was.
func conflictsOf(err error) (list []string) {
	var status apierrors.APIStatus
	if !errors.As(err, &status) || status.Status().Details == nil {
		return nil
	}
	for _, cause := range status.Status().Details.Causes {
		if cause.Type != metav1.CauseTypeFieldManagerConflict {
			continue
		}
		by := "others"
		if match := conflictWith.FindStringSubmatch(cause.Message); match != nil {
			by = match[1]
		}
		list = append(list, cause.Field+" ("+by+")")
	}
	return list
}

// adopt makes ours what kubectl apply or Helm have installed, so that what an upgrade leaves
// out goes.
func (i *Installer) adopt(ctx context.Context, object *unstructured.Unstructured) error {
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		live, err := i.live(ctx, object)
		if err != nil || live == nil || !sameInstallation(live, object) {
			return err
		}
		entries := live.GetManagedFields()
		for at := range entries {
			// Helm 4, and kubectl apply --server-side.
			if entry := &entries[at]; entry.Operation == metav1.ManagedFieldsOperationApply && (entry.Manager == helm || entry.Manager == "kubectl") {
				entry.Manager, entry.Operation = clientSideApply, metav1.ManagedFieldsOperationUpdate
			}
		}
		live.SetManagedFields(entries)
		patch, err := csaupgrade.UpgradeManagedFieldsPatch(live, sets.New(clientSideApply, helm), installer)
		if err != nil || patch == nil {
			return err
		}
		return i.client.Patch(ctx, live, client.RawPatch(types.JSONPatchType, patch), client.FieldOwner(installer))
	})
}
