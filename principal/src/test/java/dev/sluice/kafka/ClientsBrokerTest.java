package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.strimzi.kafka.metrics.prometheus.ServerKafkaMetricsReporter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stock broker that counts and limits clients, observed through the Prometheus JMX exporter. */
class ClientsBrokerTest {
    private static final Path SERIES = Path.of("src", "test", "resources", "series-clients.txt");
    private static final Map<String, String> QUOTA_WINDOW = Map.of("quota.window.num", "3", "quota.window.size.seconds", "1");

    @TempDir
    static Path directory;
    private static Path limits;
    private static Broker broker;
    private static Traffic traffic;
    private static URI strimzisReporter;

    @BeforeAll
    static void start() throws Exception {
        limits = Files.write(directory.resolve("limits"), List.of(
            "shop/greedy.producer_byte_rate = 10000", "shop/greedy.consumer_byte_rate = 10000",
            "batch/enough.consumer_byte_rate = " + ConsumerRate.minimum(QUOTA_WINDOW),
            "batch/stalled.consumer_byte_rate = " + ConsumerRate.minimum(QUOTA_WINDOW) / 4,
            "shop/busy.request_percentage = 0.01", "shop/builder.controller_mutation_rate = 0.1"));
        int strimzi = Broker.freePort();
        strimzisReporter = URI.create("http://localhost:" + strimzi + "/metrics");
        Map<String, String> properties = new HashMap<>(Map.of(
            "authorizer.class.name", CountingAuthorizer.class.getName(),
            "client.quota.callback.class", MeshQuotaCallback.class.getName(),
            "replica.selector.class", CountingReplicaSelector.class.getName(),
            "sluice.clients.limits", limits.toString(),
            "allow.everyone.if.no.acl.found", "true", "broker.rack", "a"));
        properties.putAll(QUOTA_WINDOW);
        properties.put("metric.reporters", JmxReporter.class.getName() + "," + ServerKafkaMetricsReporter.class.getName());
        properties.put("prometheus.metrics.reporter.listener", "http://localhost:" + strimzi);
        broker = new Broker(directory, properties);
        try (Admin admin = Admin.create(broker.client(Broker.SELF))) {
            admin.createAcls(List.of(new AclBinding(new ResourcePattern(ResourceType.TOPIC, "salaries", PatternType.LITERAL),
                new AccessControlEntry("User:" + Broker.SELF, "*", AclOperation.ALL, AclPermissionType.ALLOW)))).all().get(60, TimeUnit.SECONDS);
            create(admin, "orders", 1);
            create(admin, "salaries", 1);
            create(admin, "large", 1);
        }
        traffic = new Traffic(broker);
        traffic.write(id("shop", "checkout"), "orders");
        traffic.write(id("shop", "greedy"), "orders");
        traffic.write(id("shop", "busy"), "orders");
        traffic.write(id("shop", "curious"), "salaries");
        traffic.read(id("billing", "invoices"), "orders", "b");
        traffic.read(id("billing", "reports"), "orders", "");
        traffic.read(id("shop", "greedy"), "orders", "a");
    }

