package nodeidentity

import (
	"context"
	"fmt"

	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/workload"
)

// checkTrustDomain compares the broker config with the mesh, unless admission is about to write it. A
// manifest that inject wrote has to be right by itself, because it also starts without the webhook.
func (c *Checker) checkTrustDomain(ctx context.Context, n *node, report *Report) {
	if setting, _ := n.process.Property(identity.TrustDomainsProperty); !n.patched || len(Ports(n.Pod)) > 0 {
		c.compareTrustDomains(ctx, n.Workload, setting.Value, setting.Place, report)
	}
}

func (c *Checker) compareTrustDomains(ctx context.Context, w *workload.Workload, trusted string, at script.Place, report *Report) {
	domain, known := mesh.TrustDomain(ctx, w.Sidecar, c.Around)
	if !known || trusted == "" || identity.Trusts(trusted, domain) {
		return
	}
	report.add(w, at, objects.IdentityProblem{
		Kind: objects.IdentityTrustDomain, Impact: objects.ImpactOutage, Cause: trusted + " " + domain,
		Detail: fmt.Sprintf("%s is %s, but the mesh's trust domain is %s: with this config the broker rejects every client in the mesh", identity.TrustDomainsProperty, trusted, domain),
	})
}
