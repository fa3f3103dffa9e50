package dev.sluice.kafka;

import static org.apache.kafka.server.authorizer.AuthorizationResult.ALLOWED;
import static org.apache.kafka.server.authorizer.AuthorizationResult.DENIED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import javax.management.ObjectName;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CountingAuthorizerTest {
    private final String user = "u" + UUID.randomUUID(); // all tests of this JVM share the MBeans
    private final AuthorizableRequestContext producer = new AnswerCountsTest.Context(user, ApiKeys.PRODUCE.id);

    static Set<String> countingOnly() {
        return KafkaApiTest.COUNTING_ONLY;
    }

    @ParameterizedTest
    @MethodSource("countingOnly")
    void aMissingClassTurnsCountingOffAndLeavesAuthorizationUnchanged(String missing) throws Exception {
        Feature.AUDIT_LOG.turnOn(); // registers the gauge before the second copy of the plugin can
        try (CapturedLog log = new CapturedLog();
                PluginLoader loader = new PluginLoader(Set.of(missing));
                StandardAuthorizer authorizer = (StandardAuthorizer) loader.loadClass(CountingAuthorizer.class.getName()).getConstructor().newInstance()) {
            start(authorizer, "orders", true);
            for (int request = 0; request < 2; request++) {
                assertEquals(List.of(ALLOWED, DENIED), authorizer.authorize(producer, List.of(write("orders"), write("salaries"))));
                assertEquals(ALLOWED, authorizer.authorizeByResourceType(producer, AclOperation.WRITE, ResourceType.TOPIC));
                assertEquals(DENIED, authorizer.authorizeByResourceType(producer, AclOperation.READ, ResourceType.TOPIC));
            }
            assertEquals(1, log.linesWith("Clients are not counted"));
            assertEquals(1, log.linesWith("NoClassDefFoundError: " + missing.replace('.', '/')));
            assertEquals(1, log.linesWith("The audit log is turned off: the self-test failed"));
            assertEquals(0, series());
        }
    }

    @Test
    void kafkasProbeIsNotCountedButATopicOfTheSameNameIs() throws Exception {
        try (StandardAuthorizer authorizer = new CountingAuthorizer()) {
            start(authorizer, "*", false);
            assertEquals(ALLOWED, authorizer.authorizeByResourceType(producer, AclOperation.WRITE, ResourceType.TOPIC));
            assertEquals(0, series());
            authorizer.authorize(producer, List.of(write("hardcode")));
            assertEquals(1, series());
        }
    }

    private void start(StandardAuthorizer authorizer, String writableTopic, boolean audited) throws Exception {
        configure(authorizer, Map.of("node.id", "1", AuditConfig.LOG, audited));
        authorizer.addAcl(Uuid.randomUuid(),
            new StandardAcl(ResourceType.TOPIC, writableTopic, PatternType.LITERAL, "User:" + user, "*", AclOperation.WRITE, AclPermissionType.ALLOW));
        authorizer.completeInitialLoad();
    }

    static void configure(StandardAuthorizer authorizer, Map<String, ?> properties) throws Exception {
        authorizer.configure(properties);
        for (Method method : StandardAuthorizer.class.getMethods()) {
            if (method.getName().equals("withPluginMetrics")) { // required from Kafka 4.1 on
                method.invoke(authorizer, Class.forName("org.apache.kafka.common.metrics.internals.PluginMetricsImpl")
                    .getConstructor(Metrics.class, Map.class).newInstance(new Metrics(), Map.of()));
            }
        }
    }

    private static Action write(String topic) {
        return new Action(AclOperation.WRITE, new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL), 1, true, true);
    }

    private int series() throws Exception {
        return ManagementFactory.getPlatformMBeanServer().queryNames(new ObjectName("dev.sluice.kafka:type=requests,user=" + user + ",*"), null).size();
    }
}
