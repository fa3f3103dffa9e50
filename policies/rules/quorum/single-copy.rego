package sluice.quorum

# METADATA
# title: Replication settings make topics unavailable or block writes
# description: |
#   The replication factor for new topics, consumer offsets or the transaction log does not
#   suit the cluster. With one replica, even a clean broker restart takes that broker's
#   partitions offline. If the replication factor equals min.insync.replicas, a restart blocks
#   writes.
# custom:
#   rule: quorum/single-copy
#   severity: warning
#   subjects: [broker]
#   modes: [sidecar, ambient, none]
#   about: [copies, copied]
#   since: "0.1"
#   symptom: |
#     org.apache.kafka.common.errors.InvalidReplicationFactorException: Unable to replicate the partition 3 time(s): The target replication factor of 3 cannot be reached because only 1 broker(s) are registered.
#   signs:
#     - 'The target replication factor of ... cannot be reached because only'
#   cause: |
#     default.replication.factor defaults to 1 regardless of the number of brokers, and many
#     charts keep that. It applies to topics created without an explicit replication factor.
#     Writes with acks=all, the default since Kafka 3.0, need min.insync.replicas in-sync
#     replicas. If there are fewer brokers than offsets.topic.replication.factor, no consumer
#     group works at all.
#   fix: |
#     Set default.replication.factor, offsets.topic.replication.factor and
#     transaction.state.log.replication.factor to 3, or to the number of brokers if there are
#     fewer. With 3 replicas, set min.insync.replicas to 2. Existing topics keep their
#     replication factor; increase it with kafka-reassign-partitions.sh.
#   versions: All Kafka versions.
#   source: https://kafka.apache.org/documentation/#brokerconfigs_default.replication.factor
findings contains {
	"rule": "quorum/single-copy",
	"fact": "copies",
	"message": sprintf("%s need replication factor %d, but the number of brokers found is %d", [input.copied, input.copy_count, input.brokers]),
	"fix": {"set": sprintf("%d", [input.copies_to_keep])},
} if {
	input.copies == "unplaceable"
	input.copies_to_keep > 0
}

findings contains {
	"rule": "quorum/single-copy",
	"fact": "copies",
	"message": sprintf("%s need replication factor %d, but the number of brokers found is %d", [input.copied, input.copy_count, input.brokers]),
} if {
	input.copies == "unplaceable"
	input.copies_to_keep == 0
}

findings contains {
	"rule": "quorum/single-copy",
	"fact": "copies",
	"message": sprintf("writes with acks=all fail for %s: %s is %d but the replication factor is %d", [input.copied, input.copies_in_sync_property, input.copies_in_sync, input.copy_count]),
	"fix": {"set": sprintf("%d", [input.copies_to_keep])},
} if {
	input.copies == "unwritable"
	input.copies_to_keep > 0
}

findings contains {
	"rule": "quorum/single-copy",
	"fact": "copies",
	"message": sprintf("writes with acks=all fail for %s: %s is %d but the replication factor is %d", [input.copied, input.copies_in_sync_property, input.copies_in_sync, input.copy_count]),
	"fix": {"fact": "copies_in_sync", "set": "1"},
} if {
	input.copies == "unwritable"
	input.copies_to_keep == 0
	input.brokers == 1
}

findings contains {
	"rule": "quorum/single-copy",
	"fact": "copies",
	"message": sprintf("writes with acks=all fail for %s: %s is %d but the replication factor is %d", [input.copied, input.copies_in_sync_property, input.copies_in_sync, input.copy_count]),
} if {
	input.copies == "unwritable"
	input.copies_to_keep == 0
	input.brokers > 1
}

findings contains {
	"rule": "quorum/single-copy",
	"fact": "copies",
	"message": sprintf("every broker restart blocks writes with acks=all for %s: %s and the replication factor are both %d", [input.copied, input.copies_in_sync_property, input.copy_count]),
	"fix": {"set": sprintf("%d", [input.copies_to_keep])},
} if {
	input.copies == "barely"
	input.copies_to_keep > 0
}

findings contains {
	"rule": "quorum/single-copy",
	"fact": "copies",
	"message": sprintf("every broker restart blocks writes with acks=all for %s: %s and the replication factor are both %d", [input.copied, input.copies_in_sync_property, input.copy_count]),
} if {
	input.copies == "barely"
	input.copies_to_keep == 0
}

findings contains {
	"rule": "quorum/single-copy",
	"fact": "copies",
	"message": sprintf("%s have replication factor 1 and are unavailable while their broker restarts", [input.copied]),
	"fix": {"set": sprintf("%d", [input.copies_to_keep])},
} if {
	input.copies == "single"
	input.copies_new_topics == false
}

findings contains {
	"rule": "quorum/single-copy",
	"fact": "copies",
	"severity": "info",
	"message": sprintf("%s have replication factor 1 and are unavailable while their broker restarts", [input.copied]),
	"fix": {"set": sprintf("%d", [input.copies_to_keep])},
} if {
	input.copies == "single"
	input.copies_new_topics == true
}
