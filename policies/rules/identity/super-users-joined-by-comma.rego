package sluice.identity

# METADATA
# title: super.users has commas instead of semicolons
# description: |
#   Kafka splits super.users on semicolons, because certificate subjects contain commas. A
#   comma-separated list is parsed as a single principal.
# custom:
#   rule: identity/super-users-joined-by-comma
#   severity: error
#   subjects: [broker, controller]
#   modes: [sidecar, ambient, none]
#   about: [super_users_joined]
#   symptom: |
#     Principal = User:kafka is Denied operation = CLUSTER_ACTION from host = 127.0.0.6 on resource = Cluster:LITERAL:kafka-cluster
#   cause: |
#     Kafka silently parses "User:a,User:b" as one user named "a,User:b". Denials are in the
#     authorizer log: /opt/kafka/logs/kafka-authorizer.log in the Apache image, or the console
#     in the Confluent image if KAFKA_LOG4J_LOGGERS includes kafka.authorizer.logger=INFO.
#   fix: |
#     Separate the entries with semicolons: User:a;User:b.
#   versions: All Kafka versions, with an authorizer.
#   source: https://kafka.apache.org/documentation/#security_authz
findings contains {
	"rule": "identity/super-users-joined-by-comma",
	"fact": "super_users_joined",
	"message": sprintf("Kafka parses %q as a single principal; separate super users with semicolons", [input.super_users_joined]),
} if {
	input.super_users == "known"
	input.super_users_joined != ""
	input.authorizer != ""
}
