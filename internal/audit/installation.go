package audit

import (
	"context"
	"time"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/ops/health"
	"github.com/sluice-dev/sluice/verdict"
)

// connectToWebhook returns a client and the Service of the named MutatingWebhookConfiguration.
// ok is false on error, and also if the configuration does not exist or has no Service.
func connectToWebhook(ctx context.Context, config *rest.Config, name string) (reader client.Reader, key client.ObjectKey, ok bool, err error) {
	if reader, err = kube.NewClient(config); err != nil {
		return nil, key, false, err
	}
	key, ok, err = health.WebhookService(ctx, reader, name)
	return reader, key, ok, client.IgnoreNotFound(err)
}

// webhookService returns the Service of Sluice's webhook from the configurations that Read listed.
func (c *Cluster) webhookService() (key client.ObjectKey, ok bool) {
	for i := range c.mutating {
		if c.mutating[i].Name == c.names.MutatingConfiguration {
			return health.ServiceOf(&c.mutating[i])
		}
	}
	return key, false
}

// checkInstallation reports the state of Sluice's own components, and invalid settings. A check that
// cannot run, for example for lack of permission, is reported as info.
func (r *Report) checkInstallation(ctx context.Context, c *Cluster) {
	state := health.Check(ctx, c.reader, c.names.MutatingConfiguration, time.Now())
	for _, problem := range state.Problems {
		r.Problems = append(r.Problems, Problem(problem))
	}
	r.working = state.Working
	messages, err := settingsErrors(ctx, c.reader, c.names.MutatingConfiguration)
	if err != nil {
		r.Problems = append(r.Problems, Problem{verdict.AuditSettingsUnread, verdict.Info, "could not check the webhook's settings: " + err.Error()})
	}
	for _, message := range messages {
		r.Problems = append(r.Problems, Problem{verdict.AuditSettingsWrong, verdict.Error, message})
	}
}

// FailingServers returns one message for each distinct reason why the webhook pods behind the
// named MutatingWebhookConfiguration are not running, such as an image pull error or a crash loop.
func FailingServers(ctx context.Context, config *rest.Config, configuration string) ([]string, error) {
	reader, key, ok, err := connectToWebhook(ctx, config, configuration)
	if !ok {
		return nil, err
	}
	return health.WebhookFailures(ctx, reader, key)
}
