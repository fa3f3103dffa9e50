package operatornet

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Fix returns a fix for a connection of an operator or its components that takes effect without restarting a
// Kafka node, since the operator may be unable to restart one. ports are all that the client needs:
// opening only the one that failed leaves the cluster broken. failed is the hop that failed.
func Fix(ctx context.Context, m operated.Model, c *links.Connection, failed *links.Hop, ports []int, state surroundings.Surroundings) string {
	if operated.AnyUnguarded(m, ports) && needsMTLS(c, failed) {
		return KeepClosed(m, "make "+c.From.Object.Name+" use Istio mTLS: run it in the nodes' mode, and remove what makes its traffic bypass the proxies or disables mTLS")
	}
	list, selector := PortList(ports), strs.Join(m.Common().Terms.SelectBy, ",", func(key string) string { return key + "=" + c.Server.Pod.At("metadata", "labels", key).Text() })
	policy := workload.Identify(failed.In.Root).Name
	domain, _ := mesh.TrustDomain(ctx, mesh.FindSidecar(c.From.Pod), state)
	source := "the principal " + domain + "/" + c.From.Account()
	switch {
	case c.From.Object.Namespace == "":
		source = "its service account"
	case c.From.Proxy.Meshed() == mesh.No:
		source = "any source (it has no sidecar, and Kafka checks its credentials)"
	}
	switch failed.Code {
	case verdict.LinkHeadlessAmbient:
		return fmt.Sprintf("restart %s in ambient mode, or set portLevelMtls to PERMISSIVE for %s in a PeerAuthentication that selects %s and remove ISTIO_MUTUAL for these pods from DestinationRules",
			c.From.Object.Name, list, selector)
	case verdict.LinkNotAllowed:
		return fmt.Sprintf("add a rule to AuthorizationPolicy %s that allows %s on %s", policy, source, list)
	case verdict.LinkDenied:
		return fmt.Sprintf("change AuthorizationPolicy %s so that it does not deny %s on %s", policy, source, list)
	case verdict.LinkPlainToStrict:
		permissive := fmt.Sprintf("set portLevelMtls to PERMISSIVE for %s in a PeerAuthentication that selects %s", list, selector)
		if c.From.Proxy.Mode() == mesh.AmbientMode || c.Server.Proxy.Mode() == mesh.AmbientMode {
			return c.Fix + ", or " + permissive
		}
		if c.From.Proxy.Answer == mesh.No && operator.ParentOf(c.From.Pod).Name == "" {
			return fmt.Sprintf("restart %s with a sidecar, or %s", c.From.Object.Name, permissive)
		}
		return permissive
	case verdict.LinkBypassed, verdict.LinkTLSDisabled:
		return fmt.Sprintf("set tls.mode DISABLE in portLevelSettings for %s, in the DestinationRules of all Services that select %s; "+
			"if some pods do not bypass their sidecar yet, first make these ports PERMISSIVE", list, selector)
	default:
		return c.Fix
	}
}

// needsMTLS reports whether the usual fix for a failure is to do without Istio mTLS.
func needsMTLS(c *links.Connection, failed *links.Hop) bool {
	switch failed.Code {
	case verdict.LinkHeadlessAmbient, verdict.LinkPlainToStrict, verdict.LinkBypassed, verdict.LinkTLSDisabled:
		return true
	case verdict.LinkNotAllowed, verdict.LinkDenied:
		return c.From.Proxy.Meshed() == mesh.No
	default:
		return false
	}
}

// KeepClosed adds to a fix that the unguarded ports of a cluster must not be opened instead.
func KeepClosed(m operated.Model, fix string) string {
	ports, because := m.Unguarded()
	return fmt.Sprintf("%s; do not open %s instead, because %s", fix, PortList(ports), because)
}

// PortList formats ports as in "ports 8443, 9090 and 9091".
func PortList(ports []int) string {
	names := strs.Of(slices.Compact(slices.Sorted(slices.Values(ports))), strconv.Itoa)
	if last := len(names) - 1; last > 0 {
		return "ports " + strings.Join(names[:last], ", ") + " and " + names[last]
	}
	return "port " + strings.Join(names, "")
}
