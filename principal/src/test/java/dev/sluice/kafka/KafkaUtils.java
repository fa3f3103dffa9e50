package dev.sluice.kafka;

/** Finds Kafka's utility classes, which are in utils.internals from Kafka 4.4 on. */
final class KafkaUtils {
    private KafkaUtils() {}

    static Class<?> find(String simpleName) throws ClassNotFoundException {
        try {
            return Class.forName("org.apache.kafka.common.utils.internals." + simpleName);
        } catch (ClassNotFoundException e) {
            return Class.forName("org.apache.kafka.common.utils." + simpleName);
        }
    }
}
