// Package guardpolicy holds the strings by which the installer recognizes the
// ValidatingAdmissionPolicies that package webhook generates. Policies from earlier releases
// contain them too, so they must not change.
package guardpolicy

const (
	// IdentityRequired names the policy, and its binding, that denies mesh-identity brokers
	// which the webhook did not patch.
	IdentityRequired = "sluice-identity-required"

	// NotReviewedPrefix starts the message about a pod that was created without the webhook.
	NotReviewedPrefix = "Sluice did not see the pod"
)
