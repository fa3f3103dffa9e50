package sluice.identity

# METADATA
# title: Resources without ACLs are open to all clients
# description: |
#   With allow.everyone.if.no.acl.found=true, any client can use a topic, a group or the
#   cluster resource until the first ACL is created for it.
# custom:
#   rule: identity/everyone-without-acl
#   severity: warning
#   subjects: [broker, controller]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     [StandardAuthorizer 1] set super.users=User:kafka, default result=ALLOWED
#     Principal = User:ANONYMOUS is Allowed operation = ALTER from host = 127.0.0.6 on resource = Cluster:LITERAL:kafka-cluster for request = CreateAcls with resourceRefCount = 1 based on rule DefaultAllow
#     No acl found for resource ResourcePattern(resourceType=TOPIC, name=orders, patternType=LITERAL), authorized = true
#   signs:
#     - 'set super.users=..., default result=ALLOWED'
#     - 'based on rule DefaultAllow'
#     - 'No acl found for resource ..., authorized = true'
#   cause: |
#     New topics have no ACLs, and the cluster resource often has none either. A client that can
#     alter the cluster can grant itself any permission. This includes unauthenticated clients.
#   fix: |
#     Create the ACLs that clients need, and then remove allow.everyone.if.no.acl.found. To find
#     resources that still have no ACL, set kafka.authorizer.logger to DEBUG and search for
#     "based on rule DefaultAllow" (StandardAuthorizer, KRaft) or "No acl found for resource"
#     (AclAuthorizer, ZooKeeper). The Apache image writes this log to
#     /opt/kafka/logs/kafka-authorizer.log.
#   versions: >-
#     All Kafka versions. The first two log lines are from StandardAuthorizer (KRaft), the last
#     from AclAuthorizer (ZooKeeper, up to Kafka 3.9).
#   source: https://kafka.apache.org/documentation/#security_authz
findings contains {
	"rule": "identity/everyone-without-acl",
	"fact": "allow_everyone",
	"message": "allow.everyone.if.no.acl.found is true: any client can use resources without ACLs, including the cluster resource",
} if {
	input.allow_everyone == "yes"
	input.authorizer != ""
	input.authorizer != "unknown"
}
