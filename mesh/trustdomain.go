package mesh

import (
	"cmp"
	"context"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// TrustDomain returns the trust domain of a pod's certificate: the one that the injector gave its
// proxy, or else the one in the mesh config. If neither is visible it returns Istio's default, and
// known is false.
func TrustDomain(ctx context.Context, proxy Sidecar, state surroundings.Surroundings) (domain string, known bool) {
	domain = cmp.Or(document.EnvEntry(proxy.Container, "TRUST_DOMAIN").Get("value").Text(), state.Mesh(ctx).TrustDomain)
	return cmp.Or(domain, surroundings.DefaultTrustDomain), domain != ""
}
