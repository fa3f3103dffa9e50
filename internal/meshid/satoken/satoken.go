// Package satoken names the clients that authenticate with a Kubernetes service account token over
// OAUTHBEARER, the alternative to mesh identity.
package satoken

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
)

const prefix = "User:system:serviceaccount:"

// Principal returns the Kafka principal of a service account's token, which is its subject claim.
func Principal(namespace, name string) string { return prefix + namespace + ":" + name }

// Account is the inverse of Principal.
func Account(principal string) (namespace, name string, ok bool) {
	rest, ok := strings.CutPrefix(principal, prefix)
	namespace, name, _ = strings.Cut(rest, ":")
	if !ok || !identity.IsAccount(namespace+"/"+name) {
		return "", "", false
	}
	return namespace, name, true
}

// Identity selects the principals under which Roles grant to a service account. Empty means Mesh.
type Identity string

// The values of Identity.
const (
	Mesh  Identity = "mesh"
	Token Identity = "token"
	Both  Identity = "both"
)

// IdentityOf returns the value for the listeners that a Kafka cluster has.
func IdentityOf(mesh, tokens bool) Identity {
	switch {
	case tokens && mesh:
		return Both
	case tokens:
		return Token
	default:
		return Mesh
	}
}

// HasTokens reports whether it includes the principals of tokens.
func (i Identity) HasTokens() bool { return i == Token || i == Both }

// Naming returns the functions for a service account's first and second principal. also may be nil.
func (i Identity) Naming(mesh func(namespace, name string) string) (first, also func(namespace, name string) string) {
	switch i {
	case Token:
		return Principal, nil
	case Both:
		return mesh, Principal
	default:
		return mesh, nil
	}
}

// IsMounted reports whether a pod has a projected token for one of the audiences.
func IsMounted(pod *document.Node, audiences []string) bool {
	return slices.ContainsFunc(pod.At("spec", "volumes").Items(), func(volume *document.Node) bool {
		return slices.ContainsFunc(volume.At("projected", "sources").Items(), func(source *document.Node) bool {
			return slices.Contains(audiences, source.At("serviceAccountToken", "audience").Text())
		})
	})
}
