package dev.sluice.kafka;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures what several TLS records per call save a broker that terminates mTLS, for
 * docs/performance.md.
 */
@EnabledIfSystemProperty(named = "sluice.cost", matches = "\\d+")
class RecordsCostTest {
    private static final int ROUNDS = Integer.getInteger("sluice.cost", 1);
    private static final int RECORDS = 256 * 1024;
    private static final double GIGABYTES = (double) RECORDS * Cost.BYTES / 1e9;
    private static final String ONE = "one";

    @TempDir
    static Path directory;

    @Test
    void writesWhatSeveralRecordsACallSave() throws Exception {
        int one = Broker.freePort();
        int two = Broker.freePort();
        int four = Broker.freePort();
        Path files = new TestCa(Files.createDirectory(directory.resolve("ca"))).issue("EC", Broker.SELF);
        Map<String, String> listeners = Map.of(
            "listeners", "ONE://localhost:" + one + ",TWO://localhost:" + two + ",FOUR://localhost:" + four,
            "listener.security.protocol.map", "ONE:SSL,TWO:SSL,FOUR:SSL",
            "listener.name.one.ssl.engine.factory.class", SizedFactory.OneRecord.class.getName(),
            "listener.name.two.ssl.engine.factory.class", IstioTlsSslEngineFactory.class.getName(),
            "listener.name.four.ssl.engine.factory.class", SizedFactory.FourRecords.class.getName(),
            "sluice.identity.tls.directory", files.toString(),
            "allow.everyone.if.no.acl.found", "true");
        try (Broker broker = new Broker(directory, listeners)) {
            Map<String, Map<String, Object>> clients = new LinkedHashMap<>();
            clients.put(ONE, client(files, one, SizedFactory.OneRecord.class));
            clients.put("two, at the broker", client(files, two, SizedFactory.OneRecord.class));
            clients.put("two, at both ends", client(files, two, IstioTlsSslEngineFactory.class));
            clients.put("four, at both ends", client(files, four, SizedFactory.FourRecords.class));
            Map<String, List<Double>> produced = new HashMap<>();
            Map<String, List<Double>> consumed = new HashMap<>();
            for (int round = -ROUNDS; round < ROUNDS; round++) { // the JDK's TLS needs several rounds to warm up
                for (Map.Entry<String, Map<String, Object>> client : clients.entrySet()) {
                    Cost.recreateTopic(broker.client(Broker.SELF));
                    double produce = Cost.nanosOf(() -> Cost.produce(client.getValue(), RECORDS, 256 * 1024)) / 1e9 / GIGABYTES;
                    double consume = Cost.nanosOf(() -> Cost.consume(client.getValue(), RECORDS)) / 1e9 / GIGABYTES;
                    if (round >= 0) {
                        produced.computeIfAbsent(client.getKey(), name -> new ArrayList<>()).add(produce);
                        consumed.computeIfAbsent(client.getKey(), name -> new ArrayList<>()).add(consume);
                    }
                }
            }
            new Page("performance.md").write("records", table(clients.keySet(), produced, consumed));
        }
    }

    private static Map<String, Object> client(Path files, int port, Class<? extends SslEngineFactory> factory) {
        return new HashMap<>(Map.of(
            "bootstrap.servers", "localhost:" + port, "security.protocol", "SSL", "ssl.engine.factory.class", factory,
            "sluice.identity.trust.domains", "cluster.local", "sluice.identity.tls.directory", files.toString()));
    }

    private static String table(Iterable<String> names, Map<String, List<Double>> produced, Map<String, List<Double>> consumed) {
        StringBuilder table = new StringBuilder(String.format(Locale.ROOT, "## TLS in the broker\n\n"
            + "On a port that bypasses the sidecar, the broker encrypts two 16 KiB TLS records per call, the amount that Kafka reads from a file at once.\n"
            + "Broker CPU time in seconds per GB: medians of %d interleaved rounds after as many warm-up rounds, with 256 KiB batches; Kafka %s.\n\n"
            + "| records per call | produce | ratio | consume | ratio |\n|---|---|---|---|---|\n",
            ROUNDS, System.getProperty("sluice.test.kafka")));
        for (String name : names) {
            table.append(String.format(Locale.ROOT, "| %s | %.2f | %s | %.2f | %s |\n", name,
                Cost.median(produced.get(name)), Cost.ratios(produced.get(name), produced.get(ONE)),
                Cost.median(consumed.get(name)), Cost.ratios(consumed.get(name), consumed.get(ONE))));
        }
        return table.toString();
    }
}
