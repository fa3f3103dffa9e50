package sluice.acl

# METADATA
# title: An ACL names a service account, but brokers do not use mesh identity
# description: |
#   The mesh authenticates service accounts, but istio-proxy does not pass the identity to the
#   broker. On plaintext or password listeners, no client ever has this principal.
# custom:
#   rule: acl/unknowable-account
#   severity: error
#   subjects: [broker]
#   modes: [sidecar, ambient, none]
#   about: [unknowable_account]
#   symptom: |
#     org.apache.kafka.common.errors.TopicAuthorizationException: Not authorized to access topics: [orders]
#     Principal = User:ANONYMOUS is Denied operation = WRITE from host = 127.0.0.6 on resource = Topic:LITERAL:orders
#   cause: |
#     Kafka accepts any principal name in an ACL. The application connects as User:ANONYMOUS or
#     as its SASL user, and is denied. Denials are in the authorizer log:
#     /opt/kafka/logs/kafka-authorizer.log in the Apache image, or the console in the Confluent
#     image if KAFKA_LOG4J_LOGGERS includes kafka.authorizer.logger=INFO.
#   fix: |
#     Enable mesh identity by annotating the broker pods with sluice.dev/principal-builder:
#     enforce. Alternatively, write the ACL for the principal that the application authenticates
#     as.
#   versions: All Kafka versions.
#   source: https://cwiki.apache.org/confluence/display/KAFKA/KIP-880
findings contains {
	"rule": "acl/unknowable-account",
	"fact": "unknowable_account",
	"message": sprintf("this ACL for %s never matches: no listener of %s uses mesh identity", [input.unknowable_account, input.container]),
} if {
	input.principal_builder == ""
	input.unknowable_account != ""
	input.super_user_spiffe == ""
}
