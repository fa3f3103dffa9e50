package sluice.acl

# METADATA
# title: An ACL grants access to User:ANONYMOUS
# description: |
#   Kafka treats every unauthenticated client as User:ANONYMOUS. Behind istio-proxy, that
#   includes all clients of a plaintext listener, regardless of the service account that the
#   mesh verified.
# custom:
#   rule: acl/anonymous-principal
#   severity: warning
#   subjects: [acl]
#   modes: [sidecar, ambient, none]
#   about: [resource, resource_name, pattern, host, operation]
#   symptom: |
#     Principal = User:ANONYMOUS is Allowed operation = WRITE from host = 127.0.0.6 on resource = Topic:LITERAL:orders for request = Produce with resourceRefCount = 1 based on rule MatchingAcl(acl=StandardAcl(resourceType=TOPIC, resourceName=orders, patternType=LITERAL, principal=User:ANONYMOUS, host=*, operation=WRITE, permissionType=ALLOW))
#     operation = WRITE on resource = ResourcePattern(resourceType=TOPIC, name=orders, patternType=LITERAL) from host = 127.0.0.6 is ALLOW based on acl = User:ANONYMOUS has ALLOW permission for operations: WRITE from hosts: *
#   signs:
#     - 'principal=User:ANONYMOUS, host=..., permissionType=ALLOW'
#     - 'is ALLOW based on acl = User:ANONYMOUS has ALLOW permission'
#   cause: |
#     The ACL was typically added for one client that could not authenticate, but it applies to
#     all of them. Kafka logs the symptom only when kafka.authorizer.logger is set to DEBUG.
#   fix: |
#     Authenticate clients and grant the permission to a named principal. Use mesh identity
#     (annotate the broker pods with sluice.dev/principal-builder: enforce), TLS client
#     certificates, or SASL.
#   versions: >-
#     All Kafka versions. The first log line is from StandardAuthorizer (KRaft), the second from
#     AclAuthorizer (ZooKeeper, up to Kafka 3.9).
#   source: https://kafka.apache.org/documentation/#security_authz_primitives
findings contains {
	"rule": "acl/anonymous-principal",
	"fact": "principal",
	"message": sprintf("this ACL grants every unauthenticated client access to %s %s", [input.resource, input.resource_name]),
} if {
	input.principal_kind == "anonymous"
	input.permission == "allow"
}
