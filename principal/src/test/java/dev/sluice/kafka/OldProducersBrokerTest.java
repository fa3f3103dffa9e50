package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.sluice.kafka.OldFrames.Codec;
import dev.sluice.kafka.OldFrames.Message;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends old Produce requests to a real broker. Kafka 3.9 answers them itself, so the same assertions show
 * that the translation behaves as Kafka did. test/servers runs real old clients.
 */
@Timeout(180)
class OldProducersBrokerTest {
    private static final String GATEWAY = "spiffe://cluster.local/ns/legacy/sa/gateway";
    private static final String UNLISTED = "spiffe://cluster.local/ns/legacy/sa/unlisted";
    /** The series that the dashboard and alert tests use. */
    private static final Path SERIES = Path.of("src", "test", "resources", "series-features.txt");
    private static final boolean NATIVE = KafkaVersion.running().startsWith("3.");
    private static final byte[] API_VERSIONS = KafkaLoop.framed(new byte[] {0, 18, 0, 0, 0, 0, 0, 7, -1, -1});

    @TempDir
    static Path directory;
    private static Broker broker;
    private static TestCa ca;
    private static int tlsPort;

    @BeforeAll
    static void start() throws Exception {
        ca = new TestCa(Files.createDirectory(directory.resolve("ca")));
        tlsPort = Broker.freePort();
        Map<String, String> properties = new HashMap<>(Map.of("sluice.old.producers", "legacy/gateway,legacy/appliance",
            "sluice.old.producers.request.max.bytes", "4000000", "message.max.bytes", "4000000", "log.retention.ms", "-1",
            "sluice.partition.acls", "true", "authorizer.class.name", CountingAuthorizer.class.getName()));
        properties.putAll(Map.of("listeners", "TLS://localhost:" + tlsPort, "listener.security.protocol.map", "TLS:SSL",
            "listener.name.tls.ssl.engine.factory.class", IstioTlsSslEngineFactory.class.getName(),
            "listener.name.tls.principal.builder.class", MeshPrincipalBuilder.class.getName(),
            "sluice.identity.tls.directory", ca.issue("EC", Broker.SELF).toString()));
        broker = new Broker(directory, properties);
        try (Admin admin = Admin.create(broker.client(Broker.SELF))) {
            for (String id : List.of(GATEWAY, UNLISTED)) {
                admin.createAcls(List.of(new AclBinding(new ResourcePattern(ResourceType.TOPIC, "old-", PatternType.PREFIXED),
                    new AccessControlEntry("User:" + id, "*", AclOperation.WRITE, AclPermissionType.ALLOW)))).all().get();
            }
            admin.createTopics(List.of("old-true", "old-false", "old-closed", "old-guards", "secret").stream()
                .map(name -> new NewTopic(name, 1, (short) 1)).toList()).all().get();
        }
        for (String topic : List.of("old-true", "old-false", "old-closed", "old-guards", "secret")) {
            read(topic, 0); // waits for the leader
        }
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    /** All requests have one correlation ID, as with some gateways, and are sent before the first response is read. */
    @ParameterizedTest(name = "TLS in the broker: {0}")
    @ValueSource(booleans = {false, true})
    void pipelinedRequestsOfEveryVersionCodecAndAcksAreReadBackUnchanged(boolean tls) throws Exception {
        Random random = new Random(42);
        String topic = "old-" + tls;
        List<Message> sent = new ArrayList<>();
        List<byte[]> frames = new ArrayList<>();
        List<long[]> owed = new ArrayList<>();
        for (int version = 0; version <= 2; version++) {
            for (Codec codec : Codec.values()) {
                for (int acks : new int[] {0, 1, -1}) {
                    List<Message> messages = OldFrames.messages(random, OldFrames.magicOf(version), 1 + random.nextInt(8), acks == 1 ? 150_000 : 300);
                    frames.add(OldFrames.request(version, 7, acks, topic, OldFrames.set(OldFrames.magicOf(version), codec, messages)));
                    if (acks != 0) {
                        owed.add(new long[] {version, sent.size()});
                    }
                    sent.addAll(messages);
                }
                frames.add(API_VERSIONS);
                owed.add(null);
            }
        }
        double before = counted("converted");
        try (Socket socket = tls ? ca.connect(ca.issue("EC", GATEWAY), tlsPort) : connect(GATEWAY)) {
            CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> writeInPieces(socket, OldFrames.join(frames.toArray(byte[][]::new)), random));
            for (long[] expected : owed) {
                ByteBuffer response = response(socket);
                if (expected == null) {
                    assertTrue(response.getShort() == 0 && response.getInt() * 6 == response.remaining(), "an intact ApiVersions response");
                } else {
                    assertEquals(List.of(0L, expected[1]), errorAndOffset(response, (int) expected[0], topic));
                }
            }
            writer.get(60, TimeUnit.SECONDS);
        }
        assertEquals(sent, read(topic, sent.size()));
        assertEquals(NATIVE ? 0 : 45, counted("converted") - before);
    }

