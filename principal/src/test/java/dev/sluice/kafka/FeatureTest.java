package dev.sluice.kafka;

import static org.apache.kafka.server.authorizer.AuthorizationResult.ALLOWED;
import static org.apache.kafka.server.authorizer.AuthorizationResult.DENIED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that old producers and partition ACLs turn off, loudly and safely, where they cannot work. */
class FeatureTest {
    private static final Map<String, Object> BOTH = Map.of("node.id", "1", "sluice.old.producers", "edge/gateway", "sluice.partition.acls", "true");

    /** Registers the gauges before a second copy of the plugin can. */
    @BeforeAll
    static void start() {
        OldProducers.start(BOTH, KafkaVersion.running());
        PartitionAcls.start(BOTH, KafkaVersion.running());
    }

    @Test
    void anUntestedVersionTurnsBothOffWithALogLineAndAMetric() throws Exception {
        try (CapturedLog log = new CapturedLog()) {
            for (int listener = 0; listener < 3; listener++) {
                assertNull(OldProducers.start(BOTH, "5.0.0"));
                assertNull(PartitionAcls.start(BOTH, "5.0.0"));
            }
            assertEquals(1, log.linesWith("Old producers are not translated: this plugin was not tested with Kafka 5.0.0"));
            assertEquals(1, log.linesWith("Partition ACLs are turned off: this plugin was not tested with Kafka 5.0.0"));
        }
        assertEquals(List.of(1.0, 1.0), List.of(off("old-producers"), off("partition-acls")));

        assertNull(OldProducers.start(BOTH, "3.8.1"), "Kafka 3 needs no translation");
        assertNotNull(PartitionAcls.start(BOTH, KafkaVersion.running()));
        assertEquals(List.of(0.0, 0.0), List.of(off("old-producers"), off("partition-acls")));
    }

    @Test
    void partitionAclsTurnOffOnConfluentServerAndWithAnotherAuthorizer() throws Exception {
        Map<String, Object> properties = TestGate.properties();
        properties.putAll(Map.of("sluice.partition.acls", "true", "authorizer.class.name", StandardAuthorizer.class.getName(), "process.roles", List.of("controller")));
        try (CapturedLog log = new CapturedLog()) {
            new Rewriting(properties);
            assertEquals(0, log.linesWith("Partition ACLs"), "a dedicated controller does not need them");
            properties.put("process.roles", List.of("broker", "controller"));
            new Rewriting(properties);
            assertEquals(1, log.linesWith("Partition ACLs are turned off: authorizer.class.name is not dev.sluice.kafka.CountingAuthorizer"));
            assertNull(PartitionAcls.start(BOTH, "8.1.0-ce"));
            assertEquals(1, log.linesWith("Partition ACLs are turned off: Confluent Server"));
        }
        assertEquals(1, off("partition-acls"));
    }

    static Stream<Set<String>> ofOldProducers() {
        return withAlternatives(KafkaApiTest.OLD_PRODUCERS_ONLY);
    }

    static Stream<Set<String>> ofPartitionAcls() {
        return Stream.concat(withAlternatives(KafkaApiTest.PARTITION_ACLS_ONLY), Stream.of(Set.of("org.apache.kafka.common.message.FetchRequestData")));
    }

    /** Groups the names that one class has in different releases. */
    private static Stream<Set<String>> withAlternatives(Set<String> names) {
        return names.stream().map(name -> name.substring(name.lastIndexOf('.'))).distinct()
            .map(simple -> Set.copyOf(names.stream().filter(name -> name.endsWith(simple)).toList()));
    }

