package sluice.acl

# METADATA
# title: A Deny ACL overrides this Allow ACL
# description: |
#   Another ACL denies the same principal the operations that this one allows. Deny always
#   overrides Allow, regardless of order.
# custom:
#   rule: acl/void-grant
#   severity: warning
#   subjects: [acl]
#   modes: [sidecar, ambient, none]
#   about: [resource, resource_name, pattern, void_operations]
#   symptom: |
#     Principal = User:alice is Denied operation = WRITE from host = 127.0.0.6 on resource = Topic:LITERAL:orders for request = Produce with resourceRefCount = 1 based on rule MatchingAcl(acl=StandardAcl(resourceType=TOPIC, resourceName=*, patternType=LITERAL, principal=User:alice, host=*, operation=WRITE, permissionType=DENY))
#     operation = WRITE on resource = ResourcePattern(resourceType=TOPIC, name=orders, patternType=LITERAL) from host = 127.0.0.6 is DENY based on acl = User:alice has DENY permission for operations: WRITE from hosts: *
#   signs:
#     - 'Principal = ... is Denied ... based on rule MatchingAcl('
#     - 'is DENY based on acl ='
#   cause: |
#     The ACLs were written at different times, or the Deny is broader than intended. The log
#     line shows the Deny that matched. Denials are in the authorizer log:
#     /opt/kafka/logs/kafka-authorizer.log in the Apache image, or the console in the Confluent
#     image if KAFKA_LOG4J_LOGGERS includes kafka.authorizer.logger=INFO.
#   fix: Remove one of the two ACLs, or narrow the Deny.
#   versions: >-
#     All Kafka versions. The first log line is from StandardAuthorizer (KRaft), the second from
#     AclAuthorizer (ZooKeeper, up to Kafka 3.9).
#   source: https://kafka.apache.org/documentation/#security_authz_primitives
findings contains {
	"rule": "acl/void-grant",
	"fact": "operation",
	"message": sprintf("another ACL denies this principal %s on %s %s, and Deny overrides Allow", [input.void_operations, input.resource, input.resource_name]),
} if {
	input.void_by == "deny"
	input.void_operations != ""
}
