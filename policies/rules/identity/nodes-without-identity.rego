package sluice.identity

# METADATA
# title: The authorizer denies the cluster's own nodes
# description: |
#   Brokers and controllers need permissions just like clients. Over plaintext, or TLS without
#   client certificates, they see each other as User:ANONYMOUS, which has no permissions.
# custom:
#   rule: identity/nodes-without-identity
#   severity: error
#   subjects: [broker, controller]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     org.apache.kafka.common.errors.AuthorizerNotReadyException
#     org.apache.kafka.common.errors.ClusterAuthorizationException: Request ... is not authorized.
#     Principal = User:ANONYMOUS is Denied operation = CLUSTER_ACTION from host = 127.0.0.6 on resource = Cluster:LITERAL:kafka-cluster
#   signs:
#     - 'ClusterAuthorizationException: Request ... is not authorized'
#   cause: |
#     A KRaft node loads ACLs from the quorum. Until the quorum forms, only super.users applies;
#     ACLs and allow.everyone.if.no.acl.found do not. Controllers then log
#     AuthorizerNotReadyException and never elect a leader. If a quorum does form, brokers fail
#     to register or replicate. The rule only checks KRaft clusters, because ZooKeeper may
#     already hold ACLs for User:ANONYMOUS. Denials are in the authorizer log:
#     /opt/kafka/logs/kafka-authorizer.log in the Apache image, or the console in the Confluent
#     image if KAFKA_LOG4J_LOGGERS includes kafka.authorizer.logger=INFO.
#   fix: |
#     Give brokers and controllers an identity and add it to super.users. Annotate the pods with
#     sluice.dev/principal-builder: enforce, or enable SASL or TLS with ssl.client.auth=required
#     on the listeners in inter.broker.listener.name and controller.listener.names. Do not make
#     User:ANONYMOUS a super user, because that gives every client full access. If the pods
#     already have the annotation, the finding identity/requested-but-skipped or
#     identity/would-be-lost has the reason.
#   versions: All Kafka versions, in KRaft mode.
#   source: https://kafka.apache.org/documentation/#security_authz
findings contains {
	"rule": "identity/nodes-without-identity",
	"fact": "nodes_known",
	"message": "ACLs are enabled, but brokers connect to each other as User:ANONYMOUS, which has no permissions",
} if {
	input.nodes_known == "no"
	input.authorizer == "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
	input.super_users != "unknown"
	input.super_users_anonymous == false
	input.allow_everyone == "no"
	input.super_user_spiffe == ""
}

findings contains {
	"rule": "identity/nodes-without-identity",
	"fact": "controllers_known",
	"message": "controllers connect to each other as User:ANONYMOUS and cannot elect a leader: allow.everyone.if.no.acl.found only applies after an election",
} if {
	input.controllers_known == "no"
	input.authorizer == "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
	input.super_users != "unknown"
	input.super_users_anonymous == false
	input.allow_everyone == "yes"
	input.super_user_spiffe == ""
	input.voters > 1
}
