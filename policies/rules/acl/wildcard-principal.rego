package sluice.acl

# METADATA
# title: An ACL grants access to all principals
# description: |
#   User:* matches every principal, including User:ANONYMOUS, which is used for
#   unauthenticated clients.
# custom:
#   rule: acl/wildcard-principal
#   severity: warning
#   subjects: [acl]
#   modes: [sidecar, ambient, none]
#   about: [resource, resource_name, pattern, host, operation]
#   symptom: |
#     Principal = User:ANONYMOUS is Allowed operation = READ from host = 127.0.0.6 on resource = Topic:LITERAL:orders for request = Fetch with resourceRefCount = 1 based on rule MatchingAcl(acl=StandardAcl(resourceType=TOPIC, resourceName=orders, patternType=LITERAL, principal=User:*, host=*, operation=READ, permissionType=ALLOW))
#     operation = READ on resource = ResourcePattern(resourceType=TOPIC, name=orders, patternType=LITERAL) from host = 127.0.0.6 is ALLOW based on acl = User:* has ALLOW permission for operations: READ from hosts: *
#   signs:
#     - 'principal=User:*, host=..., permissionType=ALLOW'
#     - 'is ALLOW based on acl = User:* has ALLOW permission'
#   cause: |
#     The ACL covers current and future clients that have no ACL of their own, and it does not
#     appear when you list a principal's ACLs. Kafka logs the symptom only when
#     kafka.authorizer.logger is set to DEBUG.
#   fix: |
#     Add ACLs for the users or service accounts that need the permission, and then remove this
#     one.
#   versions: >-
#     All Kafka versions. The first log line is from StandardAuthorizer (KRaft), the second from
#     AclAuthorizer (ZooKeeper, up to Kafka 3.9).
#   source: https://kafka.apache.org/documentation/#security_authz_primitives
findings contains {
	"rule": "acl/wildcard-principal",
	"fact": "principal",
	"message": sprintf("this ACL grants every client access to %s %s, including unauthenticated clients", [input.resource, input.resource_name]),
} if {
	input.principal_kind == "everyone"
	input.permission == "allow"
}