    private static void create(Admin admin, String topic, int partitions) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1)), new CreateTopicsOptions().retryOnQuotaViolation(false))
            .all().get(60, TimeUnit.SECONDS);
    }

    private static String id(String namespace, String account) {
        return "spiffe://cluster.local/ns/" + namespace + "/sa/" + account;
    }

    @AfterAll
    static void stop() throws Exception {
        if (traffic != null) {
            traffic.close();
        }
        if (broker != null) {
            broker.close();
        }
    }

    private interface Seen {
        boolean now() throws Exception;
    }

    private static void eventually(Seen seen) throws Exception {
        for (int tries = 300; !seen.now(); tries--) {
            assertTrue(tries > 0, Exporter.text());
            Thread.sleep(200);
        }
    }

    private static double throttleTime(String... labels) throws Exception {
        return Exporter.sum("kafka_server_produce_throttle_time", labels);
    }

    @Test
    void throttlesOnlyTheLimitedAccount() throws Exception {
        eventually(() -> throttleTime("client_account=\"greedy\"") > 0);
        eventually(() -> Exporter.sum("kafka_server_produce_byte_rate", "client_account=\"checkout\"") > 10000);
        assertEquals(0, throttleTime("client_account=\"checkout\""));
    }

    @Test
    void reloadsLimitsWithoutARestart() throws Exception {
        traffic.write(id("late", "one"), "orders");
        traffic.write(id("late", "two"), "orders");
        eventually(() -> Exporter.sum("kafka_server_produce_byte_rate", "client_namespace=\"late\"") > 20000);
        assertEquals(0, throttleTime("client_namespace=\"late\""));
        Files.write(limits, List.of("late.producer_byte_rate = 10000"), StandardOpenOption.APPEND);
        eventually(() -> throttleTime("client_namespace=\"late\"") > 0);
        assertEquals(0, throttleTime("client_namespace=\"late\"", "client_account="), "the namespace shares its limit");
    }

    @Test
    void kafkaQuotasStillApply() throws Exception {
        traffic.write(id("kafkas", "own"), "orders");
        eventually(() -> Exporter.sum("kafka_server_produce_byte_rate", "client_account=\"own\"") > 10000);
        assertEquals(0, throttleTime("client_account=\"own\""));
        try (Admin admin = Admin.create(broker.client(Broker.SELF))) {
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(new ClientQuotaEntity(Map.of("user", id("kafkas", "own"))),
                List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 10000.0))))).all().get(60, TimeUnit.SECONDS);
        }
        eventually(() -> throttleTime("client_account=\"own\"") > 0);
    }

    @Test
    void theMinimumConsumerRateDeliversALargeBatchThatALowerRateWithholds() throws Exception {
        try (var producer = new KafkaProducer<>(broker.client(Broker.SELF), new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>("large", new byte[1_048_000])).get(60, TimeUnit.SECONDS);
        }
        try (var enough = largeBatchConsumer("enough"); var stalled = largeBatchConsumer("stalled")) {
            eventually(() -> !enough.poll(Duration.ofMillis(100)).isEmpty());
            eventually(() -> {
                assertEquals(0, stalled.poll(Duration.ofMillis(100)).count());
                return stalled.metrics().values().stream()
                    .anyMatch(metric -> metric.metricName().name().equals("fetch-throttle-time-max") && (Double) metric.metricValue() > 0);
            });
        }
    }

    private static KafkaConsumer<byte[], byte[]> largeBatchConsumer(String account) {
        var consumer = new KafkaConsumer<>(broker.client(id("batch", account)), new ByteArrayDeserializer(), new ByteArrayDeserializer());
        TopicPartition partition = new TopicPartition("large", 0);
        consumer.assign(List.of(partition));
        consumer.seek(partition, 0);
        return consumer;
    }

    @Test
    void countsDenialsByAccount() throws Exception {
        eventually(() -> Exporter.sum("sluice_client_requests_total", "answer=\"denied\"", "client_namespace=\"shop\"",
            "client_account=\"curious\"", "resource_name=\"salaries\"") > 0);
        assertEquals(0, Exporter.sum("sluice_client_requests_total", "answer=\"denied\"", "client_account=\"checkout\""));
    }

    /** test/prometheus tests the chart's dashboard and alerts with these series. */
    @Test
    void eachSeriesOfTheDashboardHasData() throws Exception {
        boolean old = ApiKeys.LIST_OFFSETS.isVersionDeprecated((short) 0); // Kafka 4 removed all deprecated versions
        if (old) {
            Traffic.askAsOldClientsDo(broker.port, Bytes.tcp4(Bytes.id(id("shop", "museum")), Bytes.secret(Bytes.SECRET)), "orders");
        }
        try (Admin admin = Admin.create(broker.client(id("shop", "builder")))) {
            create(admin, "built", 5);
            assertThrows(ExecutionException.class, () -> create(admin, "too-much", 5));
        }
        if (Boolean.getBoolean("sluice.update")) {
            Thread.sleep(5000);
            Files.write(SERIES, new TreeSet<>(withData(Exporter.text())));
        }
        List<String> needed = Files.readAllLines(SERIES).stream().filter(line -> old || !line.contains("deprecated=\"true\"")
            && !line.startsWith("kafka_network_requestmetrics_deprecated")).collect(Collectors.toList());
        assertTrue(needed.size() > 20, needed::toString);
        eventually(() -> withData(Exporter.text()).containsAll(needed));
        List<String> ofKafka = needed.stream().filter(line -> line.startsWith("kafka_server_")).collect(Collectors.toList());
        eventually(() -> withData(Exporter.read(strimzisReporter)).containsAll(ofKafka));
    }

    /** test/prometheus tests the dashboard's sizing row with these series. */
    @Test
    void eachSizingSeriesHasData() throws Exception {
        boolean separatePools = System.getProperty("sluice.test.kafka").compareTo("4.2") >= 0;
        for (String series : Files.readAllLines(SERIES.resolveSibling("series-sizing.txt"))) {
            if (separatePools || !series.startsWith("kafka_server_broker_")) {
                // A gauge may still belong to another test's broker in this JVM, so only the rates must be positive.
                eventually(() -> Exporter.text().lines()
                    .anyMatch(line -> line.startsWith(series + " ") && (!series.contains("_ratio") || Exporter.value(line) > 0)));
            }
        }
    }

    /**
     * Returns the non-zero client series, ignoring request versions, and the series that are zero
     * on a healthy broker.
     */
    private static Set<String> withData(String text) {
        Pattern ours = Pattern.compile("(kafka_network_requestmetrics_deprecated|(sluice_client|kafka_server_).*client_namespace=\"(shop|billing)\").*");
        return text.lines()
            .filter(line -> ours.matcher(line).matches() && Exporter.value(line) > 0 || line.matches("sluice_(client_left_out_total|limits_mistakes) .*"))
            .map(line -> line.substring(0, line.lastIndexOf(' ')).replaceAll("version=\"\\d+\"", "version=\"any\"").replace("client_id=\"\",", ""))
            .collect(Collectors.toSet());
    }
}
