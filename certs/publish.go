package certs

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The kinds of webhook configuration, also used as metric label values.
const (
	mutatingKind   = "MutatingWebhookConfiguration"
	validatingKind = "ValidatingWebhookConfiguration"
)

// splitAnnotation lists further configurations of the same kind that need the CA bundle. The chart's
// _live.tpl explains when they exist.
const splitAnnotation = "sluice.dev/split-configurations"

// publish writes the CA bundle to the webhook configurations and records whether API servers trust
// the leaf. A missing configuration is not an error, because it causes no webhook calls.
func (a *Authority) publish(ctx context.Context, s *state) error {
	var failed, untrusted []error
	for _, configuration := range []struct{ kind, name string }{
		{mutatingKind, a.MutatingConfiguration}, {validatingKind, a.ValidatingConfiguration},
	} {
		if configuration.name == "" {
			continue
		}
		trusted, split, err := a.publishTo(ctx, configuration.kind, configuration.name, s)
		if !trusted {
			untrusted = append(untrusted, err)
		}
		// These fail open, so they do not affect readiness.
		for _, name := range split {
			_, _, splitErr := a.publishTo(ctx, configuration.kind, name, s)
			err = errors.Join(err, splitErr)
		}
		a.metrics.published(configuration.kind, trusted && err == nil)
		failed = append(failed, err)
	}
	err := errors.Join(untrusted...)
	a.unpublished.Store(&err)
	if err := errors.Join(failed...); err != nil {
		return &failure{stepPublish, err}
	}
	return nil
}

// publishTo updates the CA bundle of one configuration if necessary, and returns the names in its
// splitAnnotation. On failure, trusted reports whether the existing bundle covers the leaf.
//
// It does not use server-side apply. An applier co-owns each webhook that it names, so an installer
// that drops the webhook would leave a remnant, which the API server rejects.
func (a *Authority) publishTo(ctx context.Context, kind, name string, s *state) (trusted bool, split []string, err error) {
	err = retry.RetryOnConflict(retry.DefaultRetry, func() error {
		configuration, webhooks, err := a.configuration(ctx, kind, name)
		if trusted = err == nil; err != nil {
			return err
		}
		split = strings.Fields(configuration.GetAnnotations()[splitAnnotation])
		patch := client.StrategicMergeFrom(configuration.DeepCopyObject().(client.Object), client.MergeFromWithOptimisticLock{})
		stale := false
		for _, webhook := range webhooks {
			bundle := s.bundle()
			if a.inMemory() {
				bundle = s.joined(a.now(), webhook.CABundle)
			}
			if bytes.Equal(webhook.CABundle, bundle) {
				continue
			}
			// An unparsable bundle trusts nothing.
			list, _ := decodeCertificates(webhook.CABundle)
			trusted = trusted && issuer(s.leaf.Leaf, list) >= 0
			webhook.CABundle, stale = bundle, true
		}
		released, err := releaseWebhooks(configuration, webhooks)
		if err != nil || !stale && !released {
			return err
		}
		if err := a.client.Patch(ctx, configuration, patch, client.FieldOwner(FieldManager)); err != nil {
			return err
		}
		a.Logger.LogAttrs(ctx, slog.LevelInfo, "published the CA bundle",
			slog.String("kind", kind), slog.String("name", name), slog.Int("authorities", len(s.authorities)))
		return nil
	})
	if err != nil && !apierrors.IsNotFound(err) {
		return trusted, split, fmt.Errorf("publishing the caBundle of %s %s: %w", kind, name, err)
	}
	return true, split, nil
}

// clientConfigs points into a configuration, by webhook name.
type clientConfigs map[string]*admissionregistrationv1.WebhookClientConfig

// configuration reads a webhook configuration.
func (a *Authority) configuration(ctx context.Context, kind, name string) (client.Object, clientConfigs, error) {
	key, webhooks := client.ObjectKey{Name: name}, clientConfigs{}
	if kind == mutatingKind {
		configuration := &admissionregistrationv1.MutatingWebhookConfiguration{}
		err := a.client.Get(ctx, key, configuration)
		for i := range configuration.Webhooks {
			webhooks[configuration.Webhooks[i].Name] = &configuration.Webhooks[i].ClientConfig
		}
		return configuration, webhooks, err
	}
	configuration := &admissionregistrationv1.ValidatingWebhookConfiguration{}
	err := a.client.Get(ctx, key, configuration)
	for i := range configuration.Webhooks {
		webhooks[configuration.Webhooks[i].Name] = &configuration.Webhooks[i].ClientConfig
	}
	return configuration, webhooks, err
}

// releaseWebhooks reduces the managed fields of an earlier release, which did use server-side apply,
// to caBundle. It reports whether it found any.
func releaseWebhooks(configuration client.Object, webhooks clientConfigs) (bool, error) {
	entries := configuration.GetManagedFields()
	at := slices.IndexFunc(entries, func(entry metav1.ManagedFieldsEntry) bool {
		return entry.Manager == FieldManager && entry.Operation == metav1.ManagedFieldsOperationApply
	})
	if at < 0 {
		return false, nil
	}
	owned := map[string]any{}
	for name := range webhooks {
		owned[fmt.Sprintf(`k:{"name":%q}`, name)] = json.RawMessage(`{"f:clientConfig":{"f:caBundle":{}}}`)
	}
	fields, err := json.Marshal(map[string]any{"f:webhooks": owned})
	if err != nil {
		return false, err
	}
	own := entries[at]
	own.Operation, own.FieldsV1 = metav1.ManagedFieldsOperationUpdate, metav1.NewFieldsV1(string(fields))
	entries = slices.DeleteFunc(entries, func(entry metav1.ManagedFieldsEntry) bool { return entry.Manager == FieldManager })
	configuration.SetManagedFields(append(entries, own))
	return true, nil
}
