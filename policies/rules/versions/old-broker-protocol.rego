package sluice.versions

# METADATA
# title: A broker setting blocks the upgrade to Kafka 4
# description: |
#   Kafka 4 does not support ZooKeeper. The cluster must first migrate to KRaft, which
#   requires inter-broker protocol version 3.4 or later.
# custom:
#   rule: versions/old-broker-protocol
#   severity: info
#   subjects: [broker]
#   modes: [sidecar, ambient, none]
#   since: "0.1"
#   symptom: |
#     java.lang.IllegalArgumentException: requirement failed: Cannot enable ZooKeeper migration without setting 'inter.broker.protocol.version' to 3.4 or higher
#   signs:
#     - "Cannot enable ZooKeeper migration without setting 'inter.broker.protocol.version'"
#   cause: |
#     inter.broker.protocol.version is pinned during an upgrade and often left in place. With
#     zookeeper.metadata.migration.enable, the broker then fails to start, which is an error.
#     log.message.format.version was set for consumers older than 0.11, which Kafka 4 rejects.
#   fix: |
#     Once all brokers run the new version, update or remove inter.broker.protocol.version and
#     do a rolling restart. You cannot downgrade Kafka after that. Remove
#     log.message.format.version once all consumers are upgraded.
#   versions: Kafka 3.4 to 3.9 with ZooKeeper.
#   source: https://kafka.apache.org/39/documentation.html#kraft_zk_migration
findings contains {
	"rule": "versions/old-broker-protocol",
	"fact": "old_protocol",
	"severity": "error",
	"message": sprintf("the broker fails to start: KRaft migration is enabled, but inter.broker.protocol.version is %s", [input.old_protocol_version]),
} if {
	input.old_protocol == "start"
}

findings contains {
	"rule": "versions/old-broker-protocol",
	"fact": "old_protocol",
	"message": sprintf("the cluster cannot migrate to KRaft or upgrade to Kafka 4 while inter.broker.protocol.version is %s", [input.old_protocol_version]),
} if {
	input.old_protocol == "migration"
}

findings contains {
	"rule": "versions/old-broker-protocol",
	"fact": "old_protocol",
	"message": sprintf("message format %s is only needed for clients that Kafka 4 rejects; make sure that none remain", [input.old_protocol_version]),
} if {
	input.old_protocol == "clients"
}
