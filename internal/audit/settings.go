package audit

import (
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/ops/health"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/settings"
)

// ServersSettings returns the settings in effect for the webhook behind the named
// MutatingWebhookConfiguration, or for an installation with only the admission policy. These are
// the configured settings or, if those are invalid, the last valid ones. ok is false if none are
// found.
func ServersSettings(ctx context.Context, config *rest.Config, configuration string) (used settings.Settings, ok bool, err error) {
	if err := kube.Login(ctx, config); err != nil {
		return used, false, err
	}
	reader, err := kube.NewClient(config)
	if err != nil {
		return used, false, err
	}
	installation, err := health.Locate(ctx, reader, configuration)
	if installation == nil {
		return used, false, err
	}
	found, err := health.Settings(ctx, reader, installation.Key)
	if found == nil {
		return used, false, err
	}
	return *found, true, nil
}

// WrongSettings returns one message for each error in the settings configured for the webhook
// behind the named MutatingWebhookConfiguration. The webhook ignores invalid settings.
func WrongSettings(ctx context.Context, config *rest.Config, configuration string) ([]string, error) {
	reader, key, ok, err := connectToWebhook(ctx, config, configuration)
	if !ok {
		return nil, err
	}
	return settingsErrors(ctx, reader, key)
}

// settingsErrors implements WrongSettings for the ConfigMap key.
func settingsErrors(ctx context.Context, reader client.Reader, key client.ObjectKey) ([]string, error) {
	var written corev1.ConfigMap
	if err := reader.Get(ctx, key, &written); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	names := pipeline.Names()
	names.Unread = hasCustomRules(ctx, reader, key)
	_, err := settings.Parse([]byte(written.Data[settings.ConfigMapKey]), settings.ConfigMapKey, names)
	if err == nil {
		return nil, nil
	}
	place := fmt.Sprintf(" (ConfigMap %s in %s)", key.Name, key.Namespace)
	if of := written.Labels["app.kubernetes.io/version"]; of != "" && !policies.IsOfRelease(of) {
		place = fmt.Sprintf(" (ConfigMap %s in %s, written for Sluice %s but read by %s)", key.Name, key.Namespace, of, policies.Release)
	}
	messages := strings.Split(err.Error(), "\n")
	for i := range messages {
		messages[i] += place
	}
	return messages, nil
}

// hasCustomRules reports whether the webhook may run custom rules, which its settings can refer to
// but which are not loaded here.
func hasCustomRules(ctx context.Context, reader client.Reader, key client.ObjectKey) bool {
	var deployment appsv1.Deployment
	if err := reader.Get(ctx, key, &deployment); err != nil {
		return true
	}
	return slices.ContainsFunc(deployment.Spec.Template.Spec.Containers, func(container corev1.Container) bool {
		return slices.ContainsFunc(container.Args, func(argument string) bool { return strings.HasPrefix(argument, "--policy") })
	})
}
