package workload

import "github.com/sluice-dev/sluice/document"

// proxyUser is the UID and GID of Istio's proxy.
const proxyUser = 1337

// EitherSecurity returns a field of the container's securityContext, falling back to the pod's.
func EitherSecurity(pod, container *document.Node, keys ...string) *document.Node {
	if own := container.Get("securityContext").At(keys...); own != nil && own.Kind != document.Null {
		return own
	}
	return pod.At("spec", "securityContext").At(keys...)
}

// RunsAsProxy returns the field that makes a container run with the proxy's UID or GID, or nil.
// Istio does not redirect such a container's outbound traffic.
func RunsAsProxy(pod, container *document.Node) *document.Node {
	for _, field := range []string{"runAsUser", "runAsGroup"} {
		node := EitherSecurity(pod, container, field)
		if number, ok := node.Int(); ok && number == proxyUser {
			return node
		}
	}
	return nil
}
