package dev.sluice.kafka;

import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.acl.AclPermissionType.ALLOW;
import static org.apache.kafka.common.acl.AclPermissionType.DENY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.DataInputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs Kafka's own clients with partition grants against a real broker. test/servers has the random requests. */
@Timeout(180)
class PartitionAclsBrokerTest {
    @TempDir
    static Path directory;
    private static Broker broker;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        broker = new Broker(directory, Map.of("authorizer.class.name", CountingAuthorizer.class.getName(), "sluice.partition.acls", "true",
            "sluice.clients.learn", "true"));
        admin = Admin.create(broker.client(Broker.SELF));
        admin.createTopics(List.of("orders", "sessions", "denied", "input", "output", "open", "learned").stream()
            .map(name -> new NewTopic(name, 4, (short) 1)).toList()).all().get();
    }

    @AfterAll
    static void stop() {
        admin.close();
        broker.close();
    }

    @Test
    void aGrantAllowsItsPartitionAndNoOther() throws Exception {
        add("shop", ResourceType.TOPIC, "orders#3", ALL, ALLOW);
        add("shop", ResourceType.GROUP, "shop", READ, ALLOW);
        TopicPartition own = new TopicPartition("orders", 3);
        TopicPartition other = new TopicPartition("orders", 2);
        try (var producer = producer("shop", Map.of()); var consumer = consumer("shop")) {
            consumer.assign(List.of(own));
            for (String value : List.of("a", "b", "c")) { // the later fetches would be incremental
                producer.send(new ProducerRecord<>("orders", 3, null, value)).get();
                assertEquals(List.of(value), poll(consumer, 1));
            }
            consumer.commitSync();
            assertEquals(3, consumer.committed(Set.of(own)).get(own).offset());

            assertDenied(producer, "orders", 2);
            assertThrows(TopicAuthorizationException.class, () -> consumer.commitSync(Map.of(other, new OffsetAndMetadata(0))));
            assertThrows(TopicAuthorizationException.class, () -> consumer.endOffsets(List.of(other)));
            consumer.assign(List.of(own, other));
            consumer.seek(other, 0);
            assertThrows(TopicAuthorizationException.class, () -> poll(consumer, 1));
        }
    }

    @Test
    void aGrantWorksInASessionThatIsOlderAndHasAnotherTopic() throws Exception {
        add("late", ResourceType.TOPIC, "open", READ, ALLOW);
        add("late", ResourceType.GROUP, "late", READ, ALLOW);
        try (var producer = producer("kafka", Map.of()); var consumer = consumer("late")) {
            consumer.assign(List.of(new TopicPartition("open", 0)));
            for (String value : List.of("a", "b")) {
                producer.send(new ProducerRecord<>("open", 0, null, value)).get();
                assertEquals(List.of(value), poll(consumer, 1));
            }
            add("late", ResourceType.TOPIC, "sessions#1", READ, ALLOW);
            consumer.assign(List.of(new TopicPartition("open", 0), new TopicPartition("sessions", 1)));
            for (String topic : List.of("sessions", "open", "sessions")) {
                producer.send(new ProducerRecord<>(topic, topic.equals("open") ? 0 : 1, null, topic)).get();
                assertEquals(List.of(topic), poll(consumer, 1));
            }
        }
    }

    @Test
    void aDenyOnTheTopicWinsAndARevokedGrantEnds() throws Exception {
        AclBinding grant = add("denied", ResourceType.TOPIC, "denied#0", WRITE, ALLOW);
        add("denied", ResourceType.TOPIC, "denied#1", READ, ALLOW); // keeps the topic visible
        try (var producer = producer("denied", Map.of("enable.idempotence", "false"))) {
            producer.send(new ProducerRecord<>("denied", 0, null, "a")).get();
            AclBinding deny = add("denied", ResourceType.TOPIC, "denied", WRITE, DENY);
            assertDenied(producer, "denied", 0);
            remove(deny);
            producer.send(new ProducerRecord<>("denied", 0, null, "b")).get();
            remove(grant);
            assertDenied(producer, "denied", 0);
        }
    }

    @Test
    void aTransactionCanCommitOffsetsAndRecordsOfGrantedPartitions() throws Exception {
        add("relay", ResourceType.TOPIC, "input#1", READ, ALLOW);
        add("relay", ResourceType.TOPIC, "output#1", ALL, ALLOW);
        add("relay", ResourceType.GROUP, "relay", READ, ALLOW);
        add("relay", ResourceType.TRANSACTIONAL_ID, "relay", WRITE, ALLOW);
        try (var producer = producer("relay", Map.of("transactional.id", "relay")); var consumer = consumer("relay")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("output", 1, null, "a"));
            producer.sendOffsetsToTransaction(Map.of(new TopicPartition("input", 1), new OffsetAndMetadata(0)), consumer.groupMetadata());
            producer.commitTransaction();
            consumer.assign(List.of(new TopicPartition("output", 1)));
            assertEquals(List.of("a"), poll(consumer, 1));

            producer.beginTransaction();
            assertDenied(producer, "output", 2);
            producer.close(Duration.ZERO); // the client of Kafka 3.9 would wait for the failed transaction
        }
    }

    /** Kafka authorizes each group of this request separately. Reading all of it each time would take minutes. */
    @Test
    void aRequestThatRepeatsAGroupIsAnswered() throws Exception {
        add("repeats", ResourceType.TOPIC, "orders#1", READ, ALLOW);
        add("repeats", ResourceType.GROUP, "repeats", READ, ALLOW);
        try (var consumer = consumer("repeats")) {
            consumer.commitSync(Map.of(new TopicPartition("orders", 1), new OffsetAndMetadata(5)));
        }
        var group = new OffsetFetchRequestData.OffsetFetchRequestGroup().setGroupId("repeats")
            .setTopics(List.of(new OffsetFetchRequestData.OffsetFetchRequestTopics().setName("orders").setPartitionIndexes(List.of(1))));
        try (Socket socket = new Socket("localhost", broker.port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(OldFrames.join(new SecondEncoder().client(id("repeats"), Bytes.SECRET).encode(),
                RewriterTest.frame(ApiKeys.OFFSET_FETCH, 8, new OffsetFetchRequestData().setGroups(Collections.nCopies(60_000, group)))));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            ByteBuffer response = ByteBuffer.wrap(in.readNBytes(in.readInt())).position(5); // after the header
            assertEquals(List.of(5L), new OffsetFetchResponseData(new ByteBufferAccessor(response), (short) 8).groups().stream()
                .map(answer -> answer.topics().get(0).partitions().get(0).committedOffset()).distinct().toList());
        }
    }

    @Test
    void theLogOfFirstUsesNamesThePartitionAndNotTheTopic() throws Exception {
        add("learner", ResourceType.TOPIC, "learned#2", WRITE, ALLOW);
        try (CapturedLog log = new CapturedLog(); var producer = producer("learner", Map.of())) {
            producer.send(new ProducerRecord<>("learned", 2, null, "a")).get();
            assertEquals(1, log.linesWith("is Allowed operation = WRITE from host = 127.0.0.1 on resource = TOPIC:LITERAL:learned#2 for request = Produce"));
            assertEquals(0, log.linesWith(":LITERAL:learned "));
        }
        assertEquals(1, Exporter.sum("sluice_client_requests_total", "client_account=\"learner\"", "request=\"Produce\"", "resource_name=\"learned\""));
    }

    private static String id(String account) {
        return "spiffe://cluster.local/ns/kafka/sa/" + account;
    }

    private static AclBinding add(String account, ResourceType type, String name, AclOperation operation, AclPermissionType permission) throws Exception {
        AclBinding acl = new AclBinding(new ResourcePattern(type, name, PatternType.LITERAL), new AccessControlEntry("User:" + id(account), "*", operation, permission));
        admin.createAcls(List.of(acl)).all().get();
        await(acl, 1);
        return acl;
    }

    private static void remove(AclBinding acl) throws Exception {
        admin.deleteAcls(List.of(acl.toFilter())).all().get();
        await(acl, 0);
    }

    private static void await(AclBinding acl, int count) throws Exception {
        while (admin.describeAcls(acl.toFilter()).values().get().size() != count) {
            Thread.sleep(10);
        }
    }

    private static KafkaProducer<String, String> producer(String account, Map<String, Object> more) {
        Map<String, Object> properties = broker.client(id(account));
        properties.putAll(more);
        return new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
    }

    private static KafkaConsumer<String, String> consumer(String account) {
        Map<String, Object> properties = broker.client(id(account));
        properties.putAll(Map.of("group.id", account, "enable.auto.commit", "false", "auto.offset.reset", "earliest", "isolation.level", "read_committed",
            "fetch.max.wait.ms", "50"));
        return new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer());
    }

    private static List<String> poll(KafkaConsumer<String, String> consumer, int count) {
        List<String> values = new ArrayList<>();
        while (values.size() < count) {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
        }
        return values;
    }

    private static void assertDenied(KafkaProducer<String, String> producer, String topic, int partition) {
        ExecutionException e = assertThrows(ExecutionException.class, () -> producer.send(new ProducerRecord<>(topic, partition, null, "denied")).get());
        assertInstanceOf(TopicAuthorizationException.class, e.getCause().getCause() == null ? e.getCause() : e.getCause().getCause());
    }
}
