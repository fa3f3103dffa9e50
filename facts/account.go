package facts

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// AccountExists reports whether a service account exists. It returns No only if the cluster state
// has a complete list of the namespace's accounts, or has a cluster-wide list and the namespace is
// not in it.
func AccountExists(ctx context.Context, namespace, name string, state surroundings.Surroundings) mesh.Answer {
	_, known := state.Namespace(ctx, namespace)
	switch {
	case slices.Contains(state.NamespacesWith(surroundings.ServiceAccount, name), namespace):
		return mesh.Yes
	case listsAccounts(ctx, namespace, state), known != surroundings.Found && listsAccounts(ctx, "kube-system", state):
		return mesh.No
	default:
		return mesh.Unknown
	}
}

// listsAccounts reports whether the cluster state has all service accounts of a namespace.
// Kubernetes creates the default account itself, so one with a UID must come from a cluster
// listing.
func listsAccounts(ctx context.Context, namespace string, state surroundings.Surroundings) bool {
	account, known := state.Object(ctx, surroundings.ServiceAccount, namespace, "default")
	return known == surroundings.Found && account.Root.At("metadata", "uid") != nil
}
