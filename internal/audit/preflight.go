package audit

import (
	"context"
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"

	"github.com/sluice-dev/sluice/settings"
)

// Preflight is FindBlocked for an installation that has not been applied yet. webhook is its
// MutatingWebhookConfiguration, or nil if it has none.
func Preflight(ctx context.Context, c *Cluster, s settings.Settings, webhook *admissionregistrationv1.MutatingWebhookConfiguration) ([]BlockedWorkload, error) {
	next := &Cluster{Cluster: c.Cluster, Address: c.Address, reader: c.reader, names: c.names, namespaces: c.namespaces}
	if webhook == nil {
		next.policy = &admissionregistrationv1.MutatingAdmissionPolicy{}
	} else {
		next.names.MutatingConfiguration, next.mutating = webhook.Name, []admissionregistrationv1.MutatingWebhookConfiguration{*webhook}
	}
	return FindBlocked(ctx, next, s)
}

// CheckTrustDomain returns an error if mesh identity is configured with a trust domain that no
// revision of the mesh has.
func (c *Cluster) CheckTrustDomain(ctx context.Context, s *settings.Settings) error {
	if len(s.Identity.Ports) == 0 {
		return nil
	}
	var conflict error
	for _, revision := range slices.Concat([]Mesh{{}}, c.meshes()) {
		if domain := c.current().MeshOf(ctx, revision.Revision).TrustDomain; domain != "" {
			if conflict = s.CheckTrustDomain(domain); conflict == nil {
				break
			}
		}
	}
	return conflict
}
