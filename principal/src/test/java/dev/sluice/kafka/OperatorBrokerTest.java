package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker configured as operators do it: nodes and the operator's clients use TLS listeners
 * without the plugin, and one more listener uses mesh identity. That listener also gets a keystore,
 * which is unused.
 */
class OperatorBrokerTest {
    private static final String ALICE = "spiffe://cluster.local/ns/apps/sa/alice";
    private static final String BOB = "spiffe://cluster.local/ns/apps/sa/bob";

    @TempDir
    static Path directory;

    /** The broker forwards the request to a controller whose listener has Kafka's own principal builder. */
    @Test
    void theOperatorsControllersDecideOnServiceAccounts() throws Exception {
        Map<String, String> tls = certificates();
        int replication = Broker.freePort();
        int controlPlane = Broker.freePort();
        Map<String, String> more = new HashMap<>(Map.of(
            "listeners", "REPLICATION://localhost:" + replication + ",CONTROLPLANE://localhost:" + controlPlane,
            "listener.security.protocol.map", "REPLICATION:SSL,CONTROLPLANE:SSL",
            "inter.broker.listener.name", "REPLICATION", "controller.listener.names", "CONTROLPLANE",
            "controller.quorum.voters", "1@localhost:" + controlPlane, "super.users", "User:O=workload",
            "ssl.endpoint.identification.algorithm", "",
            "listener.name.replication.ssl.client.auth", "required", "listener.name.controlplane.ssl.client.auth", "required"));
        for (String listener : List.of("replication", "controlplane")) {
            tls.forEach((name, value) -> more.put("listener.name." + listener + "." + name, value));
        }
        more.putAll(Map.of("listener.name.mesh.ssl.client.auth", "required", "listener.name.mesh.ssl.keystore.type", "JKS",
            "listener.name.mesh.ssl.keystore.location", directory.resolve("nowhere.jks").toString()));
        more.putAll(Map.of("authorizer.class.name", CountingAuthorizer.NAME, AuditConfig.LOG, "true", AuditConfig.FILE, directory.resolve("audit").toString()));
        Map<String, Object> operator = new HashMap<>(tls);
        operator.putAll(Map.of("bootstrap.servers", "localhost:" + replication, "security.protocol", "SSL",
            "ssl.endpoint.identification.algorithm", ""));

        try (Broker broker = new Broker(Files.createDirectory(directory.resolve("broker")), more);
                Admin admin = Admin.create(operator)) {
            admin.createAcls(List.of(new AclBinding(new ResourcePattern(ResourceType.TOPIC, "mine", PatternType.PREFIXED),
                new AccessControlEntry("User:" + ALICE, "*", AclOperation.CREATE, AclPermissionType.ALLOW))))
                .all().get(60, TimeUnit.SECONDS);
            create(broker, ALICE, "mine");
            assertEquals(List.of("mine"), List.copyOf(admin.listTopics().names().get(60, TimeUnit.SECONDS)));
            ExecutionException refused = assertThrows(ExecutionException.class, () -> create(broker, BOB, "mine-too"));
            assertInstanceOf(TopicAuthorizationException.class, refused.getCause());
        }
        AuditEvents events = AuditEvents.read(directory.resolve("audit"));
        events.require("acl-created", "principal", "User:O=workload", "aclPrincipal", "User:" + ALICE);
        events.require("admin", "principal", "User:" + ALICE, "operation", "Create", "resourceName", "mine");
        events.require("denied", "principal", "User:" + BOB, "operation", "Create", "resourceName", "mine-too");
    }

    private static void create(Broker broker, String id, String topic) throws Exception {
        try (Admin admin = Admin.create(broker.client(id))) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get(60, TimeUnit.SECONDS);
        }
    }

    private static Map<String, String> certificates() throws Exception {
        Path files = new TestCa(Files.createDirectory(directory.resolve("ca"))).issue("RSA");
        return Map.of(
            "ssl.keystore.type", "PEM", "ssl.keystore.certificate.chain", Files.readString(files.resolve("cert-chain.pem")),
            "ssl.keystore.key", Files.readString(files.resolve("key.pem")),
            "ssl.truststore.type", "PEM", "ssl.truststore.certificates", Files.readString(files.resolve("root-cert.pem")));
    }
}
