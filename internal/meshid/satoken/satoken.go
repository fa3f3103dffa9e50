// Package satoken names the clients that authenticate with a Kubernetes service account token over
// OAUTHBEARER, the alternative to mesh identity.
package satoken

// Principal returns the Kafka principal of a service account's token, which is its subject claim.
func Principal(namespace, name string) string {
	return "User:system:serviceaccount:" + namespace + ":" + name
}
