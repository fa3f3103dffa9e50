package dev.sluice.kafka.internal.partition;

import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;

/** The partition grants of one client at one moment: its own and those of User:*. */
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

    /** Returns whether the client has a Read grant, even one that a deny cancels. */
    public boolean reads() {
        return !own.of(AclOperation.READ).isEmpty() || !shared.of(AclOperation.READ).isEmpty();
    }

    /** Returns whether the client has any grant on a topic, even one that a deny cancels. */
    public boolean concern(String topic) {
        return own.of(AclOperation.READ).containsKey(topic) || own.of(AclOperation.WRITE).containsKey(topic)
            || shared.of(AclOperation.READ).containsKey(topic) || shared.of(AclOperation.WRITE).containsKey(topic);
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
        Set<Integer> partitions = new HashSet<>();
        for (AclOperation operation : new AclOperation[] {AclOperation.READ, AclOperation.WRITE}) {
            partitions.addAll(partitions(own, operation, topic));
            partitions.addAll(partitions(shared, operation, topic));
        }
        return partitions.stream().anyMatch(partition -> allowing(AclOperation.DESCRIBE, topic, partition) != null);
    }

    private boolean has(AclOperation operation, String topic, int partition) {
        return partitions(own, operation, topic).contains(partition) || partitions(shared, operation, topic).contains(partition);
    }

    private static Set<Integer> partitions(PrincipalAcls acls, AclOperation operation, String topic) {
        return acls.of(operation).getOrDefault(topic, Collections.emptySet());
    }

    private boolean denied(AclOperation operation, String name) {
        return own.denies(operation, name) || shared.denies(operation, name);
    }
}
