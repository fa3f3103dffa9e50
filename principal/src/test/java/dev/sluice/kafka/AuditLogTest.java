package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.Action;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class AuditLogTest {
    private static final AuditConfig SMALL = AuditConfig.read(Map.of(AuditConfig.QUEUE_BYTES, 65536, AuditConfig.SUMMARY_INTERVAL, 1000));

    /** Stands in for a disk that hangs until it is released, and that can be full. */
    private static final class Disk extends OutputStream {
        final ByteArrayOutputStream written = new ByteArrayOutputStream();
        final CompletableFuture<Void> released = new CompletableFuture<>();
        volatile int size = Integer.MAX_VALUE;

        @Override
        public void write(int b) throws IOException {
            released.join();
            if (written.size() >= size) {
                throw new IOException("No space left on device");
            }
            written.write(b);
        }

        String textAfterClosing(AuditWriter writer) throws Exception {
            writer.close();
            await(() -> written.toString().endsWith("\"stop\"}\n"));
            return written.toString();
        }
    }

    private final Disk disk = new Disk();

    @Test
    void everyCharacterStaysInsideItsField() throws Exception {
        for (int first = 0; first < 0x10100; first += 256) {
            int[] characters = IntStream.range(first, first + 256).filter(c -> Character.getType(c) != Character.SURROGATE).toArray();
            String name = new String(characters, 0, characters.length);
            parse(new AuditEvent("denied").with("clientId", name)).require("denied", "clientId", name, "truncated", null);
        }
    }

    @Test
    void longTextIsCutBetweenCharactersAndMarked() throws Exception {
        String kept = "x".repeat(AuditEvent.LONGEST_TEXT - 1);
        parse(new AuditEvent("denied").with("clientId", kept + Character.toString(0x1F600))).require("denied", "clientId", kept, "truncated", "true");
    }

    @Test
    void aHangingDiskLosesOnlyWhatIsCountedAndDenialsCannotDisplaceAChange() throws Exception {
        AuditWriter writer = new AuditWriter(SMALL, disk);
        long before = AuditEvents.droppedMetric();
        IntStream.range(0, 5000).parallel().forEach(i -> writer.add(new AuditEvent("denied")));
        writer.addChange(new AuditEvent("admin"));
        for (int i = 0; i < AuditSummaries.LIMIT + 7; i++) {
            writer.summarize(KafkaPrincipal.ANONYMOUS, read("t" + i), "Fetch");
        }
        disk.released.complete(null);
        AuditEvents events = new AuditEvents(disk.textAfterClosing(writer));
        events.require("admin");
        int denials = events.find("denied").size();
        assertTrue(denials > 0 && denials < 1000, "denials: " + denials);
        assertEquals(AuditSummaries.LIMIT, events.sum("summary"));
        assertEquals(5000 - denials + 7, events.sum("dropped"));
        assertEquals(events.sum("dropped"), AuditEvents.droppedMetric() - before);
    }

    @Test
    void aFullDiskIsReportedOnceAndTheLogResumesOnANewLine() throws Exception {
        disk.size = 10;
        try (CapturedLog log = new CapturedLog()) {
            AuditWriter writer = new AuditWriter(SMALL, disk);
            long before = AuditEvents.droppedMetric();
            writer.add(new AuditEvent("denied"));
            disk.released.complete(null);
            await(() -> AuditEvents.droppedMetric() == before + 2);
            assertTrue(Feature.AUDIT_LOG.isTurnedOff());
            disk.size = Integer.MAX_VALUE;
            assertEquals(2, new AuditEvents(disk.textAfterClosing(writer).substring(11)).sum("dropped"));
            assertFalse(Feature.AUDIT_LOG.isTurnedOff());
            assertEquals(1, log.linesWith("The audit log is turned off: events are dropped until it can be written again: No space left"));
        }
    }

    @Test
    void periodicSummariesCountEachRequestOnce() throws Exception {
        disk.released.complete(null);
        AuditWriter writer = new AuditWriter(SMALL, disk);
        long requests = 0;
        for (; !disk.written.toString().contains("summary"); requests += 1000) {
            IntStream.range(0, 1000).parallel().forEach(i -> writer.summarize(KafkaPrincipal.ANONYMOUS, read("orders"), "Fetch"));
        }
        assertEquals(requests, new AuditEvents(disk.textAfterClosing(writer)).sum("summary", "resourceName", "orders"));
    }

    @Test
    void theFileIsRotatedBetweenLinesAndRecreatedIfItIsDeleted(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("audit");
        OutputStream output = AuditOutput.of(AuditConfig.read(Map.of(AuditConfig.FILE, file.toString(), AuditConfig.FILE_BYTES, 65536)));
        for (int i = 0; i < 140; i++) {
            output.write(new byte[1000]);
        }
        output.flush();
        assertEquals(65_000, Files.size(directory.resolve("audit.1")));
        assertEquals(10_000, Files.size(file));
        Files.delete(file);
        output.write('\n');
        output.flush();
        assertEquals(1, Files.size(file));
    }

    @Test
    void podsOfOneAccountKeepTheirOwnAddresses() {
        PodAddresses pods = new PodAddresses();
        pods.add(Bytes.CLIENT);
        Map.of("10.0.0.9", "10.0.0.9", "[fd00:0:0:0:0:0:0:1]:80", "fd00:0:0:0:0:0:0:1", "fd00:0:0:0:0:0:0:2", "fd00:0:0:0:0:0:0:2").forEach((source, ip) -> {
            MeshPrincipal other = new MeshPrincipal(Bytes.CLIENT.id(), Bytes.ID, source);
            pods.add(other);
            assertEquals(ip, pods.of(other.kafkaPrincipal()));
        });
        assertEquals("10.0.0.7", pods.of(Bytes.CLIENT.kafkaPrincipal()));
        assertNull(pods.of(new KafkaPrincipal("User", Bytes.ID)));
    }

    @Test
    void anUntestedVersionOrAnotherAuthorizerIsReported(@TempDir Path secrets) throws Exception {
        Files.writeString(secrets.resolve("current"), Bytes.SECRET);
        Map<String, Object> properties = TestGate.properties();
        properties.putAll(Map.of(AuditConfig.LOG, "true", IdentityConfig.SECRET_DIRECTORY, secrets.toString()));
        try (CapturedLog log = new CapturedLog()) {
            assertNull(AuditLog.acquire(properties, "5.0.0"));
            new MeshIdentitySslEngineFactory().configure(properties);
            assertEquals(1, log.linesWith("The audit log is turned off: this plugin was not tested with Kafka 5.0.0"));
            assertEquals(1, log.linesWith("The audit log is turned off: authorizer.class.name is not"));
        }
        assertEquals(1, Exporter.sum("sluice_plugin_feature_off", "feature=\"audit-log\""));
    }

    private static AuditEvents parse(AuditEvent event) throws IOException {
        return new AuditEvents(new String(event.line(), StandardCharsets.UTF_8));
    }

    private static Action read(String topic) {
        return new Action(AclOperation.READ, new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL), 1, true, true);
    }

    static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.sleep(50);
        }
    }
}
