package audit

import (
	"context"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/verdict"
)

// serviceOf returns the Service that a webhook configuration calls. The chart gives the
// Deployment and the settings ConfigMap the same name. ok is false for a webhook that runs
// outside the cluster.
func serviceOf(configuration *admissionregistrationv1.MutatingWebhookConfiguration) (key client.ObjectKey, ok bool) {
	for i := range configuration.Webhooks {
		if service := configuration.Webhooks[i].ClientConfig.Service; service != nil {
			return client.ObjectKey{Namespace: service.Namespace, Name: service.Name}, true
		}
	}
	return key, false
}

// getWebhookService fetches the named MutatingWebhookConfiguration and returns its Service. A
// missing configuration is a NotFound error.
func getWebhookService(ctx context.Context, reader client.Reader, name string) (key client.ObjectKey, ok bool, err error) {
	var configuration admissionregistrationv1.MutatingWebhookConfiguration
	if err := reader.Get(ctx, client.ObjectKey{Name: name}, &configuration); err != nil {
		return key, false, err
	}
	key, ok = serviceOf(&configuration)
	return key, ok, nil
}

// connectToWebhook returns a client and the Service of the named MutatingWebhookConfiguration.
// ok is false on error, and also if the configuration does not exist or has no Service.
func connectToWebhook(ctx context.Context, config *rest.Config, name string) (reader client.Reader, key client.ObjectKey, ok bool, err error) {
	if reader, err = kube.NewClient(config); err != nil {
		return nil, key, false, err
	}
	key, ok, err = getWebhookService(ctx, reader, name)
	return reader, key, ok, client.IgnoreNotFound(err)
}

// webhookService returns the Service of Sluice's webhook from the configurations that Read listed.
func (c *Cluster) webhookService() (key client.ObjectKey, ok bool) {
	for i := range c.mutating {
		if c.mutating[i].Name == c.names.MutatingConfiguration {
			return serviceOf(&c.mutating[i])
		}
	}
	return key, false
}

// checkInstallation reports failing webhook pods and invalid settings. A check that cannot run,
// for example for lack of permission, is reported as info.
func (r *Report) checkInstallation(ctx context.Context, c *Cluster) {
	key, ok := c.webhookService()
	if !ok {
		return
	}
	for _, check := range []struct {
		subject         string
		run             func(context.Context, client.Reader, client.ObjectKey) ([]string, error)
		skipped, failed verdict.Code
	}{
		{"pods", podFailures, verdict.AuditServerFails, verdict.AuditServerFails},
		{"settings", settingsErrors, verdict.AuditSettingsUnread, verdict.AuditSettingsWrong},
	} {
		messages, err := check.run(ctx, c.reader, key)
		if err != nil {
			r.Problems = append(r.Problems, Problem{check.skipped, verdict.Info, "could not check the webhook's " + check.subject + ": " + err.Error()})
		}
		for _, message := range messages {
			r.Problems = append(r.Problems, Problem{check.failed, verdict.Error, message})
		}
	}
}
