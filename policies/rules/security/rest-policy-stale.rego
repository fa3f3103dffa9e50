package sluice.security

# METADATA
# title: The policy of a REST API no longer fits its server
# description: |
#   The policy was printed for another value of kafka.sluice.dev/role-namespaces, so the wrong teams'
#   RoleBindings count. Or its EnvoyFilter is missing, so it denies every client.
# custom:
#   rule: security/rest-policy-stale
#   severity: warning
#   subjects: [rest-api]
#   modes: [sidecar, ambient, none]
#   about: [rest_resource]
#   since: "0.4"
#   proves: open-access
#   symptom: |
#     [2026-12-29T10:15:02.114Z] "GET /connectors/shop.archive/status HTTP/1.1" 403 - rbac_access_denied_matched_policy[ns[kafka]-policy[connect-rest-api]-rule[2]] - "-" 0 19 0
#   cause: |
#     The controller reads no pods, and changes only the rules of a policy. It takes the list of
#     namespaces from the policy's annotation, and cannot create or replace an EnvoyFilter.
#   fix: |
#     Print both objects again with sluice companions, and apply them. Pass the output of sluice context
#     export with --context-file, so that an enforced policy stays enforced.
#   versions: All versions of Kafka Connect, Confluent Schema Registry and Apicurio Registry.
#   source: https://istio.io/latest/docs/reference/config/security/authorization-policy/
findings contains {
	"rule": "security/rest-policy-stale",
	"fact": "rest_policy_stale",
	"message": input.rest_policy_stale,
} if {
	input.subject == "rest-api"
	input.rest_policy_stale != ""
}
