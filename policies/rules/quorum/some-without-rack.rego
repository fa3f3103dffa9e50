package sluice.quorum

# METADATA
# title: Only some brokers in a cluster set broker.rack
# description: |
#   Kafka spreads a partition's replicas across racks, and treats all brokers without a rack
#   as one rack. New partitions are then concentrated on a few brokers.
# custom:
#   rule: quorum/some-without-rack
#   severity: warning
#   subjects: [broker]
#   modes: [sidecar, ambient, none]
#   since: "0.1"
#   symptom: |
#     Not all brokers have rack information. Add --disable-rack-aware in command line to make replica assignment without rack information.
#   signs:
#     - 'Not all brokers have rack information'
#   cause: |
#     The brokers run in several workloads, such as one per zone, and not all of them set
#     broker.rack or the annotation sluice.dev/rack. KRaft logs no warning: if one of six
#     brokers has a rack, it gets a replica of every partition. In ZooKeeper mode,
#     kafka-topics.sh fails to create topics.
#   fix: |
#     Set a rack on all brokers in the same rollout, or on none. For example, also annotate the
#     other pod templates with sluice.dev/rack: enforce.
#   versions: All Kafka versions.
#   source: https://kafka.apache.org/documentation/#basic_ops_racks
findings contains {
	"rule": "quorum/some-without-rack",
	"fact": "without_rack",
	"message": sprintf("these brokers have no rack, but the same cluster's brokers in %s do, so new partitions are placed unevenly", [input.racked_beside]),
} if {
	input.without_rack == true
}
