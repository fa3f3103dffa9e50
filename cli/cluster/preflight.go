package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/charts"
	"github.com/sluice-dev/sluice/internal/audit"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

// checkIdentity returns an error if the new installation contradicts the mesh, or removes mesh
// identity from Kafka nodes. Existing problems and failed lookups are only warnings, because this
// installation may be the fix.
func (u *upgrade) checkIdentity(ctx context.Context, next charts.Installed, manifests []byte) error {
	names := pipeline.Names()
	names.Unread = true
	after, err := settings.Parse([]byte(next.Settings), "the new settings", names)
	if err != nil {
		return err
	}
	before, err := settings.Parse([]byte(u.installed.Settings), "the installed settings", names)
	if err != nil {
		before = after
	}
	if len(before.Identity.Ports)+len(after.Identity.Ports) == 0 {
		return nil
	}
	conflicts, err := u.identityConflicts(ctx, before, after, manifests)
	if err != nil {
		u.app.Warn(fmt.Errorf("cannot determine whether running brokers keep their mesh identity; run sluice plan before restarting them: %w", err))
	}
	return errors.Join(conflicts...)
}

func (u *upgrade) identityConflicts(ctx context.Context, before, after settings.Settings, manifests []byte) (conflicts []error, err error) {
	ctx, stopWatching := context.WithCancel(ctx)
	defer stopWatching()
	config, err := u.cluster.Config()
	if err != nil {
		return nil, err
	}
	webhooks, _ := u.installed.Values["webhooks"].(map[string]any)
	name, _ := webhooks["mutatingName"].(string)
	cluster, err := audit.Read(ctx, config, audit.Names{MutatingConfiguration: name, RootNamespace: after.Mesh.RootNamespace})
	if err != nil {
		return nil, err
	}
	if conflict := cluster.CheckTrustDomain(ctx, &after); conflict != nil {
		return append(conflicts, conflict), nil
	}
	blocked, err := audit.Preflight(ctx, cluster, after, mutatingConfiguration(manifests))
	if err != nil || len(blocked) == 0 {
		return nil, err
	}
	already, err := audit.FindBlocked(ctx, cluster, before)
	if err != nil {
		return nil, err
	}
	for _, each := range blocked {
		switch {
		case each.Code == verdict.AuditSecretMissing: // the webhook may be about to create it
		case slices.ContainsFunc(already, func(old audit.BlockedWorkload) bool {
			return old.Object == each.Object && old.Code != verdict.AuditSecretMissing
		}):
			u.app.Warn(fmt.Errorf("do not restart %s until sluice plan allows it: %s", each.Object, each.Message))
		default:
			conflicts = append(conflicts, fmt.Errorf("%s could not replace a pod with these values: %s. Keep the current values, or annotate its namespace with %s=true",
				each.Object, each.Message, mutators.AllowIdentityLossAnnotation))
		}
	}
	return conflicts, nil
}

// mutatingConfiguration returns the MutatingWebhookConfiguration in the rendered manifests, or nil.
func mutatingConfiguration(manifests []byte) *admissionregistrationv1.MutatingWebhookConfiguration {
	for text := range strings.SplitSeq(string(manifests), "\n---\n") {
		var configuration admissionregistrationv1.MutatingWebhookConfiguration
		if yaml.Unmarshal([]byte(text), &configuration) == nil && configuration.Kind == "MutatingWebhookConfiguration" {
			return &configuration
		}
	}
	return nil
}
