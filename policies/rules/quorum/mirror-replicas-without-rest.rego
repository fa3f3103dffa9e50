package sluice.quorum

# METADATA
# title: MirrorMaker's replicas cannot reach their leader
# description: |
#   In a dedicated MirrorMaker 2 with several replicas, a connector that runs on a follower must
#   send its task configs to the leader. Without the internal REST server it cannot, so new
#   topics, partitions and groups are not mirrored.
# custom:
#   rule: quorum/mirror-replicas-without-rest
#   severity: warning
#   subjects: [mirror]
#   modes: [sidecar, ambient, none]
#   since: "0.2"
#   proves: risk
#   symptom: |
#     This worker is not able to communicate with the leader of the cluster, which is required for dynamically-reconfiguring connectors.
#   signs:
#     - 'This worker is not able to communicate with the leader of the cluster'
#   cause: |
#     dedicated.mode.enable.internal.rest defaults to false. The failure depends on which replica
#     runs the connector, so it can first appear after a restart. MirrorMaker on a Connect cluster,
#     as with Strimzi, always has a REST server.
#   fix: |
#     Run one replica, or set dedicated.mode.enable.internal.rest=true, without a flow's prefix.
#     The replicas then connect to each other's pod IPs on port 8083. With sidecars and STRICT
#     mTLS, that needs a headless Service that lists the port.
#   versions: Dedicated MirrorMaker 2. The setting exists since Kafka 3.5; earlier versions ignore it.
#   source: https://issues.apache.org/jira/browse/KAFKA-9981
findings contains {
	"rule": "quorum/mirror-replicas-without-rest",
	"fact": "internal_rest",
	"message": "MirrorMaker has several replicas without dedicated.mode.enable.internal.rest, so it may not mirror new topics and partitions",
} if {
	input.internal_rest == "no"
}

findings contains {
	"rule": "quorum/mirror-replicas-without-rest",
	"fact": "internal_rest",
	"message": "MirrorMaker has several replicas, but its version has no internal REST server, so it may not mirror new topics and partitions",
	"advice": "Run one replica, or upgrade MirrorMaker and set dedicated.mode.enable.internal.rest=true.",
} if {
	input.internal_rest == "unsupported"
}

findings contains {
	"rule": "quorum/mirror-replicas-without-rest",
	"fact": "internal_rest",
	"severity": "info",
	"message": "it is unknown whether MirrorMaker's replicas can reach their leader, because its config cannot be fully read",
	"advice": "Make sure that dedicated.mode.enable.internal.rest is true. For Sluice to check it, write the config without variables, and include its ConfigMap in the checked files or in --context-file.",
} if {
	input.internal_rest == "unknown"
}

findings contains {
	"rule": "quorum/mirror-replicas-without-rest",
	"fact": "internal_rest",
	"severity": "info",
	"message": "it is unknown whether MirrorMaker's replicas can reach their leader, because its Kafka version is unknown and versions before 3.5 ignore dedicated.mode.enable.internal.rest",
	"advice": "Make sure that the image has Kafka 3.5 or later, or run one replica. For Sluice to check it, use an image tag with Kafka's version, such as kafka-4.1.0.",
} if {
	input.internal_rest == "unknown-version"
}
