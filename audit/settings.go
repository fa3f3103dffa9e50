package audit

import (
	"context"
	"fmt"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

// ServersSettings returns the settings that the servers behind a MutatingWebhookConfiguration use,
// or a policy without servers: those that are written, or the last right ones where these are wrong. ok is false where none
// can be found.
func ServersSettings(ctx context.Context, config *rest.Config, configuration string) (used settings.Settings, ok bool, err error) {
	reader, err := kube.NewClient(config)
	if err != nil {
		return used, false, err
	}
	key, ok, err := settingsOf(ctx, reader, configuration)
	if err != nil || !ok {
		return used, false, err
	}
	names := pipeline.Names()
	names.Unread = true // they may have rules that nobody knows here
	for _, suffix := range []string{"", settings.LastSuffix} {
		var written corev1.ConfigMap
		err := reader.Get(ctx, client.ObjectKey{Namespace: key.Namespace, Name: key.Name + suffix}, &written)
		if client.IgnoreNotFound(err) != nil {
			return used, false, err
		}
		if text := written.Data[settings.ConfigMapKey]; text != "" {
			if used, err = settings.Parse([]byte(text), settings.ConfigMapKey, names); err == nil {
				return used, true, nil
			}
		}
	}
	return settings.Settings{}, false, nil
}

// settingsOf returns the name of the ConfigMap with the settings. Without servers the policy says it.
func settingsOf(ctx context.Context, reader client.Reader, configuration string) (key client.ObjectKey, ok bool, err error) {
	var sends admissionregistrationv1.MutatingWebhookConfiguration
	err = reader.Get(ctx, client.ObjectKey{Name: configuration}, &sends)
	if err == nil {
		key, ok = serversOf(&sends)
		return key, ok, nil
	}
	if client.IgnoreNotFound(err) != nil {
		return key, false, err
	}
	policy, err := readPolicy(ctx, reader, configuration)
	if policy == nil {
		return key, false, err
	}
	key.Namespace, key.Name, ok = strings.Cut(policy.Annotations[mutators.SettingsAnnotation], "/")
	return key, ok, nil
}

// serversOf returns the name of the Service to which a configuration sends pods. The chart gives
// the ConfigMap with the settings, and the Deployment, the same. Servers outside of the cluster
// have none.
func serversOf(sends *admissionregistrationv1.MutatingWebhookConfiguration) (key client.ObjectKey, ok bool) {
	at := slices.IndexFunc(sends.Webhooks, func(w admissionregistrationv1.MutatingWebhook) bool { return w.ClientConfig.Service != nil })
	if at < 0 {
		return key, false
	}
	service := sends.Webhooks[at].ClientConfig.Service
	return client.ObjectKey{Namespace: service.Namespace, Name: service.Name}, true
}

// WrongSettings says what is wrong with the settings that are written for the servers behind a
// MutatingWebhookConfiguration, a line for each mistake: the servers do not use them.
func WrongSettings(ctx context.Context, config *rest.Config, configuration string) ([]string, error) {
	reader, err := kube.NewClient(config)
	if err != nil {
		return nil, err
	}
	var sends admissionregistrationv1.MutatingWebhookConfiguration
	if err := reader.Get(ctx, client.ObjectKey{Name: configuration}, &sends); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	return wrongSettings(ctx, reader, &sends)
}

// judgeSettings looks at the settings of the servers.
func (r *Report) judgeSettings(ctx context.Context, c *Cluster) {
	for i := range c.mutating {
		if c.mutating[i].Name != c.names.MutatingConfiguration {
			continue
		}
		wrong, err := wrongSettings(ctx, c.reader, &c.mutating[i])
		if err != nil {
			r.Problems = append(r.Problems, Problem{verdict.AuditSettingsUnread, verdict.Info, "the servers' settings were not looked at: " + err.Error()})
		}
		for _, mistake := range wrong {
			r.Problems = append(r.Problems, Problem{verdict.AuditSettingsWrong, verdict.Error, mistake})
		}
	}
}

// wrongSettings reads the ConfigMap of the servers to which a configuration sends pods.
func wrongSettings(ctx context.Context, reader client.Reader, sends *admissionregistrationv1.MutatingWebhookConfiguration) ([]string, error) {
	key, ok := serversOf(sends)
	if !ok {
		return nil, nil
	}
	var written corev1.ConfigMap
	if err := reader.Get(ctx, key, &written); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	names := pipeline.Names()
	names.Unread = hasOwnRules(ctx, reader, key)
	_, err := settings.Parse([]byte(written.Data[settings.ConfigMapKey]), settings.ConfigMapKey, names)
	if err == nil {
		return nil, nil
	}
	place := fmt.Sprintf(" (ConfigMap %s in %s)", key.Name, key.Namespace)
	if of := written.Labels["app.kubernetes.io/version"]; of != "" && !policies.IsOfRelease(of) {
		place = fmt.Sprintf(" (ConfigMap %s in %s, for Sluice %s and read by %s)", key.Name, key.Namespace, of, policies.Release)
	}
	wrong := strings.Split(err.Error(), "\n")
	for i := range wrong {
		wrong[i] += place
	}
	return wrong, nil
}

// hasOwnRules says whether servers have rules that settings may name and nobody knows here.
func hasOwnRules(ctx context.Context, reader client.Reader, key client.ObjectKey) bool {
	var servers appsv1.Deployment
	if err := reader.Get(ctx, key, &servers); err != nil {
		return true
	}
	return slices.ContainsFunc(servers.Spec.Template.Spec.Containers, func(container corev1.Container) bool {
		return slices.ContainsFunc(container.Args, func(argument string) bool { return strings.HasPrefix(argument, "--policy") })
	})
}
