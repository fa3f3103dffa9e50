package dev.sluice.kafka;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Producers and consumers that run in their own threads until closed. */
final class Traffic implements AutoCloseable {
    private static final byte[] VALUE = new byte[5000];

    private final Broker broker;
    private final List<Thread> threads = new ArrayList<>();

    Traffic(Broker broker) {
        this.broker = broker;
    }

    private interface Work {
        void run() throws Exception;
    }

    private void start(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (Exception e) {
                // interrupted by close
            }
        });
        thread.start();
        threads.add(thread);
    }

    /** Produces about 100 kB per second, or as much as the quota allows. */
    void write(String id, String topic) {
        Map<String, Object> properties = broker.client(id);
        properties.put("enable.idempotence", "false");
        start(() -> {
            KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer());
            try {
                while (true) {
                    try {
                        producer.send(new ProducerRecord<>(topic, VALUE)).get();
                    } catch (ExecutionException refused) {
                        // retry, as real clients do
                    }
                    Thread.sleep(50);
                }
            } finally {
                producer.close(Duration.ZERO); // drop throttled records
            }
        });
    }

    /** Consumes with a client.rack, or without one if the zone is empty. */
    void read(String id, String topic, String zone) {
        Map<String, Object> properties = broker.client(id);
        properties.put("client.rack", zone);
        start(() -> {
            try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                consumer.assign(List.of(new TopicPartition(topic, 0)));
                while (true) {
                    consumer.poll(Duration.ofMillis(200));
                }
            }
        });
    }

    /** Sends ListOffsets v0, as clients before Kafka 0.10.1 do, and waits for the response. */
    static void askAsOldClientsDo(int port, byte[] header, String topic) throws IOException {
        try (Socket socket = new Socket("localhost", port)) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.write(header);
            out.writeInt(2 + 2 + 4 + 2 + 4 + 4 + 2 + topic.length() + 4 + 4 + 8 + 4);
            out.writeShort(2); // ListOffsets
            out.writeShort(0); // version
            out.writeInt(1); // correlation id
            out.writeShort(-1); // no client id
            out.writeInt(-1); // no replica
            out.writeInt(1); // topics
            out.writeShort(topic.length());
            out.writeBytes(topic);
            out.writeInt(1); // partitions
            out.writeInt(0);
            out.writeLong(-1); // the latest
            out.writeInt(1);
            out.flush();
            new DataInputStream(socket.getInputStream()).readInt();
        }
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
