package sluice.acl

# METADATA
# title: An ACL grants access to the default service account
# description: |
#   Pods that do not set serviceAccountName run as the default service account of their
#   namespace. This ACL applies to all of them.
# custom:
#   rule: acl/default-account
#   severity: warning
#   subjects: [acl]
#   modes: [sidecar, ambient, none]
#   about: [resource, resource_name, pattern, host, operation]
#   symptom: |
#     Principal = User:spiffe://cluster.local/ns/shop/sa/default is Allowed operation = WRITE from host = 127.0.0.6 on resource = Topic:LITERAL:orders for request = Produce with resourceRefCount = 1 based on rule MatchingAcl(acl=StandardAcl(resourceType=TOPIC, resourceName=orders, patternType=LITERAL, principal=User:spiffe://cluster.local/ns/shop/sa/default, host=*, operation=WRITE, permissionType=ALLOW))
#   signs:
#     - 'principal=User:spiffe://.../sa/default, host=..., permissionType=ALLOW'
#   cause: |
#     The application had no dedicated service account when the ACL was written. Debug pods and
#     future workloads in the namespace get the same permission. Kafka logs the symptom only
#     when kafka.authorizer.logger is set to DEBUG.
#   fix: |
#     Give the application its own service account (spec.serviceAccountName), add an ACL for
#     that account, and then remove this ACL.
#   versions: >-
#     All Kafka versions, with service accounts as principals. The log line is from
#     StandardAuthorizer (KRaft).
#   source: https://kubernetes.io/docs/tasks/configure-pod-container/configure-service-account/
findings contains {
	"rule": "acl/default-account",
	"fact": "principal",
	"message": sprintf("%s matches every pod in its namespace that has no dedicated service account", [input.principal]),
} if {
	input.account == "default"
	input.permission == "allow"
}
