package sluice.quorum

# METADATA
# title: MirrorMaker does not sync consumer offsets
# description: |
#   After a failover, consumer groups have no offsets on the target. By default they then skip
#   every record that they had not read yet, or with auto.offset.reset=earliest read all again.
# custom:
#   rule: quorum/mirror-without-offset-sync
#   severity: warning
#   subjects: [mirror]
#   modes: [sidecar, ambient, none]
#   since: "0.2"
#   proves: risk
#   symptom: |
#     sync.group.offsets.enabled = false
#   cause: |
#     sync.group.offsets.enabled defaults to false. The sync also needs a running checkpoint
#     connector, and emit.checkpoints.enabled and emit.offset-syncs.enabled, which default to true.
#     The source and checkpoint connectors must have the same offset-syncs.topic.location,
#     replication.policy.class and replication.policy.separator. The severity is info if topics
#     are renamed, because such a mirror is often not a standby.
#   fix: |
#     Set sync.group.offsets.enabled to true, and give MirrorMaker Read on the groups and their
#     topics in the target. In a KafkaMirrorMaker2, it belongs in checkpointConnector.config. If
#     consumers never move to the target, or translate offsets with RemoteClusterUtils, waive the
#     rule. See docs/failover.md.
#   versions: MirrorMaker 2. The setting exists since Kafka 2.7.
#   source: https://kafka.apache.org/documentation/#georeplication
findings contains {
	"rule": "quorum/mirror-without-offset-sync",
	"fact": "syncs_offsets",
	"message": sprintf("MirrorMaker does not sync consumer offsets from %s to %s, so groups lose their position in a failover; %s", [input.source, input.target, input.offsets_need]),
} if {
	input.syncs_offsets == "no"
	input.keeps_names == true
}

findings contains {
	"rule": "quorum/mirror-without-offset-sync",
	"fact": "syncs_offsets",
	"severity": "info",
	"message": sprintf("MirrorMaker does not sync consumer offsets from %s to %s, so groups lose their position in a failover; %s", [input.source, input.target, input.offsets_need]),
} if {
	input.syncs_offsets == "no"
	input.keeps_names == false
}

findings contains {
	"rule": "quorum/mirror-without-offset-sync",
	"fact": "syncs_offsets",
	"severity": "info",
	"message": sprintf("it is unknown whether MirrorMaker syncs consumer offsets; %s", [input.offsets_need]),
	"advice": "This matters on a standby. For Sluice to check it, use an image tag with Kafka's version, write the config without variables, and include its ConfigMap in the checked files or in --context-file.",
} if {
	input.syncs_offsets == "unknown"
}
