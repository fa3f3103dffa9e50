package sluice.acl

# METADATA
# title: An ACL is redundant
# description: |
#   Another ACL grants the same principal the same or broader access. This ACL has no effect,
#   and deleting it does not revoke the permission.
# custom:
#   rule: acl/redundant-grant
#   severity: info
#   subjects: [acl]
#   modes: [sidecar, ambient, none]
#   about: [resource, resource_name, pattern, void_operations]
#   symptom: |
#     Principal = User:alice is Allowed operation = READ from host = 127.0.0.6 on resource = Topic:LITERAL:orders for request = Fetch with resourceRefCount = 1 based on rule MatchingAcl(acl=StandardAcl(resourceType=TOPIC, resourceName=*, patternType=LITERAL, principal=User:alice, host=*, operation=READ, permissionType=ALLOW))
#   cause: |
#     One of the two ACLs was added without removing the other. The log line shows the ACL that
#     matched. Kafka logs the symptom only when kafka.authorizer.logger is set to DEBUG.
#   fix: |
#     Remove the broader ACL if the narrower one is enough for the client. Otherwise remove this
#     one.
#   versions: All Kafka versions. The log line is from StandardAuthorizer (KRaft).
#   source: https://kafka.apache.org/documentation/#security_authz_primitives
findings contains {
	"rule": "acl/redundant-grant",
	"fact": "operation",
	"message": sprintf("a broader ACL already allows %s on %s %s", [input.void_operations, input.resource, input.resource_name]),
} if {
	input.void_by == "allow"
	input.void_operations != ""
	input.written_twice == false
}

findings contains {
	"rule": "acl/redundant-grant",
	"fact": "operation",
	"message": sprintf("this principal is granted %s on %s %s twice", [input.void_operations, input.resource, input.resource_name]),
} if {
	input.written_twice == true
	input.void_operations != ""
}
