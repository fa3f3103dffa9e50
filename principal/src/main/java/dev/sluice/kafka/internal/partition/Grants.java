package dev.sluice.kafka.internal.partition;

import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/** The partition grants of one client: its own and those of User:*. */
public final class Grants {
    private final PrincipalAcls own;
    private final PrincipalAcls shared;

    Grants(PrincipalAcls own, PrincipalAcls shared) {
        this.own = own;
        this.shared = shared;
    }

    /** Returns the resource name of a partition. */
    public static String name(String topic, int partition) {
        return topic + "#" + partition;
    }

    /** Returns whether the client has any grant on a topic, even one that a deny cancels. */
    public boolean concern(String topic) {
        return !own.partitions(topic).isEmpty() || !shared.partitions(topic).isEmpty();
    }

    /**
     * Returns the granted operation that allows an operation on a partition, or null if there is none.
     * As in Kafka, Read and Write imply Describe, which only a deny of Describe or All cancels.
     */
    public AclOperation allowing(AclOperation operation, String topic, int partition) {
        AclOperation granted = null;
        if ((operation == AclOperation.READ || operation == AclOperation.DESCRIBE) && has(AclOperation.READ, topic, partition)) {
            granted = AclOperation.READ;
        } else if ((operation == AclOperation.WRITE || operation == AclOperation.DESCRIBE) && has(AclOperation.WRITE, topic, partition)) {
            granted = AclOperation.WRITE;
        }
        return granted == null || denied(operation, topic) || denied(operation, name(topic, partition)) ? null : granted;
    }

    /** Returns whether the client may describe at least one partition of a topic. */
    public boolean describeAny(String topic) {
        return Stream.concat(own.partitions(topic).stream(), shared.partitions(topic).stream())
            .anyMatch(partition -> allowing(AclOperation.DESCRIBE, topic, partition) != null);
    }

    private boolean has(AclOperation operation, String topic, int partition) {
        return own.grants(operation, topic, partition) || shared.grants(operation, topic, partition);
    }

    private boolean denied(AclOperation operation, String name) {
        return own.denies(operation, name) || shared.denies(operation, name);
    }
}
