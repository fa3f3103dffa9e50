package sluice.acl

# METADATA
# title: A principal can modify other teams' topics or groups
# description: |
#   The ACL applies to * or to a prefix of one or two characters. It lets the principal write
#   to, alter or delete other teams' topics, or reset the offsets of their consumer groups,
#   which only requires Read on the group.
# custom:
#   rule: acl/broad-change
#   severity: warning
#   subjects: [acl]
#   modes: [sidecar, ambient, none]
#   about: [resource, resource_name, pattern, host, changes]
#   symptom: |
#     Principal = User:alice is Allowed operation = WRITE from host = 127.0.0.6 on resource = Topic:LITERAL:payments for request = Produce with resourceRefCount = 1 based on rule MatchingAcl(acl=StandardAcl(resourceType=TOPIC, resourceName=*, patternType=LITERAL, principal=User:alice, host=*, operation=WRITE, permissionType=ALLOW))
#     Principal = User:alice is Allowed operation = READ from host = 127.0.0.6 on resource = Group:LITERAL:billing for request = OffsetCommit with resourceRefCount = 1 based on rule MatchingAcl(acl=StandardAcl(resourceType=GROUP, resourceName=*, patternType=LITERAL, principal=User:alice, host=*, operation=READ, permissionType=ALLOW))
#   signs:
#     - 'resourceType=TOPIC, resourceName=*, patternType=LITERAL, ..., operation=WRITE, permissionType=ALLOW'
#     - 'resourceType=GROUP, resourceName=*, patternType=LITERAL, ..., operation=READ, permissionType=ALLOW'
#   cause: |
#     A wildcard is often used as a shortcut for a list of names. It also matches
#     __consumer_offsets, __transaction_state and every other team's topics, so one compromised
#     client can modify them all. Kafka logs the symptom only when kafka.authorizer.logger is
#     set to DEBUG.
#   fix: |
#     Prefix topic and group names with their owner, such as "orders.", and grant access to that
#     prefix. Use patternType: prefix in Strimzi, or --resource-pattern-type prefixed with
#     kafka-acls.
#   versions: All Kafka versions. The log lines are from StandardAuthorizer (KRaft).
#   source: https://kafka.apache.org/documentation/#security_authz_primitives
findings contains {
	"rule": "acl/broad-change",
	"fact": "changes",
	"message": sprintf("this ACL allows %s on every %s, regardless of its owner", [input.changes, input.resource]),
} if {
	input.scope == "all"
	input.permission == "allow"
	input.origin != "role" # acl/broad-role reports the Role
	input.changes != ""
}

findings contains {
	"rule": "acl/broad-change",
	"fact": "changes",
	"message": sprintf("this ACL allows %s on every %s with prefix %q, regardless of its owner", [input.changes, input.resource, input.resource_name]),
} if {
	input.scope == "broad"
	input.permission == "allow"
	input.origin != "role" # acl/broad-role reports the Role
	input.changes != ""
}
