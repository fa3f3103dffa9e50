package dev.sluice.kafka;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Runs load against a broker in this JVM and measures its cost. Only the CPU time of the broker's
 * threads is counted, which excludes the clients.
 */
final class Cost {
    /** The record size in bytes. */
    static final int BYTES = 1024;

    private static final TopicPartition RECORDS = new TopicPartition("cost", 0);

    private Cost() {}

    interface Work {
        void run() throws Exception;
    }

    static long nanosOf(Work work) throws Exception {
        long before = brokerNanos();
        work.run();
        return brokerNanos() - before;
    }

    private static long brokerNanos() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long sum = 0;
        for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
            if (thread != null && thread.getThreadName().startsWith("data-plane-kafka-")) {
                sum += Math.max(0, threads.getThreadCpuTime(thread.getThreadId()));
            }
        }
        return sum;
    }

    static void recreateTopic(Map<String, Object> client) throws Exception {
        try (Admin admin = Admin.create(client)) {
            if (admin.listTopics().names().get(60, TimeUnit.SECONDS).contains(RECORDS.topic())) {
                admin.deleteTopics(List.of(RECORDS.topic())).all().get(60, TimeUnit.SECONDS);
            }
            while (admin.listTopics().names().get(60, TimeUnit.SECONDS).contains(RECORDS.topic())) {
                Thread.sleep(100);
            }
            admin.createTopics(List.of(new NewTopic(RECORDS.topic(), 1, (short) 1))).all().get(60, TimeUnit.SECONDS);
        }
    }

    /** @param batch the batch size in bytes; 0 sends each record in its own request */
    static void produce(Map<String, Object> client, int records, int batch) {
        Map<String, Object> properties = new HashMap<>(client);
        properties.putAll(Map.of("acks", "1", "enable.idempotence", "false", "batch.size", batch, "linger.ms", "5"));
        byte[] value = new byte[BYTES];
        new Random(1).nextBytes(value);
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>(RECORDS.topic(), value));
            }
            producer.flush();
        }
    }

    static void consume(Map<String, Object> client, int records) {
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(client, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(RECORDS));
            consumer.seekToBeginning(List.of(RECORDS));
            for (int read = 0; read < records;) {
                read += consumer.poll(Duration.ofSeconds(1)).count();
            }
        }
    }

    /** Formats the median, minimum and maximum of the per-round ratios. */
    static String ratios(List<Double> own, List<Double> base) {
        List<Double> ratios = new ArrayList<>();
        for (int i = 0; i < own.size(); i++) {
            ratios.add(own.get(i) / base.get(i));
        }
        ratios.sort(null);
        return String.format(Locale.ROOT, "%.2f (%.2f to %.2f)", median(ratios), ratios.get(0), ratios.get(ratios.size() - 1));
    }

    static double median(List<Double> values) {
        List<Double> sorted = new ArrayList<>(values);
        sorted.sort(null);
        int middle = sorted.size() / 2;
        return sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
    }
}
