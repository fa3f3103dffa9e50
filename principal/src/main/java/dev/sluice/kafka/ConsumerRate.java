package dev.sluice.kafka;

import java.util.Map;

/**
 * Kafka answers a fetch that exceeds the quota with no records, so a consumer never gets past a batch that is larger
 * than its quota for the whole quota window.
 */
final class ConsumerRate {
    private ConsumerRate() {}

    /** Returns the lowest consumer_byte_rate that lets the largest batch of this broker config through. */
    static long minimum(Map<String, ?> properties) {
        long batch = number(properties, "message.max.bytes", 1048588);
        long windows = number(properties, "quota.window.num", 11) - 1; // the current window may have only just begun
        long seconds = Math.max(1, windows * number(properties, "quota.window.size.seconds", 1));
        return (batch + seconds - 1) / seconds;
    }

    private static long number(Map<String, ?> properties, String name, int kafkaDefault) {
        Object value = properties.get(name);
        try {
            return value == null ? kafkaDefault : Integer.parseInt(value.toString().trim());
        } catch (NumberFormatException e) {
            return kafkaDefault; // validating these is Kafka's job
        }
    }
}
