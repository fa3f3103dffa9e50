package rotation

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/kube"
)

const (
	// pageSize keeps a large namespace within the webhook's memory limit.
	pageSize = 100
	// maxNames is how many pods a message names.
	maxNames = 5
)

// Check returns nil if every proxy in the namespace holds the current value, so that the
// previous one can be dropped. Otherwise the error names the pods, or the failed lookup.
//
// A proxy that has yet to start counts too: it would get the next value before the kubelet
// updates the volume that its broker has already mounted.
func (h History) Check(ctx context.Context, reader client.Reader, namespace string) error {
	var names []string
	err := kube.Each(ctx, reader, &corev1.PodList{}, pageSize, func(pod *corev1.Pod) error {
		if state := h.State(pod); state == Older || state == Unknown {
			names = append(names, pod.Name)
		}
		return nil
	}, client.InNamespace(namespace))
	if err != nil {
		return fmt.Errorf("cannot list the pods in namespace %s, whose proxies may still hold the previous value: %w", namespace, err)
	}
	if len(names) == 0 {
		return nil
	}
	if len(names) > maxNames {
		names = append(names[:maxNames], fmt.Sprintf("and %d more", len(names)-maxNames))
	}
	return fmt.Errorf("proxies in namespace %s may still hold the previous value, or have not started: %s; restart these pods one at a time", namespace, strings.Join(names, ", "))
}
