package nodeidentity

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/workload"
)

// The functions in this file take a pod or template that runs a broker or controller, as it is.

func unpredicted(w *workload.Workload) *node {
	return &node{Workload: w, process: KafkaProcess(w), ports: Ports(w.Pod)}
}

// AnonymousIsSuperUser reports whether super.users is known to list User:ANONYMOUS.
func AnonymousIsSuperUser(w *workload.Workload) bool {
	return unpredicted(w).trustsAnonymous()
}

// ConfiguredForIdentity reports whether a node has an identity label, or a listener that uses the plugin.
func ConfiguredForIdentity(w *workload.Workload) bool {
	n := unpredicted(w)
	return len(n.ports) > 0 || n.config().HasMeshIdentity()
}

// CountsClients reports whether a node's config names one of the plugin's counting classes.
func CountsClients(w *workload.Workload) bool { return unpredicted(w).countsClients() }

// PlaintextListeners returns the listeners that are known to have the protocol PLAINTEXT.
func PlaintextListeners(w *workload.Workload) []broker.Listener {
	return broker.Of(KafkaProcess(w)).ListenersWhere((*broker.Listener).IsPlaintext)
}

// RestrictsAnonymousPeers reports whether a node may see other nodes as ANONYMOUS, and has an
// authorizer for which that is no super user.
func RestrictsAnonymousPeers(w *workload.Workload) bool {
	process := KafkaProcess(w)
	return restrictsAnonymous(w) && (len(broker.Of(process).Listeners()) == 0 || slices.ContainsFunc(PlaintextListeners(w), func(listener broker.Listener) bool {
		return len(process.NodeListeners()) == 0 || slices.Contains(process.NodeListeners(), listener.Name)
	}))
}

// Denies reports whether server authenticates peer by mesh identity, as a principal that is not one of
// its super users.
func (c *Checker) Denies(ctx context.Context, server, peer *workload.Workload) (principal string, denied bool) {
	return c.denies(ctx, unpredicted(server), unpredicted(peer))
}
