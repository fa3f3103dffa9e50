package objects

import (
	"context"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// kafkaResource is what the subjects within one Kafka resource share.
type kafkaResource struct {
	facts.Home
	version     strimzi.Version
	internal    strimzi.InternalSecurity
	trustDomain string
	// phase and request are the values of the annotations, from the pod template or the namespace.
	phase, request string
}

func readKafkaResource(ctx context.Context, in facts.Home, state surroundings.Surroundings) *kafkaResource {
	namespace, _ := state.Namespace(ctx, in.Name.Namespace)
	request := broker.ReadIdentityRequest(in.Root.At("spec", "kafka", "template", "pod", "metadata", "annotations"), namespace, "")
	domain, _ := mesh.TrustDomain(ctx, mesh.Sidecar{}, state)
	return &kafkaResource{
		Home: in, version: strimzi.InferVersion(ctx, in.Root, in.Name.Namespace, state), trustDomain: domain,
		internal: strimzi.ReadInternalSecurity(ctx, in.Root, in.Name.Namespace, state),
		phase:    request.Phase, request: request.Mode,
	}
}

func (k *kafkaResource) listeners() []*document.Node {
	return k.Root.At("spec", "kafka", "listeners").Items()
}

// plansIdentity does not let a namespace's annotation count for a cluster that has no listener to convert.
func (k *kafkaResource) plansIdentity() bool {
	if k.request != "enforce" && (k.request != "" || k.phase == "") {
		return false
	}
	return k.Root.At("spec", "kafka", "template", "pod", "metadata", "annotations", broker.PhaseAnnotation) != nil ||
		slices.ContainsFunc(strimzi.AnonymousListeners(k.Root), func(listener *document.Node) bool { return !listener.Get("tls").IsTrue() })
}

// anonymousRemovable reports whether removing ANONYMOUS from superUsers cannot lock a client out.
func (k *kafkaResource) anonymousRemovable() bool {
	return len(strimzi.AnonymousListeners(k.Root)) == 0 && len(k.listeners()) > 0 && k.phase != "moving" && k.phase != "plaintext" && k.internal.Authenticated == mesh.Yes &&
		!slices.ContainsFunc(k.listeners(), func(listener *document.Node) bool { return pending(listener.Get("authentication")) })
}

// anonymousRemedy gives the steps to remove ANONYMOUS from superUsers, in the order to apply them.
func (k *kafkaResource) anonymousRemedy() string {
	const remove = "remove ANONYMOUS from spec.kafka.authorization.superUsers"
	open := strimzi.AnonymousListeners(k.Root)
	switch {
	case k.anonymousRemovable():
		return "Every listener authenticates its clients, so " + remove + "."
	case len(open) == 0:
		return "When every broker runs with authentication on all listeners, " + remove + "."
	}
	remedy := fmt.Sprintf("First give the clients of %s authentication, or ACLs for User:ANONYMOUS. Then %s: Strimzi's nodes and operators do not need it.", strimzi.ListenerNames(open), remove)
	if strimzi.ManagesACLs(k.Root) && k.version.IgnorePattern.Answer != mesh.No {
		remedy += " Before you write such ACLs, make " + strimzi.IgnoredUsersVariable + " match ANONYMOUS and wait for the Entity Operator to restart, or it deletes them."
	}
	if slices.ContainsFunc(k.listeners(), strimzi.UsesMeshIdentity) {
		remedy += " An earlier sluice inject may have added the entry; if these clients had no access before the migration, just remove it."
	}
	return remedy
}