    @Test
    void recordsWithoutAcksArriveEvenIfTheClientDisconnectsAtOnce() throws Exception {
        List<Message> sent = OldFrames.messages(new Random(1), 0, 200, 500);
        try (Socket socket = connect(GATEWAY)) {
            socket.getOutputStream().write(OldFrames.join(sent.stream()
                .map(message -> OldFrames.request(0, 7, 0, "old-closed", OldFrames.set(0, Codec.NONE, List.of(message)))).toArray(byte[][]::new)));
        }
        assertEquals(sent, read("old-closed", sent.size()));
    }

    @Test
    void aclsStillApply() throws Exception {
        try (Socket socket = connect(GATEWAY)) {
            socket.getOutputStream().write(oneRecord("secret"));
            assertEquals(List.of((long) Errors.TOPIC_AUTHORIZATION_FAILED.code(), -1L), errorAndOffset(response(socket), 1, "secret"));
        }
    }

    @Test
    void anAccountThatIsNotListedIsRejectedAsBefore() throws Exception {
        assumeFalse(NATIVE);
        try (Socket socket = connect(UNLISTED)) {
            socket.getOutputStream().write(oneRecord("old-guards"));
            assertThrows(IOException.class, () -> response(socket));
        }
    }

    @Test
    void aMalformedOrOversizedFrameClosesOnlyItsConnection() throws Exception {
        assumeFalse(NATIVE);
        byte[] corrupt = oneRecord("old-guards");
        corrupt[corrupt.length - 1] ^= 1;
        byte[] oversized = ByteBuffer.allocate(8).putInt(4_000_001).putShort((short) 0).putShort((short) 1).array();
        byte[] bomb = OldFrames.request(1, 7, 1, "old-guards", OldFrames.compressed(0, Codec.GZIP, new byte[40 << 20]));
        try (CapturedLog log = new CapturedLog(); Socket bystander = connect(GATEWAY)) {
            for (byte[] frame : List.of(corrupt, oversized, bomb)) {
                try (Socket socket = connect(GATEWAY)) {
                    socket.getOutputStream().write(frame);
                    assertEquals(-1, socket.getInputStream().read());
                }
                bystander.getOutputStream().write(oneRecord("old-guards"));
                assertEquals(0, errorAndOffset(response(bystander), 1, "old-guards").get(0));
            }
            assertEquals(1, log.linesWith("Closed a connection of old producer legacy/gateway: cannot translate a Produce request of version 1: a message has a wrong checksum"));
            assertEquals(1, log.linesWith("Closed a connection of old producer"));
        }
        assertEquals(3, counted("rejected"));
        String scraped = Exporter.text();
        for (String series : Files.readAllLines(SERIES)) {
            assertTrue(scraped.contains(series.replace("\"any\"", "\"1\"") + " "), series);
        }
    }

    private static double counted(String outcome) throws Exception {
        return Exporter.sum("sluice_client_old_produce_requests_total", "outcome=\"" + outcome + "\"", "client_namespace=\"legacy\"", "client_account=\"gateway\"");
    }

    private static byte[] oneRecord(String topic) {
        return OldFrames.request(1, 7, 1, topic, OldFrames.set(0, Codec.NONE, List.of(new Message(-1, null, "0102"))));
    }

    private static Socket connect(String id) throws IOException {
        Socket socket = new Socket("localhost", broker.port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(new SecondEncoder().client(id, Bytes.SECRET).encode());
        return socket;
    }

    private static void writeInPieces(Socket socket, byte[] bytes, Random random) {
        OldFrames.bytes(unused -> {
            for (int at = 0; at < bytes.length;) {
                int length = Math.min(bytes.length - at, 1 + random.nextInt(random.nextInt(8) == 0 ? 50_000 : 20));
                socket.getOutputStream().write(bytes, at, length);
                at += length;
            }
        });
    }

    /** Returns the next response, after its correlation ID. */
    private static ByteBuffer response(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        ByteBuffer response = ByteBuffer.wrap(in.readNBytes(in.readInt()));
        assertEquals(7, response.getInt());
        return response;
    }

    private static List<Long> errorAndOffset(ByteBuffer response, int version, String topic) {
        response.position(response.position() + 4 + 2 + topic.length() + 4 + 4);
        List<Long> result = List.of((long) response.getShort(), response.getLong());
        assertEquals(new int[] {0, 4, 12}[version], response.remaining(), "the bytes after the offset in version " + version);
        return result;
    }

    private static List<Message> read(String topic, int count) {
        List<Message> read = new ArrayList<>();
        List<TopicPartition> partition = List.of(new TopicPartition(topic, 0));
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(broker.client(Broker.SELF), new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.endOffsets(partition);
            consumer.assign(partition);
            consumer.seekToBeginning(partition);
            while (read.size() < count) {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> read.add(Message.of(record.timestamp(), record.key(), record.value())));
            }
        }
        return read;
    }
}
