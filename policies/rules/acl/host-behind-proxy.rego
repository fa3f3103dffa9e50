package sluice.acl

# METADATA
# title: An ACL matches a client address that brokers never see
# description: |
#   The ACL is restricted to one host. Behind istio-proxy, brokers see every client as
#   127.0.0.6, so the ACL matches either no client or all of them.
# custom:
#   rule: acl/host-behind-proxy
#   severity: warning
#   subjects: [acl]
#   modes: [sidecar]
#   about: [permission, resource, resource_name, pattern, host, operation]
#   symptom: |
#     org.apache.kafka.common.errors.TopicAuthorizationException: Not authorized to access topics: [orders]
#     Principal = User:alice is Denied operation = READ from host = 127.0.0.6 on resource = Topic:LITERAL:orders
#   cause: |
#     istio-proxy opens its own connections to the broker. Allow and Deny ACLs for a client's
#     address never match, and an ACL for 127.0.0.6 matches every client. The rule only applies
#     to namespaces that are known to be in the mesh. Denials are in the authorizer log:
#     /opt/kafka/logs/kafka-authorizer.log in the Apache image, or the console in the Confluent
#     image if KAFKA_LOG4J_LOGGERS includes kafka.authorizer.logger=INFO.
#   fix: |
#     Set the host to * and restrict clients with an AuthorizationPolicy. istio-proxy sees real
#     client addresses and service accounts.
#   versions: All Kafka versions, behind a sidecar.
#   source: https://istio.io/latest/docs/ops/deployment/application-requirements/
findings contains {
	"rule": "acl/host-behind-proxy",
	"fact": "host",
	"message": sprintf("behind istio-proxy, brokers see every client as 127.0.0.6, so an ACL for %s does not work as intended", [input.host]),
} if {
	input.namespace_in_mesh == "yes"
	input.host != "*"
}
