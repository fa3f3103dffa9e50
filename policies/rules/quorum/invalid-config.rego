package sluice.quorum

# METADATA
# title: A broker or controller cannot start with its config
# description: |
#   Kafka validates its listeners, roles, voters and node ID at startup, and exits if they do not
#   fit together. Sluice repeats these checks, for each pod of a StatefulSet. It also reports
#   replicas that share a node ID. A check that depends on a value that Sluice cannot read is left
#   out, and so are the pods of an operator. A node without any ID is only a warning, because the
#   ID differs for each pod and an overlay or another webhook may add it.
# custom:
#   rule: quorum/invalid-config
#   severity: error
#   subjects: [broker, controller]
#   modes: [sidecar, ambient, none]
#   about: [rejected_property]
#   since: "0.3"
#   proves: outage
#   symptom: |
#     java.lang.IllegalArgumentException: requirement failed: inter.broker.listener.name must be a listener name defined in advertised.listeners. The valid options based on currently configured listeners are CLIENT
#   signs:
#     - 'inter.broker.listener.name must be a listener name defined in'
#   cause: |
#     Typical causes are a listener that is missing from listener.security.protocol.map, no
#     inter.broker.listener.name although no listener is named PLAINTEXT, and an overlay that raises
#     the number of replicas without changing node.id or the voters. Kubernetes expands $(NAME) in
#     env, but not ${NAME}, which reaches Kafka as it is.
#   fix: |
#     Change the property that the finding names. To give each pod of a StatefulSet its own ID, take
#     KAFKA_NODE_ID from the label apps.kubernetes.io/pod-index.
#   versions: All Kafka versions. The checks are compared with those of Kafka 3.9 and 4.3.
#   source: https://kafka.apache.org/documentation/#brokerconfigs
findings contains {
	"rule": "quorum/invalid-config",
	"fact": "rejected_property",
	"message": sprintf("%s cannot start: %s", [input.container, input.rejection]),
} if {
	input.lacks_node_id == false
	input.rejected_property != ""
}

findings contains {
	"rule": "quorum/invalid-config",
	"fact": "rejected_property",
	"severity": "warning",
	"message": sprintf("%s cannot start as written: %s", [input.container, input.rejection]),
} if {
	input.lacks_node_id == true
}
