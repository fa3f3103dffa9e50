package mesh

import (
	"cmp"
	"context"
	"regexp"

	"github.com/sluice-dev/sluice/surroundings"
)

// defaultWaypoint is the name that istioctl waypoint apply uses.
const defaultWaypoint = "waypoint"

// Account returns the waypoint's service account. Istio names it after the Gateway unless an annotation
// overrides that.
func (w *Waypoint) Account() string {
	return cmp.Or(w.Gateway.Root.At("metadata", "annotations", "gateway.istio.io/service-account").Text(), w.Name)
}

// WaypointOfAccount returns the NAMESPACE/NAME of the waypoint that runs as a service account, or "" if
// none is known to. Without the Gateway, the namespace's labels are the evidence.
func WaypointOfAccount(ctx context.Context, state surroundings.Surroundings, namespace, account string) string {
	gateways, complete := state.Objects(ctx, surroundings.KubernetesGateway, namespace)
	for _, gateway := range gateways {
		name := gateway.Root.At("metadata", "name").Text()
		if gateway.Root.At("spec", "gatewayClassName").Text() == "istio-waypoint" && (&Waypoint{Name: name, Gateway: gateway}).Account() == account {
			return namespace + "/" + name
		}
		complete = complete || name == account
	}
	found, _ := state.Namespace(ctx, namespace)
	named := account != "none" && found.Labels[UseWaypointLabel] == account && cmp.Or(found.Labels[waypointNamespaceLabel], namespace) == namespace
	if !complete && account != "" && (named || account == defaultWaypoint && IsAmbientNamespace(found.Labels)) {
		return namespace + "/" + account
	}
	return ""
}

var accountID = regexp.MustCompile(`^(?:User:)?spiffe://[^/]+/ns/([^/]+)/sa/([^/]+)$`)

// WaypointOfPrincipal is WaypointOfAccount for a Kafka principal that is a SPIFFE ID.
func WaypointOfPrincipal(ctx context.Context, state surroundings.Surroundings, principal string) string {
	if id := accountID.FindStringSubmatch(principal); id != nil {
		return WaypointOfAccount(ctx, state, id[1], id[2])
	}
	return ""
}
