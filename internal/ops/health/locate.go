package health

import (
	"context"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/settings"
)

// nameLabel names the component that an object belongs to, and instanceLabel the installation.
const nameLabel, instanceLabel = "app.kubernetes.io/name", "app.kubernetes.io/instance"

// Installation is where Sluice is installed.
type Installation struct {
	// Key names the webhook's Service and Deployment, and the settings ConfigMap.
	Key client.ObjectKey
	// PolicyOnly is true if it has the admission policy and no webhook.
	PolicyOnly bool
	// ReviewerOnly is true if it has the reviewer, and nothing that changes pods.
	ReviewerOnly bool
}

// HasWebhook reports whether the installation has the pod webhook.
func (i *Installation) HasWebhook() bool { return !i.PolicyOnly && !i.ReviewerOnly }

// Locate returns the installation with the named MutatingWebhookConfiguration or, if that does not
// exist, the one that an admission policy or a reviewer names. It returns nil if there is none in the cluster.
func Locate(ctx context.Context, reader client.Reader, configuration string) (*Installation, error) {
	key, ok, err := WebhookService(ctx, reader, configuration)
	policyOnly := apierrors.IsNotFound(err)
	if policyOnly {
		var policy *admissionregistrationv1.MutatingAdmissionPolicy
		if policy, err = Policy(ctx, reader, configuration); policy != nil {
			key.Namespace, key.Name, ok = strings.Cut(policy.Annotations[mutators.SettingsAnnotation], "/")
		} else if err == nil {
			return locateReviewer(ctx, reader)
		}
	}
	if !ok {
		return nil, err
	}
	return &Installation{Key: key, PolicyOnly: policyOnly}, nil
}

// Settings returns the settings in effect: the configured ones or, if those are invalid, the last
// valid ones. It returns nil if there are none.
func Settings(ctx context.Context, reader client.Reader, installation client.ObjectKey) (*settings.Settings, error) {
	names := pipeline.Names()
	names.Unread = true // the settings may refer to custom rules that are not loaded here
	for _, suffix := range []string{"", settings.LastSuffix} {
		var written corev1.ConfigMap
		err := reader.Get(ctx, client.ObjectKey{Namespace: installation.Namespace, Name: installation.Name + suffix}, &written)
		if client.IgnoreNotFound(err) != nil {
			return nil, err
		}
		if text := written.Data[settings.ConfigMapKey]; text != "" {
			if used, err := settings.Parse([]byte(text), settings.ConfigMapKey, names); err == nil {
				return &used, nil
			}
		}
	}
	return nil, nil
}

// ServiceOf returns the Service that a webhook configuration calls. The chart gives the
// Deployment and the settings ConfigMap the same name. ok is false for a webhook that runs
// outside the cluster.
func ServiceOf(configuration *admissionregistrationv1.MutatingWebhookConfiguration) (key client.ObjectKey, ok bool) {
	for i := range configuration.Webhooks {
		if service := configuration.Webhooks[i].ClientConfig.Service; service != nil {
			return client.ObjectKey{Namespace: service.Namespace, Name: service.Name}, true
		}
	}
	return key, false
}

// WebhookService fetches the named MutatingWebhookConfiguration and returns its Service. A
// missing configuration is a NotFound error.
func WebhookService(ctx context.Context, reader client.Reader, name string) (key client.ObjectKey, ok bool, err error) {
	var configuration admissionregistrationv1.MutatingWebhookConfiguration
	if err := reader.Get(ctx, client.ObjectKey{Name: name}, &configuration); err != nil {
		return key, false, err
	}
	key, ok = ServiceOf(&configuration)
	return key, ok, nil
}

// Policy returns the MutatingAdmissionPolicy of the installation with the given webhook
// configuration or, if that does not exist, of an installation without webhooks. It returns nil if
// there is none, the cluster does not serve the kind, or listing it is forbidden.
func Policy(ctx context.Context, reader client.Reader, configuration string) (*admissionregistrationv1.MutatingAdmissionPolicy, error) {
	var policies admissionregistrationv1.MutatingAdmissionPolicyList
	err := reader.List(ctx, &policies, client.MatchingLabels{nameLabel: "sluice"})
	if meta.IsNoMatchError(err) || apierrors.IsNotFound(err) || apierrors.IsForbidden(err) || err == nil && len(policies.Items) == 0 {
		return nil, nil //nolint:nilnil // absence is not an error
	}
	var webhooks admissionregistrationv1.MutatingWebhookConfigurationList
	if err == nil {
		err = reader.List(ctx, &webhooks)
	}
	if err != nil {
		return nil, err
	}
	// with has a key for each installation with webhooks. The value is true for the requested one.
	with := map[string]bool{}
	named := false
	for i := range webhooks.Items {
		is := webhooks.Items[i].Name == configuration
		named = named || is
		with[webhooks.Items[i].Labels[instanceLabel]] = is
	}
	at := slices.IndexFunc(policies.Items, func(policy admissionregistrationv1.MutatingAdmissionPolicy) bool {
		is, has := with[policy.Labels[instanceLabel]]
		return is || !named && !has
	})
	if at < 0 {
		return nil, nil //nolint:nilnil // as above
	}
	return &policies.Items[at], nil
}
