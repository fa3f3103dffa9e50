package mutators

import (
	"context"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// principalOf returns the principal name under which other nodes see this one, without the "User:"
// prefix.
func principalOf(id identity.ID, process *workload.Process) (string, *blocker) {
	if _, set := process.Property(identity.NameProperty); !set {
		return id.String(), nil
	}
	form, found := requireKnown(process, identity.NameProperty)
	if found != nil {
		return "", found
	}
	return id.Name(form.Value), nil
}

// withTrustDomain adds the nodes' own trust domain to the configured list. Existing entries are
// kept, because clients may come from another mesh.
func withTrustDomain(written, own string) string {
	if written == "" {
		return own
	}
	if identity.Trusts(written, own) {
		return written
	}
	return written + "," + own
}

// trustDomain returns the trust domain of the pod under review.
func (r *Review) trustDomain(ctx context.Context) string {
	domain, _ := mesh.TrustDomain(ctx, r.Workload.Sidecar, surroundings.WithTrustDomain(r.Surroundings, r.Settings.Identity.TrustDomain))
	return domain
}

// trustDomainConflict reports a setting that contradicts the mesh. Neither value is used then: ACLs
// may have been written for the wrong one.
func trustDomainConflict(ctx context.Context, review *Review) *blocker {
	if err := review.Settings.CheckTrustDomain(review.trustDomain(ctx)); err != nil {
		return &blocker{verdict.PrincipalTrustDomain, script.At(review.pod()), err.Error()}
	}
	return nil
}
