package dev.sluice.kafka;

import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.replica.ClientMetadata;
import org.apache.kafka.common.replica.PartitionView;
import org.apache.kafka.common.replica.RackAwareReplicaSelector;
import org.apache.kafka.common.replica.ReplicaView;

/**
 * Kafka's RackAwareReplicaSelector, extended to count fetches that are served from another zone and
 * fetches whose zone is unknown.
 */
public final class CountingReplicaSelector extends RackAwareReplicaSelector {
    private static final String ELSEWHERE = "type=reads,zone=another";
    private static final String UNKNOWN = "type=reads,zone=unknown";

    private final Observer observer = new Observer();

    /** Called by Kafka. */
    public CountingReplicaSelector() {}

    @Override
    public void configure(Map<String, ?> properties) {
        super.configure(properties);
        observer.configure(properties);
    }

    @Override
    public Optional<ReplicaView> select(TopicPartition partition, ClientMetadata client, PartitionView replicas) {
        Optional<ReplicaView> selected = super.select(partition, client, replicas);
        observer.observe((clients, counts) -> {
            String wanted = client.rackId();
            String rack = selected.map(replica -> replica.endpoint().rack()).orElse(null);
            if (wanted == null || wanted.isEmpty() || rack == null) {
                counts.add(clients.of(client.principal()), UNKNOWN, UNKNOWN);
            } else if (!wanted.equals(rack)) {
                counts.add(clients.of(client.principal()), ELSEWHERE, ELSEWHERE);
            }
        });
        return selected;
    }
}
