import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Runs a producer or consumer for each line "VERB BOOTSTRAP SASL-USER TOPIC PARTITION NAME VALUE". It prints
 * "worked", "denied" or "failed", and the values that it read.
 */
public class Partitions {
    /** The number of records that each partition starts with. */
    private static final int SEEDED = 3;
    /** The consumers that stay connected between two lines, by group. */
    private static final Map<String, KafkaConsumer<String, String>> RUNNING = new HashMap<>();

    public static void main(String[] arguments) throws Exception {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = in.readLine()) != null; ) {
            StringBuilder read = new StringBuilder();
            try {
                run(line.split(" "), read);
                System.out.println("worked " + read);
            } catch (Exception e) {
                System.out.println(isDenial(e) ? "denied " + read : "failed " + read + e + ", caused by " + e.getCause());
            }
        }
    }

    private static boolean isDenial(Throwable e) {
        return e != null && (e instanceof AuthorizationException || isDenial(e.getCause()));
    }

    private static void run(String[] words, StringBuilder read) throws Exception {
        Properties config = new Properties();
        config.putAll(Map.of("bootstrap.servers", words[1], "enable.metrics.push", "false", "retry.backoff.ms", "10"));
        if (!words[2].equals("-")) {
            config.putAll(Map.of("security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", "PLAIN", "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"" + words[2] + "\" password=\"a\";"));
        }
        TopicPartition partition = new TopicPartition(words[3], Integer.parseInt(words[4]));
        if (words[0].equals("consume")) {
            config.putAll(Map.of("group.id", words[5], "enable.auto.commit", "false",
                "max.partition.fetch.bytes", "1", "fetch.max.wait.ms", "20"));
            KafkaConsumer<String, String> consumer = RUNNING.computeIfAbsent(words[5], group -> new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer()));
            try {
                consume(consumer, partition, read);
            } finally {
                if (!words[6].equals("keep-running")) {
                    RUNNING.remove(words[5]).close();
                }
            }
        } else {
            if (words[0].equals("transact")) {
                config.put("transactional.id", words[5]);
            }
            produce(config, new ProducerRecord<>(partition.topic(), partition.partition(), null, words[6]));
        }
    }

    private static void produce(Properties config, ProducerRecord<String, String> record) throws Exception {
        KafkaProducer<String, String> producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        try {
            if (config.containsKey("transactional.id")) {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(record).get();
                producer.commitTransaction();
            } else {
                producer.send(record).get();
            }
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    /** Reads each record with its own fetch, so that a consumer with a fetch session needs incremental ones. */
    private static void consume(KafkaConsumer<String, String> consumer, TopicPartition partition, StringBuilder read) {
        consumer.assign(List.of(partition));
        consumer.seekToBeginning(List.of(partition));
        for (int count = 0; count < SEEDED; ) {
            int before = count;
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(30))) {
                read.append(record.value());
                count++;
            }
            if (count == before) {
                throw new IllegalStateException("no record arrived");
            }
        }
        consumer.commitSync();
        if (consumer.committed(Set.of(partition)).get(partition) == null) {
            throw new IllegalStateException("the committed offset cannot be read");
        }
    }
}
