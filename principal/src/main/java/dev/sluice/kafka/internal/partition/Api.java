package dev.sluice.kafka.internal.partition;

import org.apache.kafka.common.acl.AclOperation;

/** The requests that a partition grant can allow, and where they name their partitions. */
enum Api {
    PRODUCE(0, "Produce", 13, AclOperation.WRITE, "topicData name partitionData index"),
    FETCH(1, "Fetch", 18, AclOperation.READ, "topics topic partitions partition"),
    LIST_OFFSETS(2, "ListOffsets", 11, AclOperation.DESCRIBE, "topics name partitions partitionIndex"),
    OFFSET_COMMIT(8, "OffsetCommit", 10, AclOperation.READ, "topics name partitions partitionIndex"),
    OFFSET_FETCH(9, "OffsetFetch", 10, AclOperation.DESCRIBE, "topics name partitionIndexes", "groups.topics name partitionIndexes"),
    OFFSET_FOR_LEADER_EPOCH(23, "OffsetForLeaderEpoch", 4, AclOperation.DESCRIBE, "topics topic partitions partition"),
    // From version 4 on only brokers send it, and this list is empty.
    ADD_PARTITIONS_TO_TXN(24, "AddPartitionsToTxn", 5, AclOperation.WRITE, "v3AndBelowTopics name partitions"),
    TXN_OFFSET_COMMIT(28, "TxnOffsetCommit", 6, AclOperation.READ, "topics name partitions partitionIndex");

    final int key;
    final String title;
    /** The newest version whose schema was checked. A later one could name partitions in another field. */
    final int newest;
    final AclOperation operation;
    /** For each list of topics, the getters of the list, the name, the partitions and a partition's index. */
    final String[] lists;

    Api(int key, String title, int newest, AclOperation operation, String... lists) {
        this.key = key;
        this.title = title;
        this.newest = newest;
        this.operation = operation;
        this.lists = lists;
    }
}
