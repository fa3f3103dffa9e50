package sluice.acl

# METADATA
# title: An ACL names an invalid SPIFFE ID
# description: |
#   The principal of a service account is spiffe://TRUST-DOMAIN/ns/NAMESPACE/sa/ACCOUNT. Kafka
#   compares principals literally, so an ACL for any other form never matches.
# custom:
#   rule: acl/impossible-account
#   severity: error
#   subjects: [acl]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     Principal = User:spiffe://cluster.local/ns/shop/sa/checkout is Denied operation = READ from host = 127.0.0.6 on resource = Topic:LITERAL:orders
#   cause: |
#     The ID is incomplete, or uses * to match several accounts as an AuthorizationPolicy would.
#     The only principal wildcard that Kafka supports is User:*. Denials are in the authorizer
#     log: /opt/kafka/logs/kafka-authorizer.log in the Apache image, or the console in the
#     Confluent image if KAFKA_LOG4J_LOGGERS includes kafka.authorizer.logger=INFO.
#   fix: Write one ACL per service account, using its full SPIFFE ID.
#   versions: All Kafka versions.
#   source: https://istio.io/latest/docs/concepts/security/#istio-identity
findings contains {
	"rule": "acl/impossible-account",
	"fact": "principal",
	"message": sprintf("principal %s never matches: use spiffe://TRUST-DOMAIN/ns/NAMESPACE/sa/ACCOUNT, without wildcards", [input.principal]),
} if {
	input.account == "impossible"
}
