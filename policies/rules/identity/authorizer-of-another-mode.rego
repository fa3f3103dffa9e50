package sluice.identity

# METADATA
# title: The authorizer does not match the cluster's metadata mode
# description: |
#   Kafka has one authorizer for KRaft and another for ZooKeeper. With the wrong one, the node
#   fails to start or never becomes ready.
# custom:
#   rule: identity/authorizer-of-another-mode
#   severity: error
#   subjects: [broker, controller]
#   modes: [sidecar, ambient, none]
#   symptom: |
#     java.lang.ClassNotFoundException: kafka.security.authorizer.AclAuthorizer
#     java.lang.ClassNotFoundException: kafka.security.auth.SimpleAclAuthorizer
#     org.apache.kafka.common.errors.AuthorizerNotReadyException
#   signs:
#     - 'ClassNotFoundException: kafka.security.authorizer.AclAuthorizer'
#     - 'ClassNotFoundException: kafka.security.auth.SimpleAclAuthorizer'
#   cause: |
#     AclAuthorizer stores ACLs in ZooKeeper and was removed in Kafka 4. StandardAuthorizer
#     loads them from the KRaft controllers, which a ZooKeeper cluster does not have.
#     SimpleAclAuthorizer was removed in Kafka 3.
#   fix: |
#     Set authorizer.class.name on brokers and controllers to
#     org.apache.kafka.metadata.authorizer.StandardAuthorizer for KRaft, or to
#     kafka.security.authorizer.AclAuthorizer for ZooKeeper.
#   versions: All Kafka versions.
#   source: https://kafka.apache.org/documentation/#security_authz
findings contains {
	"rule": "identity/authorizer-of-another-mode",
	"fact": "authorizer",
	"message": "AclAuthorizer requires ZooKeeper, but this cluster uses KRaft; use StandardAuthorizer",
	"fix": {"set": "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
} if {
	input.authorizer == "kafka.security.authorizer.AclAuthorizer"
	input.coordination == "kraft"
}

findings contains {
	"rule": "identity/authorizer-of-another-mode",
	"fact": "authorizer",
	"message": "StandardAuthorizer requires KRaft, but this cluster uses ZooKeeper; use kafka.security.authorizer.AclAuthorizer",
	"fix": {"set": "kafka.security.authorizer.AclAuthorizer"},
} if {
	input.authorizer == "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
	input.coordination == "zookeeper"
}

findings contains {
	"rule": "identity/authorizer-of-another-mode",
	"fact": "authorizer",
	"message": sprintf("Kafka %s no longer includes SimpleAclAuthorizer", [input.kafka_version]),
} if {
	input.authorizer == "kafka.security.auth.SimpleAclAuthorizer"
	input.simple_acl_authorizer_gone == true
}
