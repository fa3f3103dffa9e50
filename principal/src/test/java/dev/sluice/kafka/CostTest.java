package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Measures the broker CPU cost of each kind of listener, for docs/performance.md. */
@EnabledIfSystemProperty(named = "sluice.cost", matches = "\\d+")
class CostTest {
    private static final int ROUNDS = Integer.getInteger("sluice.cost", 1);
    private static final int RECORDS = 256 * 1024;
    private static final int CONNECTIONS = 1000;
    private static final double GIGABYTES = (double) RECORDS * Cost.BYTES / 1e9;
    private static final String PLAINTEXT = "plaintext";
    private static final String IDENTITY = "mesh identity";
    private static final String WIDE = IDENTITY + ", 128 KiB buffers";
    private static final String TLS = "Kafka TLS 1.3";

    @TempDir
    static Path directory;

    @Test
    void writesWhatListenersCost() throws Exception {
        int plain = Broker.freePort();
        int tls = Broker.freePort();
        int wide = Broker.freePort();
        Path files = new TestCa(Files.createDirectory(directory.resolve("ca"))).issue("RSA");
        Map<String, String> more = new HashMap<>(Map.of(
            "listeners", "PLAIN://localhost:" + plain + ",TLS://localhost:" + tls + ",WIDE://localhost:" + wide,
            "listener.security.protocol.map", "PLAIN:PLAINTEXT,TLS:SSL,WIDE:SSL",
            "listener.name.wide.ssl.engine.factory.class", SizedFactory.WideIdentity.class.getName(),
            "listener.name.wide.principal.builder.class", MeshPrincipalBuilder.class.getName(),
            "allow.everyone.if.no.acl.found", "true",
            "listener.name.tls.ssl.keystore.type", "PEM",
            "listener.name.tls.ssl.keystore.certificate.chain", Files.readString(files.resolve("cert-chain.pem")),
            "listener.name.tls.ssl.keystore.key", Files.readString(files.resolve("key.pem"))));
        try (Broker broker = new Broker(directory, more)) {
            Map<String, Map<String, Object>> clients = new LinkedHashMap<>();
            clients.put(PLAINTEXT, new HashMap<>(Map.of("bootstrap.servers", "localhost:" + plain)));
            clients.put(IDENTITY, broker.client(Broker.SELF));
            Map<String, Object> toWide = broker.client(Broker.SELF);
            toWide.put("bootstrap.servers", "localhost:" + wide);
            clients.put(WIDE, toWide);
            clients.put(TLS, new HashMap<>(Map.of(
                "bootstrap.servers", "localhost:" + tls, "security.protocol", "SSL", "ssl.truststore.type", "PEM",
                "ssl.truststore.certificates", Files.readString(files.resolve("root-cert.pem")),
                "ssl.endpoint.identification.algorithm", "")));
            Map<String, Integer> ports = Map.of(PLAINTEXT, plain, IDENTITY, broker.port, WIDE, wide, TLS, tls);

            Map<String, Long> heap = new HashMap<>();
            Map<String, List<Double>> produced = new HashMap<>();
            Map<String, List<Double>> consumed = new HashMap<>();
            for (int round = -1; round < ROUNDS; round++) { // the first warms up the JVM
                for (Map.Entry<String, Map<String, Object>> client : clients.entrySet()) {
                    Cost.recreateTopic(clients.get(PLAINTEXT));
                    double produce = Cost.nanosOf(() -> Cost.produce(client.getValue(), RECORDS, 128 * 1024)) / 1e9 / GIGABYTES;
                    double consume = Cost.nanosOf(() -> Cost.consume(client.getValue(), RECORDS)) / 1e9 / GIGABYTES;
                    if (round >= 0) {
                        produced.computeIfAbsent(client.getKey(), name -> new ArrayList<>()).add(produce);
                        consumed.computeIfAbsent(client.getKey(), name -> new ArrayList<>()).add(consume);
                    }
                }
            }
            for (String name : clients.keySet()) {
                heap.put(name, heapOfAConnection(ports.get(name), name));
            }
            new Page("performance.md").write("listeners", table(clients.keySet(), produced, consumed, heap));
        }
    }

    /** The clients run in another JVM, so that the measured heap is the broker's. */
    private static long heapOfAConnection(int port, String name) throws Exception {
        byte[] question = {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, (byte) 0xFF, (byte) 0xFF}; // ApiVersions without a client ID
        byte[] first = name.startsWith(IDENTITY) ? Bytes.join(Bytes.good(), question) : question;
        List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp",
            Path.of(ConnectionHolder.class.getProtectionDomain().getCodeSource().getLocation().toURI()).toString(),
            ConnectionHolder.class.getName(), Integer.toString(port), Integer.toString(CONNECTIONS), HexFormat.of().formatHex(first)));
        if (name.equals(TLS)) {
            command.add("tls");
        }
        long before = liveHeap();
        Process holder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        try (BufferedReader said = new BufferedReader(new InputStreamReader(holder.getInputStream()))) {
            assertEquals(Integer.toString(CONNECTIONS), said.readLine());
            return (liveHeap() - before) / CONNECTIONS;
        } finally {
            holder.destroy();
            holder.waitFor();
        }
    }

    private static long liveHeap() throws InterruptedException {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 5; i++) {
            System.gc();
            Thread.sleep(200);
            least = Math.min(least, ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return least;
    }

    private static String table(Iterable<String> names, Map<String, List<Double>> produced, Map<String, List<Double>> consumed,
            Map<String, Long> heap) {
        StringBuilder page = new StringBuilder(String.format(Locale.ROOT,
            "CPU time of the broker's threads in seconds per GB, with clients on the same machine. There are no sidecars, whose cost\n"
                + "does not depend on mesh identity. Medians of %d interleaved rounds of %d records of %d bytes, acks=1; Kafka %s.\n"
                + "Ratios are computed per round, with the minimum and maximum in parentheses. Heap is per idle connection after one request,\n"
                + "averaged over %d connections. Compare figures only within a table: they depend on the machine.\n\n"
                + "| listener | produce | ratio | consume | ratio | heap per connection, KiB |\n|---|---|---|---|---|---|\n",
            ROUNDS, RECORDS, Cost.BYTES, System.getProperty("sluice.test.kafka"), CONNECTIONS));
        for (String name : names) {
            page.append(String.format(Locale.ROOT, "| %s | %.2f | %s | %.2f | %s | %.1f |\n", name,
                Cost.median(produced.get(name)), Cost.ratios(produced.get(name), produced.get(PLAINTEXT)),
                Cost.median(consumed.get(name)), Cost.ratios(consumed.get(name), consumed.get(PLAINTEXT)), heap.get(name) / 1024.0));
        }
        return page.toString();
    }
}
