package pipeline

import "github.com/sluice-dev/sluice/facts/pods"

// IdentityOn returns the identity that the member has on a listener, which need not exist yet.
func (m *Member) IdentityOn(listener *pods.ClientListener) ClientIdentity {
	if m.client == nil {
		return ClientIdentity{Because: "it has no pod to inspect"}
	}
	return Arrive(m.client, listener, nil)
}
