package audit

import (
	"context"
	"fmt"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/verdict"
)

// FailingServers says why servers behind a MutatingWebhookConfiguration do not run, a line for
// each reason: an image that nodes cannot pull, a program that ends.
func FailingServers(ctx context.Context, config *rest.Config, configuration string) ([]string, error) {
	reader, err := kube.NewClient(config)
	if err != nil {
		return nil, err
	}
	var sends admissionregistrationv1.MutatingWebhookConfiguration
	if err := reader.Get(ctx, client.ObjectKey{Name: configuration}, &sends); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	return failingServers(ctx, reader, &sends)
}

// judgeServers looks at the pods of the servers. Who may not see them is told so about their
// settings.
func (r *Report) judgeServers(ctx context.Context, c *Cluster) {
	for i := range c.mutating {
		if c.mutating[i].Name != c.names.MutatingConfiguration {
			continue
		}
		failing, err := failingServers(ctx, c.reader, &c.mutating[i])
		if err != nil {
			r.Problems = append(r.Problems, Problem{verdict.AuditServerFails, verdict.Info, "the servers' pods were not looked at: " + err.Error()})
		}
		for _, why := range failing {
			r.Problems = append(r.Problems, Problem{verdict.AuditServerFails, verdict.Error, why})
		}
	}
}

func failingServers(ctx context.Context, reader client.Reader, sends *admissionregistrationv1.MutatingWebhookConfiguration) ([]string, error) {
	key, ok := serversOf(sends)
	if !ok {
		return nil, nil
	}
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

// failure says why a container does not run; empty for one that does, or is about to.
func failure(pod *corev1.Pod, status *corev1.ContainerStatus) string {
	waiting := status.State.Waiting
	switch {
	case waiting == nil:
		return ""
	case strings.Contains(waiting.Reason, "Image"): // ErrImagePull, ImagePullBackOff, InvalidImageName, ErrImageNeverPull
		return fmt.Sprintf("the image %s of Sluice's servers cannot be pulled: push it there, or name another one with sluice install --set image.repository=... --set image.tag=...", status.Image)
	case waiting.Reason == "CrashLoopBackOff":
		return fmt.Sprintf("a server of Sluice ends again and again: kubectl logs -n %s %s --previous says why", pod.Namespace, pod.Name)
	case strings.HasSuffix(waiting.Reason, "Error"): // CreateContainerConfigError, RunContainerError
		return fmt.Sprintf("a server of Sluice does not start: %s: %s", waiting.Reason, waiting.Message)
	default:
		return ""
	}
}
