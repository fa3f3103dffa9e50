package sluice.acl

# METADATA
# title: An ACL uses a pattern type that is only valid in filters
# description: |
#   The pattern types match and any can only be used to search for ACLs. Kafka rejects an ACL
#   whose pattern type is not literal or prefixed.
# custom:
#   rule: acl/pattern-is-a-filter
#   severity: error
#   subjects: [acl]
#   modes: [sidecar, ambient, none]
#   about: [resource, resource_name]
#   symptom: |
#     A '--resource-pattern-type' value of 'MATCH' is not valid when adding acls.
#     patternType must not be ANY
#   signs:
#     - 'A ''--resource-pattern-type'' value of ''...'' is not valid when adding acls'
#     - 'patternType must not be'
#   cause: Koperator's KafkaUser CRD accepts both values, although neither works.
#   fix: Set the pattern type to literal or prefixed.
#   versions: Kafka 2.0 and later.
#   source: https://kafka.apache.org/documentation/#security_authz_cli
findings contains {
	"rule": "acl/pattern-is-a-filter",
	"fact": "pattern",
	"message": sprintf("Kafka rejects this ACL on %s %s: its pattern type is only valid in filters", [input.resource, input.resource_name]),
} if {
	input.pattern == "filter"
}
