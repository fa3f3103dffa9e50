package install

// The installer recognizes the ValidatingAdmissionPolicies that package webhook generates by these
// strings. Policies from earlier releases contain them too, so they must not change.
const (
	// IdentityRequiredPolicy names the policy, and its binding, that denies mesh-identity brokers
	// which the webhook did not patch.
	IdentityRequiredPolicy = "sluice-identity-required"
	// NotReviewedPrefix starts the message about a pod that was created without the webhook.
	NotReviewedPrefix = "Sluice did not see the pod"
)
