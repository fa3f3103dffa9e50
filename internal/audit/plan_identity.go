package audit

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/meshid/features"
	"github.com/sluice-dev/sluice/internal/meshid/nodeidentity"
	"github.com/sluice-dev/sluice/internal/meshid/rotation"
	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// identityProperties are the properties whose value principal-builder derives from the phase, the settings or the mesh.
var identityProperties = []struct {
	name string
	code verdict.Code
}{
	{"super.users", verdict.PrincipalListener},
	{identity.TrustDomainsProperty, verdict.PrincipalListener},
	{identity.AuthorizerProperty, verdict.PrincipalClients},
	{identity.QuotaProperty, verdict.PrincipalClients},
	{identity.SelectorProperty, verdict.PrincipalClients},
	{identity.LimitsProperty, verdict.PrincipalClients},
	{identity.OldProducersProperty, verdict.PrincipalOldProducers},
	{identity.PartitionACLsProperty, verdict.PrincipalPartitionACLs},
	{features.AuditLog.Property, features.AuditLog.Changed},
}

// identityChanges compares a running Kafka pod with the next one. The reason codes in a pod's summary
// only show what was added, not a value that changes or goes away.
func (p *planner) identityChanges(ctx context.Context, running, next *workload.Workload) (changes []verdict.Change) {
	if running == nil || next == nil {
		return nil
	}
	before, after := nodeidentity.KafkaProcess(running), nodeidentity.KafkaProcess(next)
	had, gets := nodeidentity.Ports(running.Pod), nodeidentity.Ports(next.Pod)
	if before == nil || after == nil || len(had) == 0 && running.Pod.At("metadata", "annotations", mutators.IdentityAnnotation) == nil {
		return nil
	}
	add := func(code verdict.Code, format string, arguments ...any) {
		changes = append(changes, verdict.Change{Reason: code, Message: fmt.Sprintf(format, arguments...), Object: next.Object})
	}
	for _, port := range slices.Concat(had, gets) {
		switch {
		case !slices.Contains(gets, port):
			add(verdict.PrincipalBack, "port %d no longer has mesh identity", port)
		case !slices.Contains(had, port):
			add(verdict.PrincipalLabel, "port %d gets mesh identity", port)
		}
	}
	for _, change := range propertyChanges(before, after, next.Object) {
		if change.Reason == verdict.PrincipalAnonymous && nodeidentity.Widens(running, next) {
			change.Message = "access widens on every listener without authentication: " + change.Message
		}
		changes = append(changes, change)
	}
	if len(had) == 0 || len(gets) == 0 {
		return changes
	}
	from, to := nodeidentity.ImageVersion(mutators.PluginImage(running.Pod)), nodeidentity.ImageVersion(mutators.PluginImage(next.Pod))
	if from != to && p.settings.Identity.Image != "" {
		add(verdict.PrincipalPlugIn, "the plugin changes from version %s to %s", cmp.Or(from, "unknown"), cmp.Or(to, "unknown"))
	}
	if from, to := mutators.LimitsConfigMap(running.Pod), mutators.LimitsConfigMap(next.Pod); from != to && from != "" && to != "" {
		add(verdict.PrincipalClients, "the limits come from ConfigMap %s instead of %s", to, from)
	}
	secret := p.cluster.identitySecret(ctx, running.Object.Namespace)
	switch state := secret.stateOf(running.Root); {
	case state == rotation.Older:
		add(verdict.PrincipalProxySecret, "istio-proxy gets the current value of Secret %s", identity.SecretName)
	case state == rotation.Unknown && secret.unread == nil && !secret.missing && running.Root.At("status", "phase").Text() == "Running":
		p.plan.addUnknown(fmt.Sprintf("%s may hold an older value of Secret %s; restart it before the next rotation", running.Object, identity.SecretName))
	}
	return changes
}

func propertyChanges(before, after *workload.Process, object verdict.Object) (changes []verdict.Change) {
	const anonymous = "User:ANONYMOUS"
	for _, property := range identityProperties {
		from, _ := before.Property(property.name)
		to, _ := after.Property(property.name)
		if from.Value == to.Value || to.Shape != "" { // a template does not show what depends on the pod
			continue
		}
		if strings.Contains(from.Value, anonymous) != strings.Contains(to.Value, anonymous) {
			property.code = verdict.PrincipalAnonymous
		}
		changes = append(changes, verdict.Change{
			Reason: property.code, Object: object,
			Message: fmt.Sprintf("%s changes from %s to %s", property.name, cmp.Or(from.Written(), "unset"), cmp.Or(to.Written(), "unset")),
		})
	}
	return changes
}
