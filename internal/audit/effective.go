package audit

import (
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/sluice-dev/sluice/internal/ops/health"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/settings"
)

// deployedWebhook holds the inputs to the webhook's decisions other than its settings.
type deployedWebhook struct {
	image    string
	zoneless bool
	// unread is the error that left the other fields unknown.
	unread error
}

// readDeployedWebhook returns the zero value if no webhook runs in the cluster.
func (c *Cluster) readDeployedWebhook(ctx context.Context) (deployed deployedWebhook) {
	key, ok := c.webhookService()
	if !ok {
		return deployed
	}
	var deployment appsv1.Deployment
	if err := c.reader.Get(ctx, key, &deployment); err != nil {
		return deployedWebhook{unread: fmt.Errorf("the webhook's plugin version is unknown: %w", err)}
	}
	for _, container := range deployment.Spec.Template.Spec.Containers {
		for _, argument := range container.Args {
			if image, ok := strings.CutPrefix(argument, "--image="); ok {
				deployed.image = image
			}
		}
	}
	pods, err := health.WebhookPods(ctx, c.reader, key)
	if err != nil {
		deployed.unread = fmt.Errorf("cannot determine whether pods get zone labels: %w", err)
	}
	deployed.zoneless = slices.ContainsFunc(pods, func(pod corev1.Pod) bool {
		return pod.Spec.NodeName != "" && pod.Labels[corev1.LabelTopologyZone] == ""
	})
	return deployed
}

// effective returns the settings that actually govern admission in this cluster, given the
// configured ones.
func (c *Cluster) effective(written settings.Settings) settings.Settings {
	if c.WithoutServers() {
		return unpatched(written, mutators.InPolicy()...)
	}
	if written.ReviewChanges && c.forbidden == nil && !c.installed() { // only the reviewer is
		return unpatched(written)
	}
	return written.Effective(c.webhook.image)
}
