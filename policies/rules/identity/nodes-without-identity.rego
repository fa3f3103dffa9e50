package sluice.identity

# METADATA
# title: ACLs refuse the brokers themselves
# description: |
#   Brokers and controllers need rights, as clients do. In plaintext, or in TLS without
#   client certificates, they are User:ANONYMOUS to each other, which has none.
# custom:
#   rule: identity/nodes-without-identity
#   severity: error
#   subjects: [broker, controller]
#   symptom: |
#     org.apache.kafka.common.errors.AuthorizerNotReadyException
#     org.apache.kafka.common.errors.ClusterAuthorizationException: Request ... is not authorized.
#     Principal = User:ANONYMOUS is Denied operation = CLUSTER_ACTION from host = 127.0.0.6 on resource = Cluster:LITERAL:kafka-cluster
#   signs:
#     - 'ClusterAuthorizationException: Request ... is not authorized'
#   cause: |
#     A KRaft node gets its ACLs from the quorum. Before there is one only super.users counts:
#     no ACL helps, and neither does allow.everyone.if.no.acl.found. Controllers then log
#     AuthorizerNotReadyException and never elect a leader. Where there is a quorum, brokers
#     do not register, or do not replicate. With ZooKeeper the rights of User:ANONYMOUS may
#     have been written there, so the rule judges KRaft alone. Look for refusals in the
#     authorizer's log: with Apache's image that is the file
#     /opt/kafka/logs/kafka-authorizer.log; with Confluent's it is the console, once
#     KAFKA_LOG4J_LOGGERS has kafka.authorizer.logger=INFO.
#   fix: |
#     Give brokers and controllers an identity, and name it in super.users: annotate the pods
#     with sluice.dev/principal-builder: enforce, or use SASL, or TLS with
#     ssl.client.auth=required, on the listeners of inter.broker.listener.name and
#     controller.listener.names. Do not make User:ANONYMOUS a super user: that would give
#     every client all rights. If the pods already have the annotation, the finding
#     identity/requested-but-skipped or identity/would-be-lost has the reason.
#   versions: All versions of Kafka with KRaft.
#   source: https://kafka.apache.org/documentation/#security_authz
findings contains {
	"rule": "identity/nodes-without-identity",
	"fact": "nodes_known",
	"message": "ACLs are on, but brokers reach each other as User:ANONYMOUS, which has no rights",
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
	"message": "controllers reach each other as User:ANONYMOUS and elect no leader: allow.everyone.if.no.acl.found counts only once there is one",
} if {
	input.controllers_known == "no"
	input.authorizer == "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
	input.super_users != "unknown"
	input.super_users_anonymous == false
	input.allow_everyone == "yes"
	input.super_user_spiffe == ""
	input.voters > 1
}
