package install

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/identity"
)

// maxOwners is the maximum number of pod owners named in a message.
const maxOwners = 3

// Relying describes the running pods that use mesh identity, or returns "" if there are none. An
// empty namespace means all namespaces, and port 0 means any port.
func (i *Installer) Relying(ctx context.Context, namespace string, port int) (string, error) {
	pods := &metav1.PartialObjectMetadataList{}
	pods.APIVersion, pods.Kind = "v1", "PodList"
	options := []client.ListOption{client.InNamespace(namespace), client.MatchingFieldsSelector{
		Selector: fields.AndSelectors(fields.OneTermNotEqualSelector("status.phase", "Succeeded"), fields.OneTermNotEqualSelector("status.phase", "Failed")),
	}}
	if port != 0 {
		options = append(options, client.HasLabels{identity.Label(port)})
	}
	if err := i.client.List(ctx, pods, options...); err != nil {
		return "", fmt.Errorf("listing the pods that use mesh identity: %w", err)
	}
	owners, count := map[string]int{}, 0
	for at := range pods.Items {
		pod := &pods.Items[at]
		if !slices.ContainsFunc(slices.Collect(maps.Keys(pod.Labels)), func(label string) bool { return strings.HasPrefix(label, identity.LabelPrefix) }) {
			continue
		}
		owner := "pod " + pod.Name
		if controller := metav1.GetControllerOf(pod); controller != nil {
			owner = strings.ToLower(controller.Kind) + " " + controller.Name
		}
		owners[owner+" in "+pod.Namespace]++
		count++
	}
	if count == 0 {
		return "", nil
	}
	names := slices.Sorted(maps.Keys(owners))
	if more := len(names) - maxOwners; more > 0 {
		names = append(names[:maxOwners], fmt.Sprintf("%d more", more))
	}
	pod := "pods"
	if count == 1 {
		pod = "pod"
	}
	return fmt.Sprintf("%d running %s (%s)", count, pod, strings.Join(names, ", ")), nil
}
