package health

import (
	"context"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/verdict"
)

// Reviewer returns the reviewer of an installation.
func Reviewer(installation client.ObjectKey) Component {
	key := client.ObjectKey{Namespace: installation.Namespace, Name: installation.Name + "-reviewer"}
	return Component{"reviewer", key, client.MatchingLabels{nameLabel: "sluice-reviewer", instanceLabel: installation.Name}}
}

func reviewerConfigurations(ctx context.Context, reader client.Reader) ([]admissionregistrationv1.ValidatingWebhookConfiguration, error) {
	var list admissionregistrationv1.ValidatingWebhookConfigurationList
	err := reader.List(ctx, &list, client.MatchingLabels{nameLabel: "sluice", "sluice.dev/component": "reviewer"})
	return list.Items, err
}

// locateReviewer returns an installation with a reviewer and no pod webhook. Only its configuration
// names the settings. It returns nil if there is none, or listing is forbidden.
func locateReviewer(ctx context.Context, reader client.Reader) (*Installation, error) {
	all, err := reviewerConfigurations(ctx, reader)
	for i := range all {
		if namespace, name, ok := strings.Cut(all[i].Annotations[mutators.SettingsAnnotation], "/"); ok {
			return &Installation{Key: client.ObjectKey{Namespace: namespace, Name: name}, ReviewerOnly: true}, nil
		}
	}
	if apierrors.IsForbidden(err) {
		err = nil
	}
	return nil, err
}

func (c *checker) checkReviewer(ctx context.Context, installation *Installation) {
	if !installation.ReviewerOnly && (c.settings == nil || !c.settings.ReviewChanges) {
		return
	}
	r := read(ctx, c.reader, Reviewer(installation.Key))
	c.checkServer(r)
	all, err := reviewerConfigurations(ctx, c.reader)
	called := err != nil // unknown, which is no failure
	for i := range all {
		called = called || all[i].Labels[instanceLabel] == installation.Key.Name
	}
	switch {
	case !called:
		c.add(verdict.AuditServerFails, verdict.Error, "the reviewer receives no changes: its ValidatingWebhookConfiguration does not exist; run sluice install or helm upgrade")
	case r.deployment.Status.ReadyReplicas > 0:
		c.ReviewerReady = true
	}
}
