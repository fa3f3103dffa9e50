package dev.sluice.kafka.internal.partition;

import org.apache.kafka.common.Uuid;

/** A partition as a request names it: by its topic's name, or by the topic's ID. */
final class NamedPartition {
    final String topic;
    /** Zero if the request has the name. */
    final Uuid topicId;
    final int index;

    NamedPartition(String topic, Uuid topicId, int index) {
        this.topic = topic;
        this.topicId = topicId;
        this.index = index;
    }
}
