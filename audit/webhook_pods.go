package audit

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// FailingServers returns one message for each distinct reason why the webhook pods behind the
// named MutatingWebhookConfiguration are not running, such as an image pull error or a crash loop.
func FailingServers(ctx context.Context, config *rest.Config, configuration string) ([]string, error) {
	reader, key, ok, err := connectToWebhook(ctx, config, configuration)
	if !ok {
		return nil, err
	}
	return podFailures(ctx, reader, key)
}

// podFailures implements FailingServers for the webhook behind the Service key.
func podFailures(ctx context.Context, reader client.Reader, key client.ObjectKey) ([]string, error) {
	pods, err := webhookPods(ctx, reader, key)
	if err != nil {
		return nil, err
	}
	var all []string
	for i := range pods {
		pod := &pods[i]
		for _, status := range pod.Status.ContainerStatuses {
			if why := failure(pod, &status); why != "" && !slices.Contains(all, why) {
				all = append(all, why)
			}
		}
	}
	return all, nil
}

// failure explains why a container is not running. It returns "" if the container is running or
// starting.
func failure(pod *corev1.Pod, status *corev1.ContainerStatus) string {
	waiting := status.State.Waiting
	switch {
	case waiting == nil:
		return ""
	case strings.Contains(waiting.Reason, "Image"): // ErrImagePull, ImagePullBackOff, InvalidImageName, ErrImageNeverPull
		return fmt.Sprintf("cannot pull the webhook image %s; push it, or select another with sluice install --set image.repository=... --set image.tag=...", status.Image)
	case waiting.Reason == "CrashLoopBackOff":
		return fmt.Sprintf("webhook pod %[2]s is in CrashLoopBackOff; see kubectl logs -n %[1]s %[2]s --previous", pod.Namespace, pod.Name)
	case strings.HasSuffix(waiting.Reason, "Error"): // CreateContainerConfigError, RunContainerError
		return fmt.Sprintf("a webhook pod cannot start: %s: %s", waiting.Reason, waiting.Message)
	default:
		return ""
	}
}
