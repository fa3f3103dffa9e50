package dev.sluice.kafka;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures what old producers and partition ACLs cost a client that uses neither, for
 * docs/performance.md. A difference of a few percent needs many short rounds, and a second broker
 * without the features shows how much of it is noise.
 */
@EnabledIfSystemProperty(named = "sluice.cost", matches = "\\d+")
class FeaturesCostTest {
    private static final int ROUNDS = 30 * Integer.getInteger("sluice.cost", 1);
    private static final int WARM_UP = 8;
    private static final int REQUESTS = 2048;
    private static final int BATCHED_RECORDS = 16 * 1024;
    private static final int BATCH = 256 * 1024;
    private static final int GRANTS = 1000;
    private static final String CLIENT = "spiffe://cluster.local/ns/shop/sa/checkout";
    private static final List<String> LOADS = List.of("produce, one record per request", "consume, one record per request",
        "produce, 256 KiB batches", "consume, 256 KiB batches");

    @TempDir
    static Path directory;

    @Test
    void writesWhatBothFeaturesCostOtherClients() throws Exception {
        Map<String, String> both = Map.of("authorizer.class.name", CountingAuthorizer.class.getName(), "sluice.partition.acls", "true",
            "sluice.old.producers", "edge/gateway");
        try (Broker off = broker("off", Map.of()); Broker on = broker("on", both); Broker control = broker("control", Map.of())) {
            List<Broker> order = new ArrayList<>(List.of(off, on, control));
            Map<Broker, List<double[]>> rounds = new HashMap<>();
            Random random = new Random(1);
            for (int round = -WARM_UP; round < ROUNDS; round++) {
                Collections.shuffle(order, random);
                for (Broker broker : order) {
                    double[] nanos = measure(broker);
                    if (round >= 0) {
                        rounds.computeIfAbsent(broker, key -> new ArrayList<>()).add(nanos);
                    }
                }
            }
            new Page("performance.md").write("features", table(rounds.get(off), rounds.get(on), rounds.get(control)));
        }
    }

    /** Starts a broker on which the client has the whole topic, and other accounts have partitions of it. */
    private static Broker broker(String name, Map<String, String> properties) throws Exception {
        Map<String, String> all = new HashMap<>(properties);
        all.put("log.segment.delete.delay.ms", "1000");
        Broker broker = new Broker(Files.createDirectory(directory.resolve(name)), all);
        List<AclBinding> acls = new ArrayList<>(List.of(GrantIndexTest.allow("User:" + CLIENT, "cost", AclOperation.ALL)));
        for (int i = 0; i < GRANTS; i++) {
            acls.add(GrantIndexTest.allow("User:spiffe://cluster.local/ns/tenants/sa/t" + i, "cost#" + i, AclOperation.ALL));
        }
        try (Admin admin = Admin.create(broker.client(Broker.SELF))) {
            admin.createAcls(acls).all().get();
        }
        return broker;
    }

    /** Returns the broker's CPU time for each of the loads. */
    private static double[] measure(Broker broker) throws Exception {
        Map<String, Object> client = broker.client(CLIENT);
        client.put("fetch.max.wait.ms", 10); // closing a consumer waits for its last fetch
        Map<String, Object> oneRecord = new HashMap<>(client);
        oneRecord.put("max.partition.fetch.bytes", 1); // the broker always returns at least one record
        Cost.recreateTopic(broker.client(Broker.SELF));
        double produced = Cost.nanosOf(() -> Cost.produce(client, REQUESTS, 0));
        double consumed = Cost.nanosOf(() -> Cost.consume(oneRecord, REQUESTS));
        Cost.recreateTopic(broker.client(Broker.SELF));
        return new double[] {produced, consumed, Cost.nanosOf(() -> Cost.produce(client, BATCHED_RECORDS, BATCH)), Cost.nanosOf(() -> Cost.consume(client, BATCHED_RECORDS))};
    }

    private static String table(List<double[]> off, List<double[]> on, List<double[]> control) {
        StringBuilder table = new StringBuilder(String.format(Locale.ROOT, "## Old producers and partition ACLs\n\n"
            + "Broker CPU time for a client that uses neither, with [both](old-producers.md) [features](partition-acls.md) on and %d partition grants for other accounts,\n"
            + "as a ratio to a broker with mesh identity and `StandardAuthorizer`. It includes the counting of `CountingAuthorizer`. The control is a second broker\n"
            + "without the features. Medians of %d interleaved rounds in random order, with their 95%% confidence intervals; records of %d bytes; Kafka %s.\n\n"
            + "| load | both features | control |\n|---|---|---|\n", GRANTS, ROUNDS, Cost.BYTES, System.getProperty("sluice.test.kafka")));
        for (int load = 0; load < LOADS.size(); load++) {
            table.append("| " + LOADS.get(load) + " | " + ratio(on, off, load) + " | " + ratio(control, off, load) + " |\n");
        }
        return table.toString();
    }

    /** The interval of a median lies between the values that are sqrt(n) ranks from the middle. */
    private static String ratio(List<double[]> own, List<double[]> base, int load) {
        List<Double> ratios = new ArrayList<>();
        for (int round = 0; round < own.size(); round++) {
            ratios.add(own.get(round)[load] / base.get(round)[load]);
        }
        ratios.sort(null);
        int low = Math.max(0, (int) (ratios.size() / 2.0 - 0.98 * Math.sqrt(ratios.size())));
        return String.format(Locale.ROOT, "%.3f (%.3f to %.3f)", Cost.median(ratios), ratios.get(low), ratios.get(ratios.size() - 1 - low));
    }
}
