package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The audit log of a stock broker, which forwards changes to its controller. */
@Timeout(300)
class AuditLogBrokerTest {
    private static final String ALICE = "spiffe://cluster.local/ns/apps/sa/alice";
    private static final String BOB = "spiffe://cluster.local/ns/apps/sa/bob";
    private static final String SUPER_USER = "User:" + Broker.SELF;
    private static final String POD = "10.0.0.7";
    private static final String HOSTILE = "x\\\"}\r\n{\"time\":\"2026-01-01T00:00:00.000Z\",\"event\":\"forged\"}\nPrincipal = User:eve is Allowed";

    @TempDir
    Path directory;

    private Broker start(Path file) throws Exception {
        return new Broker(directory, Map.of("authorizer.class.name", CountingAuthorizer.NAME, AuditConfig.LOG, "true",
            AuditConfig.FILE, file.toString(), AuditConfig.QUEUE_BYTES, "65536"));
    }

    @Test
    void recordsConnectionsChangesDenialsAndTraffic() throws Exception {
        Path file = directory.resolve("audit");
        try (Broker broker = start(file); Admin admin = Admin.create(broker.client(Broker.SELF))) {
            Uuid id = admin.createTopics(List.of(new NewTopic("cost", 1, (short) 1))).topicId("cost").get();
            admin.createAcls(List.of(forAlice(ResourceType.TOPIC, "cost"), forAlice(ResourceType.CLUSTER, "kafka-cluster"))).all().get();
            AuditLogTest.await(() -> admin.describeAcls(AclBindingFilter.ANY).values().get().size() == 2);
            admin.describeTopics(List.of("cost"), new DescribeTopicsOptions().includeAuthorizedOperations(true)).allTopicNames().get();
            transact(broker);
            Cost.produce(broker.client(ALICE), 20, 0);
            Cost.consume(broker.client(ALICE), 20);
            try (Admin alice = Admin.create(broker.client(ALICE))) { // allowed only by the ACL on the cluster
                alice.createTopics(List.of(new NewTopic("other", 1, (short) 1))).all().get();
                alice.deleteTopics(List.of("other")).all().get();
            }
            misbehave(broker);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "cost"),
                List.of(new AlterConfigOp(new ConfigEntry("retention.ms", "100000"), AlterConfigOp.OpType.SET)))).all().get();
            admin.deleteRecords(Map.of(new TopicPartition("cost", 0), RecordsToDelete.beforeOffset(1))).all().get();
            admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
            admin.deleteTopics(TopicCollection.ofTopicIds(List.of(id))).all().get();
            assertFalse(Feature.AUDIT_LOG.isTurnedOff());
        }
        AuditEvents events = AuditEvents.read(file);
        events.require("connection", "principal", "User:" + ALICE, "podIP", POD);
        events.require("rejected", "reason", "wrong-secret", "podIP", null, "principal", null);

        assertEquals(List.of("CreateTopics", "IncrementalAlterConfigs", "DeleteRecords", "DeleteTopics"),
            events.find("admin", "principal", SUPER_USER, "resourceName", "cost").stream().map(each -> each.get("request").asText()).toList());
        events.require("admin", "operation", "AlterConfigs", "resourceType", "Topic", "podIP", null);
        events.require("admin", "request", "DeleteRecords", "podIP", POD);
        events.require("admin", "principal", "User:" + ALICE, "request", "DeleteTopics", "resourceType", "Cluster");
        assertEquals(List.of(), events.find("admin", "request", "WriteTxnMarkers"));
        for (String event : List.of("acl-created", "acl-deleted")) {
            events.require(event, "principal", SUPER_USER, "aclPrincipal", "User:" + ALICE, "operation", "All", "resourceName", "cost",
                "patternType", "literal", "permission", "allow", "host", "*");
        }

        events.require("denied", "resourceType", "Group", "resourceName", HOSTILE, "clientId", HOSTILE, "podIP", POD);
        events.require("denied", "request", "CreateTopics", "resourceName", HOSTILE);
        assertEquals(events.find("denied", "principal", "User:" + BOB, "resourceName", HOSTILE), events.find("denied"));
        assertEquals(List.of(), events.find("forged"));

        assertEquals(20, events.sum("summary", "principal", "User:" + ALICE, "operation", "Write", "resourceName", "cost"));
        events.require("summary", "principal", "User:" + ALICE, "operation", "Read", "resourceName", "cost");
        events.require("summary", "principal", SUPER_USER, "resourceType", "TransactionalId");
        assertEquals(List.of(1, 0, 1), List.of(events.find("start").size(), events.find("dropped").size(), events.find("stop").size()));
    }

    /** Opening a named pipe without a reader blocks, like a volume that hangs. */
    @Test
    void aBlockedOutputStopsNeitherRequestsNorShutdown() throws Exception {
        Path pipe = directory.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        try (CapturedLog log = new CapturedLog()) {
            try (Broker broker = start(pipe); Admin bob = Admin.create(broker.client(BOB))) {
                long before = AuditEvents.droppedMetric();
                assertDenied(bob.describeTopics(IntStream.range(0, 1000).mapToObj(i -> "t" + i).toList()).allTopicNames());
                assertTrue(AuditEvents.droppedMetric() > before);
                Cost.recreateTopic(broker.client(Broker.SELF));
                Cost.produce(broker.client(Broker.SELF), 20, 0);
                Cost.consume(broker.client(Broker.SELF), 20);
            }
            assertEquals(1, log.linesWith("The audit log is incomplete"));
        }
    }

    private static void transact(Broker broker) {
        Map<String, Object> client = broker.client(Broker.SELF);
        client.put("transactional.id", "ledger");
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("cost", "a"));
            producer.commitTransaction();
        }
    }

    private static void misbehave(Broker broker) throws Exception {
        Map<String, Object> client = broker.client(BOB);
        client.put("client.id", HOSTILE);
        try (Admin bob = Admin.create(client)) {
            assertTrue(bob.listTopics().names().get().isEmpty());
            assertDenied(bob.createTopics(List.of(new NewTopic(HOSTILE, 1, (short) 1))).all());
            assertDenied(bob.deleteConsumerGroups(List.of(HOSTILE)).all());
        }
        try (Socket socket = new Socket("localhost", broker.port)) {
            socket.getOutputStream().write(Bytes.tcp4(Bytes.id(ALICE), Bytes.secret(Bytes.OTHER_SECRET)));
            assertEquals(-1, socket.getInputStream().read());
        }
    }

    private static AclBinding forAlice(ResourceType type, String name) {
        return new AclBinding(new ResourcePattern(type, name, PatternType.LITERAL),
            new AccessControlEntry("User:" + ALICE, "*", AclOperation.ALL, AclPermissionType.ALLOW));
    }

    private static void assertDenied(Future<?> result) {
        assertInstanceOf(AuthorizationException.class, assertThrows(ExecutionException.class, result::get).getCause());
    }
}
