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

// principalOf is what nodes call this one, after User:.
func principalOf(id identity.ID, process *workload.Process) (string, *hindrance) {
	if _, set := process.Property(identity.NameProperty); !set {
		return id.String(), nil
	}
	form, found := visible(process, identity.NameProperty)
	if found != nil {
		return "", found
	}
	return id.Name(form.Value), nil
}

// trusted is its value with the nodes' own trust domain, beside those that are written
// already: clients of a partner's mesh may come, too.
func trusted(written, own string) string {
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
func trustDomainConflict(ctx context.Context, review *Review) *hindrance {
	if err := review.Settings.CheckTrustDomain(review.trustDomain(ctx)); err != nil {
		return &hindrance{verdict.PrincipalTrustDomain, script.At(review.pod()), err.Error()}
	}
	return nil
}
