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

// The field managers of kubectl apply and Helm. Both write whole objects, so the next install takes
// over their fields.
const (
	clientSideApply = "kubectl-client-side-apply"
	helm            = "helm"
)

// podSecurity is the namespace label that sets the enforced Pod Security level.
const podSecurity = "pod-security.kubernetes.io/enforce"

// leftAloneError reports that the namespace was not updated because another field manager set its
// labels. The installer only forces them if the webhook needs the privileged level.
type leftAloneError struct{ fields []string }

func (l *leftAloneError) Error() string {
	return "other field managers own " + strings.Join(l.fields, ", ")
}

// put applies an object. If it belongs to the installation, conflicting fields are overwritten and
// returned. Otherwise a conflict is an error.
func (i *Installer) put(ctx context.Context, object *unstructured.Unstructured, options ...client.ApplyOption) (taken []string, err error) {
	apply := func(more ...client.ApplyOption) error {
		configuration := client.ApplyConfigurationFromUnstructured(object.DeepCopy())
		return i.client.Apply(ctx, configuration, slices.Concat([]client.ApplyOption{client.FieldOwner(fieldManager)}, options, more)...)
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
		return nil, fmt.Errorf("it is not part of this installation, and other field managers own %s", strings.Join(conflicts, ", "))
	}
	return conflicts, apply(client.ForceOwnership)
}

// live returns the live version of an object, or nil if it does not exist.
func (i *Installer) live(ctx context.Context, object *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(object.GroupVersionKind())
	if err := i.client.Get(ctx, client.ObjectKeyFromObject(object), live); apierrors.IsNotFound(err) {
		return nil, nil //nolint:nilnil // absence is not an error
	} else if err != nil {
		return nil, err
	}
	return live, nil
}

// sameInstallation reports whether two objects belong to the same installation. The filters and
// policies for mesh identity are shared by all installations and outlive them.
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

// conflictsOf returns the conflicting fields of an apply error, each with its field manager.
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

// adopt takes ownership of the fields that kubectl apply or Helm manage, so that an upgrade removes
// the fields it omits.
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
		patch, err := csaupgrade.UpgradeManagedFieldsPatch(live, sets.New(clientSideApply, helm), fieldManager)
		if err != nil || patch == nil {
			return err
		}
		return i.client.Patch(ctx, live, client.RawPatch(types.JSONPatchType, patch), client.FieldOwner(fieldManager))
	})
}
