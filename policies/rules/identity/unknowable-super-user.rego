package sluice.identity

# METADATA
# title: super.users lists a SPIFFE ID, but brokers do not use mesh identity
# description: |
#   The mesh identifies clients by SPIFFE ID, but istio-proxy does not pass it to the broker.
#   None of the listeners authenticates clients, so every client is User:ANONYMOUS.
# custom:
#   rule: identity/unknowable-super-user
#   severity: error
#   subjects: [broker, controller]
#   modes: [sidecar, ambient, none]
#   about: [super_user_spiffe]
#   symptom: |
#     Principal = User:ANONYMOUS is Denied operation = CLUSTER_ACTION from host = 127.0.0.6 on resource = Cluster:LITERAL:kafka-cluster
#   cause: |
#     istio-proxy terminates mTLS and forwards plaintext to the broker. No connection ever has
#     the listed principal, so the authorizer denies even the brokers themselves. Denials are in
#     the authorizer log: /opt/kafka/logs/kafka-authorizer.log in the Apache image, or the
#     console in the Confluent image if KAFKA_LOG4J_LOGGERS includes
#     kafka.authorizer.logger=INFO.
#   fix: |
#     Enable mesh identity by annotating the pods with sluice.dev/principal-builder: enforce.
#     Alternatively, use SASL or TLS with ssl.client.auth=required, and list those principals in
#     super.users.
#   versions: All Kafka versions, with an authorizer.
#   source: https://cwiki.apache.org/confluence/display/KAFKA/KIP-880
findings contains {
	"rule": "identity/unknowable-super-user",
	"fact": "super_user_spiffe",
	"message": sprintf("super user %s never matches: no listener authenticates clients, so they are all User:ANONYMOUS", [input.super_user_spiffe]),
} if {
	input.clients_known_by == "nothing"
	input.super_user_spiffe != ""
	input.principal_builder == ""
	input.authorizer != ""
	input.authorizer != "unknown"
}
