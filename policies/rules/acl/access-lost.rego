package sluice.acl

# METADATA
# title: A change takes Kafka permissions from running workloads
# description: |
#   After this change, a principal that running workloads use lacks permissions that it has now.
#   Workloads in other namespaces are counted, but not named.
# custom:
#   rule: acl/access-lost
#   severity: warning
#   subjects: [lost-access]
#   modes: [sidecar, ambient, none]
#   about: [permissions]
#   since: "0.4"
#   proves: outage
#   symptom: |
#     org.apache.kafka.common.errors.TopicAuthorizationException: Not authorized to access topics: [orders]
#   cause: |
#     The change deletes or narrows a grant, such as a RoleBinding, a Role or a KafkaUser, and no
#     other grant gives the same access. The reviewer compares permissions before and after the
#     change. It does not know whether the workloads use them.
#   fix: |
#     If the revocation is intended, no action is needed. Otherwise apply the new grant before you
#     remove the old one. To see lost permissions in CI, run sluice acl diff.
#
#     A deny for the group acl or as the default only warns, so that it cannot block a revocation.
#     To deny such changes, name this rule in actions.rules.
#   versions: All Kafka versions.
#   source: https://kafka.apache.org/documentation/#security_authz
findings contains {
	"rule": "acl/access-lost",
	"fact": "permissions",
	"message": sprintf("%s loses %s", [input.workloads, input.permissions]),
} if {
	input.workload_count == 1
}

findings contains {
	"rule": "acl/access-lost",
	"fact": "permissions",
	"message": sprintf("%s lose %s", [input.workloads, input.permissions]),
} if {
	input.in_use == true
	input.workload_count > 1
}
