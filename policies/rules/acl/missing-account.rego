package sluice.acl

# METADATA
# title: An ACL names a service account that does not exist
# description: |
#   The namespace has no such service account. The intended application is denied, and anyone
#   who later creates an account with that name gets the permission.
# custom:
#   rule: acl/missing-account
#   severity: warning
#   subjects: [acl]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     org.apache.kafka.common.errors.TopicAuthorizationException: Not authorized to access topics: [orders]
#     Principal = User:spiffe://cluster.local/ns/shop/sa/checkout is Denied operation = READ from host = 127.0.0.6 on resource = Topic:LITERAL:orders
#   cause: |
#     The name is misspelled, or the application was moved or removed. An operator may also
#     create the account later. Manifests rarely include every service account, so the rule only
#     checks namespaces whose accounts were listed from the cluster. To enable it, pass the
#     output of `sluice context export` or `kubectl get serviceaccounts -o yaml` to
#     `sluice check` with --context-file.
#   fix: |
#     Use the service account from spec.serviceAccountName of the application's pods. Delete the
#     ACLs of applications that no longer exist.
#   versions: All Kafka versions, with an authorizer.
#   source: https://istio.io/latest/docs/concepts/security/#istio-identity
findings contains {
	"rule": "acl/missing-account",
	"fact": "principal",
	"message": sprintf("principal %s refers to a service account that does not exist", [input.principal]),
} if {
	input.account_exists == "no"
}
