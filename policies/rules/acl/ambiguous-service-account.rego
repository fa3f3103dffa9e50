package sluice.acl

# METADATA
# title: A Kafka principal matches two service accounts
# description: |
#   The principal has the form NAMESPACE-ACCOUNT. Both parts can contain dashes, and this name
#   can be split to match two different namespaces.
# custom:
#   rule: acl/ambiguous-service-account
#   severity: warning
#   subjects: [acl]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     Error from server (AlreadyExists): error when creating "user.yaml": kafkausers.kafka.banzaicloud.io "team-a-billing" already exists
#   signs:
#     - 'kafkausers.kafka.banzaicloud.io "..." already exists'
#   cause: |
#     team-a-billing can mean service account billing in namespace team-a, or a-billing in
#     namespace team. Brokers log both as User:team-a-billing. Anyone who can create a service
#     account in one namespace can gain the permissions granted to the other.
#   fix: |
#     Use the service account's SPIFFE ID, such as spiffe://cluster.local/ns/team-a/sa/billing.
#     Sluice's plugin uses it as the principal name.
#   versions: All Kafka versions, with principals of this form.
#   source: https://github.com/banzaicloud/koperator/issues/334
findings contains {
	"rule": "acl/ambiguous-service-account",
	"fact": "principal",
	"message": sprintf("%s matches two service accounts: %s", [input.principal, input.ambiguous_account]),
} if {
	input.principal_kind == "named"
	input.ambiguous_account != ""
}