    @ParameterizedTest
    @MethodSource("ofOldProducers")
    void aListenerStartsWithoutAClassThatTheTranslationNeeds(Set<String> missing) throws Exception {
        assumeFalse(KafkaVersion.running().startsWith("3."));
        Map<String, Object> properties = TestGate.properties();
        properties.put("sluice.old.producers", "edge/gateway");
        Connections.INSTANCE.publish();
        try (CapturedLog log = new CapturedLog(); PluginLoader loader = new PluginLoader(missing);
                SslEngineFactory factory = (SslEngineFactory) loader.loadClass(MeshIdentitySslEngineFactory.class.getName()).getConstructor().newInstance()) {
            factory.configure(properties);
            assertNotNull(factory.createServerSslEngine("127.0.0.6", 1));
            assertEquals(1, log.linesWith("Old producers are not translated: the self-test failed"));
        }
    }

    @ParameterizedTest
    @MethodSource("ofPartitionAcls")
    void aGrantAllowsNothingWithoutAClassThatPartitionAclsNeed(Set<String> missing) throws Exception {
        new Observer().configure(Map.of());
        try (CapturedLog log = new CapturedLog(); PluginLoader loader = new PluginLoader(missing);
                StandardAuthorizer authorizer = (StandardAuthorizer) loader.loadClass(CountingAuthorizer.class.getName()).getConstructor().newInstance()) {
            start(authorizer, BOTH);
            assertEquals(1, log.linesWith("Partition ACLs are turned off: the self-test failed"));
            assertEquals(List.of(DENIED, ALLOWED), ask(authorizer, ApiKeys.METADATA, AclOperation.DESCRIBE));
        }
    }

    @Test
    void aGrantNeedsThePropertyAndTheRequestOnTheThread() throws Exception {
        try (StandardAuthorizer off = new CountingAuthorizer(); StandardAuthorizer on = new CountingAuthorizer()) {
            start(off, Map.of("node.id", "1"));
            start(on, BOTH);
            assertEquals(List.of(DENIED, ALLOWED), ask(off, ApiKeys.METADATA, AclOperation.DESCRIBE));
            assertEquals(List.of(ALLOWED, ALLOWED), ask(on, ApiKeys.METADATA, AclOperation.DESCRIBE));
            assertEquals(List.of(DENIED, ALLOWED), ask(on, ApiKeys.METADATA, AclOperation.WRITE));
            assertEquals(List.of(DENIED, ALLOWED), ask(on, ApiKeys.PRODUCE, AclOperation.WRITE));
        }
    }

    @Test
    void invalidPropertiesStopTheNode() {
        for (Map<String, String> invalid : List.of(Map.of("sluice.old.producers", "gateway"), Map.of("sluice.old.producers", "edge/*"), Map.of("sluice.old.producer", "a/b"),
                Map.of("sluice.partition.acls", "yes"), Map.of("sluice.partition.acl", "true"))) {
            assertThrows(ConfigException.class, () -> FeaturesConfig.read(invalid), invalid.toString());
        }
        assertEquals(Set.of(), FeaturesConfig.read(Map.of("sluice.old.producers", "")).oldProducers());
    }

    private static void start(StandardAuthorizer authorizer, Map<String, ?> properties) throws Exception {
        CountingAuthorizerTest.configure(authorizer, properties);
        authorizer.loadSnapshot(Map.of(Uuid.randomUuid(), StandardAcl.fromAclBinding(GrantIndexTest.allow("User:granted", "orders#3", AclOperation.WRITE)),
            Uuid.randomUuid(), StandardAcl.fromAclBinding(GrantIndexTest.allow("User:granted", "open", AclOperation.WRITE))));
        authorizer.completeInitialLoad();
    }

    /** Asks about the topics orders and open. */
    private static List<AuthorizationResult> ask(StandardAuthorizer authorizer, ApiKeys request, AclOperation operation) {
        return authorizer.authorize(new AnswerCountsTest.Context("granted", request.id), Stream.of("orders", "open")
            .map(topic -> new Action(operation, new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL), 1, false, false)).toList());
    }

    private static double off(String feature) throws Exception {
        return Exporter.sum("sluice_plugin_feature_off", "feature=\"" + feature + "\"");
    }
}
