package ephemeral

import (
	"context"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
)

// WebhookImage returns the image of the webhook behind a MutatingWebhookConfiguration. It returns ""
// if Sluice is not installed, or the user may not read the installation.
func (c *Cluster) WebhookImage(ctx context.Context, configuration string) string {
	var mutating admissionregistrationv1.MutatingWebhookConfiguration
	err := c.api.Get().AbsPath("/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations", configuration).Do(ctx).Into(&mutating)
	if err != nil || len(mutating.Webhooks) == 0 || mutating.Webhooks[0].ClientConfig.Service == nil {
		return ""
	}
	// The chart gives the Deployment the name of the Service.
	service := mutating.Webhooks[0].ClientConfig.Service
	var deployment appsv1.Deployment
	err = c.api.Get().AbsPath("/apis/apps/v1/namespaces", service.Namespace, "deployments", service.Name).Do(ctx).Into(&deployment)
	if containers := deployment.Spec.Template.Spec.Containers; err == nil && len(containers) > 0 {
		return containers[0].Image
	}
	return ""
}
