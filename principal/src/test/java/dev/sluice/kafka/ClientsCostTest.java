package dev.sluice.kafka;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the broker CPU cost of client metrics and limits, for docs/performance.md. The cost is
 * per request, so each record is sent in its own request, which is the worst case.
 */
@EnabledIfSystemProperty(named = "sluice.cost", matches = "\\d+")
class ClientsCostTest {
    private static final int ROUNDS = Integer.getInteger("sluice.cost", 1);
    private static final int REQUESTS = 64 * 1024;
    private static final String KAFKA = "Kafka's own classes";

    @TempDir
    static Path directory;

    @Test
    void writesWhatCountingAndLimitingCost() throws Exception {
        Path limits = Files.writeString(directory.resolve("limits"), "kafka/kafka.producer_byte_rate = 1000000000000\n");
        Map<String, String> counting = Map.of("authorizer.class.name", CountingAuthorizer.class.getName());
        Map<String, String> limiting = Map.of("client.quota.callback.class", MeshQuotaCallback.class.getName(),
            "sluice.clients.limits", limits.toString());
        try (Broker plain = broker("plain", Map.of()); Broker counted = broker("counted", counting);
                Broker limited = broker("limited", limiting)) {
            Map<String, Broker> brokers = new LinkedHashMap<>();
            brokers.put(KAFKA, plain);
            brokers.put("`CountingAuthorizer`", counted);
            brokers.put("`MeshQuotaCallback`", limited);
            Map<String, List<Double>> produced = new HashMap<>();
            Map<String, List<Double>> consumed = new HashMap<>();
            for (int round = -1; round < ROUNDS; round++) { // the first warms up the JVM
                for (Map.Entry<String, Broker> broker : brokers.entrySet()) {
                    Map<String, Object> client = broker.getValue().client(Broker.SELF);
                    client.put("max.partition.fetch.bytes", 1); // the broker always returns at least one record
                    Cost.recreateTopic(client);
                    double produce = Cost.nanosOf(() -> Cost.produce(client, REQUESTS, 0)) / 1e3 / REQUESTS;
                    double consume = Cost.nanosOf(() -> Cost.consume(client, REQUESTS)) / 1e3 / REQUESTS;
                    if (round >= 0) {
                        produced.computeIfAbsent(broker.getKey(), name -> new ArrayList<>()).add(produce);
                        consumed.computeIfAbsent(broker.getKey(), name -> new ArrayList<>()).add(consume);
                    }
                }
            }
            new Page("performance.md").write("clients", table(brokers.keySet(), produced, consumed));
        }
    }

    private static Broker broker(String name, Map<String, String> properties) throws Exception {
        return new Broker(Files.createDirectory(directory.resolve(name)), properties);
    }

    private static String table(Iterable<String> names, Map<String, List<Double>> produced, Map<String, List<Double>> consumed) {
        StringBuilder table = new StringBuilder(String.format(Locale.ROOT, "## Counting and limiting clients\n\n"
            + "Broker CPU time for [client metrics and quotas](monitoring.md), in microseconds per request. Each request has one record of %d bytes;\n"
            + "a batch costs the same as one record. Medians of %d interleaved rounds of %d requests; Kafka %s.\n\n"
            + "| broker with | produce | ratio | consume | ratio |\n|---|---|---|---|---|\n",
            Cost.BYTES, ROUNDS, REQUESTS, System.getProperty("sluice.test.kafka")));
        for (String name : names) {
            table.append(String.format(Locale.ROOT, "| %s | %.1f | %s | %.1f | %s |\n", name,
                Cost.median(produced.get(name)), Cost.ratios(produced.get(name), produced.get(KAFKA)),
                Cost.median(consumed.get(name)), Cost.ratios(consumed.get(name), consumed.get(KAFKA))));
        }
        return table.toString();
    }
}
