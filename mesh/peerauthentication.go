package mesh

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// Inbound is a pod port that receives connections.
type Inbound struct {
	// Namespace and Labels describe the pod.
	Namespace string
	Labels    *document.Node
	// Port is the container port, not the Service port.
	Port int
}

// PeerTLS is the mTLS mode that a port requires of clients.
type PeerTLS struct {
	// Mode is STRICT, PERMISSIVE or DISABLE.
	Mode string
	// Policy is the applicable PeerAuthentication, and Node is the field that sets the mode. Both
	// are empty for the mesh default.
	Policy surroundings.Object
	Node   *document.Node
}

// PeerMode returns the mTLS mode that PeerAuthentications set for a port. Absent means that none
// applies, so the port accepts both mTLS and plaintext.
//
// Istio uses the policy that selects the pod, then the namespace-wide policy, then that of the root
// namespace, where it ignores policies with a selector. Within a level, the oldest wins
// (ComposePeerAuthentication in pilot/pkg/security/authn).
func PeerMode(ctx context.Context, state surroundings.Surroundings, in Inbound) (PeerTLS, surroundings.Knowledge) {
	levels, complete := peerPolicies(ctx, state, in)
	port := strconv.Itoa(in.Port)
	for i, policies := range levels {
		for _, path := range [][]string{{"spec", "portLevelMtls", port, "mode"}, {"spec", "mtls", "mode"}} {
			if i > 0 && path[1] == "portLevelMtls" {
				continue // portLevelMtls applies only in policies with a selector
			}
			found, known := oldestMode(policies, path)
			if known != surroundings.Absent {
				return found, known
			}
		}
	}
	if !complete || state.Mesh(ctx).RootNamespace == "" {
		return PeerTLS{}, surroundings.Unknown
	}
	return PeerTLS{Mode: "PERMISSIVE"}, surroundings.Absent
}

// peerPolicies returns the applicable policies at the workload, namespace and mesh levels. complete
// is false if there may be more.
func peerPolicies(ctx context.Context, state surroundings.Surroundings, in Inbound) (levels [3][]surroundings.Object, complete bool) {
	root := state.Mesh(ctx).RootNamespace
	own, complete := state.Objects(ctx, surroundings.PeerAuthentication, in.Namespace)
	for _, policy := range own {
		selector := policy.Root.At("spec", "selector", "matchLabels")
		switch {
		case len(selector.Entries()) == 0 && in.Namespace != root:
			levels[1] = append(levels[1], policy)
		case in.Namespace != root && surroundings.HasLabels(in.Labels, selector):
			levels[0] = append(levels[0], policy)
		}
	}
	ofMesh, known := state.Objects(ctx, surroundings.PeerAuthentication, root)
	for _, policy := range ofMesh {
		if len(policy.Root.At("spec", "selector", "matchLabels").Entries()) == 0 {
			levels[2] = append(levels[2], policy)
		}
	}
	return levels, complete && known
}

// oldestMode returns the mode set by the oldest policy. If the policies conflict and their order is
// unknown, it returns Unknown and one of them.
func oldestMode(policies []surroundings.Object, path []string) (PeerTLS, surroundings.Knowledge) {
	if len(policies) == 0 {
		return PeerTLS{}, surroundings.Absent
	}
	first, certain := oldest(policies, func(policy surroundings.Object) string { return policy.Root.At(path...).Text() })
	if !certain {
		return PeerTLS{Policy: first}, surroundings.Unknown
	}
	node := first.Root.At(path...)
	if mode := node.Text(); mode != "" && mode != "UNSET" {
		return PeerTLS{mode, first, node}, surroundings.Found
	}
	return PeerTLS{}, surroundings.Absent
}

// oldest returns the oldest object. certain is false if the objects have different values and some
// lack a creation timestamp.
func oldest(objects []surroundings.Object, value func(surroundings.Object) string) (first surroundings.Object, certain bool) {
	first = slices.MinFunc(objects, func(a, b surroundings.Object) int { return cmp.Compare(age(a), age(b)) })
	return first, age(first) != "" || !slices.ContainsFunc(objects, func(other surroundings.Object) bool { return value(other) != value(first) })
}

// age returns an object's creation timestamp as a sortable string, or "" if it has not been created
// yet.
func age(object surroundings.Object) string {
	return object.Root.At("metadata", "creationTimestamp").Text()
}
