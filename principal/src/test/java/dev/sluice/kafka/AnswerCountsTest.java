package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.management.ObjectName;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AnswerCountsTest {
    private final AnswerCounts counts = new AnswerCounts();
    private final String user = "u" + UUID.randomUUID(); // all tests of this JVM share the MBeans

    @BeforeEach
    void configure() {
        counts.configure(Map.of());
    }

    private void answer(int request, ResourceType type, String name, boolean audited, AuthorizationResult answer) {
        counts.answered(new Context(user, request), List.of(new Action(AclOperation.READ, new ResourcePattern(type, name, PatternType.LITERAL), 1,
            audited, audited)), List.of(answer));
    }

    private int series(String properties) throws Exception {
        return ManagementFactory.getPlatformMBeanServer()
            .queryNames(new ObjectName("dev.sluice.kafka:type=requests,user=" + user + properties + ",*"), null).size();
    }

    @Test
    void countsOnlyAuditedActions() throws Exception {
        answer(ApiKeys.METADATA.id, ResourceType.TOPIC, "orders", true, AuthorizationResult.ALLOWED);
        answer(ApiKeys.METADATA.id, ResourceType.TOPIC, "of-a-list", false, AuthorizationResult.DENIED);
        assertEquals(1, series(""));
        assertEquals(1, series(",answer=allowed,request=Metadata,resource=topic,resource-name=orders"));
    }

    @Test
    void publishesTheNumberOfSeriesThatShowUsage() throws Exception {
        answer(ApiKeys.METADATA.id, ResourceType.TOPIC, "", true, AuthorizationResult.DENIED);
        answer(ApiKeys.HEARTBEAT.id, ResourceType.GROUP, "readers", true, AuthorizationResult.DENIED);
        answer(ApiKeys.PRODUCE.id, ResourceType.TOPIC, "orders", true, AuthorizationResult.ALLOWED);
        List<String> lines = List.of(Exporter.text().split("\n"));
        long exported = lines.stream()
            .filter(line -> line.startsWith("sluice_client_requests_total{") && (line.contains("resource=\"topic\"") || line.contains("request=\"other\"")))
            .count();
        assertEquals(exported, Exporter.value(lines.stream().filter(line -> line.startsWith("sluice_client_request_series ")).findFirst().get()));
    }

    @Test
    void countsOnlyDenialsForNonTopicResources() throws Exception {
        answer(ApiKeys.HEARTBEAT.id, ResourceType.GROUP, "readers", true, AuthorizationResult.ALLOWED);
        answer(ApiKeys.HEARTBEAT.id, ResourceType.GROUP, "theirs, \"mine\"\n", true, AuthorizationResult.DENIED);
        counts.answeredForAny(new Context(user, ApiKeys.INIT_PRODUCER_ID.id), ResourceType.TOPIC, AuthorizationResult.DENIED);
        assertEquals(2, series(""));
        assertEquals(1, series(",answer=denied,resource=group,resource-name=theirs%2C%20%22mine%22%0A"));
        assertEquals(1, series(",answer=denied,request=InitProducerId,resource-name=any"));
    }

    @Test
    void countsOverlongResourceNamesAsOther() throws Exception {
        answer(ApiKeys.METADATA.id, ResourceType.TOPIC, "x".repeat(250), true, AuthorizationResult.DENIED);
        answer(ApiKeys.METADATA.id, ResourceType.TOPIC, "y".repeat(30000), true, AuthorizationResult.DENIED);
        assertEquals(1, series(""));
        assertEquals(1, series(",resource-name=other"));
    }

    @Test
    void toleratesUnknownApiKeys() throws Exception {
        answer(9999, ResourceType.TOPIC, "orders", true, AuthorizationResult.ALLOWED);
        assertEquals(0, series(""));
    }

    static final class Context implements AuthorizableRequestContext {
        private final String user;
        private final int request;

        Context(String user, int request) {
            this.user = user;
            this.request = request;
        }

        @Override
        public KafkaPrincipal principal() {
            return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user);
        }

        @Override
        public int requestType() {
            return request;
        }

        @Override
        public int requestVersion() {
            return ApiKeys.hasId(request) ? ApiKeys.forId(request).latestVersion() : 0;
        }

        @Override
        public String listenerName() {
            return "MESH";
        }

        @Override
        public SecurityProtocol securityProtocol() {
            return SecurityProtocol.SSL;
        }

        @Override
        public InetAddress clientAddress() {
            return InetAddress.getLoopbackAddress();
        }

        @Override
        public String clientId() {
            return "";
        }

        @Override
        public int correlationId() {
            return 1;
        }
    }
}
