package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.quota.ClientQuotaEntity;
import org.apache.kafka.server.quota.ClientQuotaEntity.ConfigEntity;
import org.apache.kafka.server.quota.ClientQuotaEntity.ConfigEntityType;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MeshQuotaCallbackTest {
    private static final ClientQuotaType TYPE = ClientQuotaType.PRODUCE;
    private static final String LIMITED = "spiffe://cluster.local/ns/payments/sa/checkout";
    private static final String OF_NAMESPACE = "spiffe://cluster.local/ns/payments/sa/reports";
    private static final String FREE = "spiffe://cluster.local/ns/shop/sa/web";

    @TempDir
    Path directory;
    private final MeshQuotaCallback callback = new MeshQuotaCallback();

    @BeforeEach
    void configure() throws Exception {
        Path limits = Files.write(directory.resolve("limits"), List.of(
            "payments.producer_byte_rate = 1000", "payments/checkout.producer_byte_rate = 500"));
        callback.configure(Map.of("sluice.clients.limits", limits.toString()));
    }

    private Map<String, String> tags(String name, String clientId) {
        return callback.quotaMetricTags(TYPE, new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name), clientId);
    }

    private Double limit(String name, String clientId) {
        return callback.quotaLimit(TYPE, tags(name, clientId));
    }

    private static ClientQuotaEntity entity(ConfigEntityType type, String name) {
        return entity(type, name, null, null);
    }

    private static ClientQuotaEntity entity(ConfigEntityType type, String name, ConfigEntityType second, String secondName) {
        List<ConfigEntity> parts = new ArrayList<>(List.of(part(type, name)));
        if (second != null) {
            parts.add(part(second, secondName));
        }
        return () -> parts;
    }

    private static ConfigEntity part(ConfigEntityType type, String name) {
        return new ConfigEntity() {
            @Override
            public String name() {
                return name;
            }

            @Override
            public ConfigEntityType entityType() {
                return type;
            }
        };
    }

    @Test
    void accountsOfANamespaceShareItsLimitUnlessTheyHaveTheirOwn() {
        assertEquals(500.0, limit(LIMITED, "a"));
        assertEquals(1000.0, limit(OF_NAMESPACE, "a"));
        assertEquals(tags(OF_NAMESPACE, "a"), tags("spiffe://cluster.local/ns/payments/sa/another", "b"));
        assertNotEquals(tags(OF_NAMESPACE, "a"), tags(LIMITED, "a"));
        assertNull(callback.quotaLimit(ClientQuotaType.FETCH, callback.quotaMetricTags(ClientQuotaType.FETCH,
            new KafkaPrincipal(KafkaPrincipal.USER_TYPE, LIMITED), "a")));
    }

    @Test
    void unlimitedClientHasItsOwnMetrics() {
        assertNull(limit(FREE, "a"));
        assertEquals(tags(FREE, "a"), tags(FREE, "b"));
        assertNotEquals(tags(FREE, "a"), tags("alice", "a"));
        assertNull(limit("alice", "a"));
    }

    @Test
    void stricterOfTwoLimitsApplies() {
        callback.updateQuota(TYPE, entity(ConfigEntityType.USER, LIMITED), 600);
        assertEquals(500.0, limit(LIMITED, "a"));
        callback.updateQuota(TYPE, entity(ConfigEntityType.USER, LIMITED), 400);
        assertEquals(400.0, limit(LIMITED, "a"));
        callback.removeQuota(TYPE, entity(ConfigEntityType.USER, LIMITED));
        assertEquals(500.0, limit(LIMITED, "a"));
    }

    /** Sets quotas from least to most specific; each overrides the previous one. */
    @Test
    void mostSpecificQuotaApplies() {
        callback.updateQuota(TYPE, entity(ConfigEntityType.DEFAULT_CLIENT_ID, ""), 1);
        assertEquals(1.0, limit(FREE, "a"));
        assertEquals(tags(FREE, "a"), tags("alice", "a"), "all who use a client id share its quota");
        callback.updateQuota(TYPE, entity(ConfigEntityType.CLIENT_ID, "a"), 2);
        assertEquals(2.0, limit(FREE, "a"));
        assertEquals(1.0, limit(FREE, "b"));
        callback.updateQuota(TYPE, entity(ConfigEntityType.DEFAULT_USER, ""), 3);
        assertEquals(3.0, limit(FREE, "a"));
        callback.updateQuota(TYPE, entity(ConfigEntityType.DEFAULT_USER, "", ConfigEntityType.DEFAULT_CLIENT_ID, ""), 4);
        assertEquals(4.0, limit(FREE, "a"));
        assertNotEquals(tags(FREE, "a"), tags(FREE, "b"));
        callback.updateQuota(TYPE, entity(ConfigEntityType.DEFAULT_USER, "", ConfigEntityType.CLIENT_ID, "a"), 5);
        assertEquals(5.0, limit(FREE, "a"));
        assertEquals(4.0, limit(FREE, "b"));
        assertEquals(1000.0, limit(OF_NAMESPACE, "a"), "a namespace says more than a default");
        callback.updateQuota(TYPE, entity(ConfigEntityType.USER, OF_NAMESPACE), 6);
        assertEquals(6.0, limit(OF_NAMESPACE, "a"));
        callback.updateQuota(TYPE, entity(ConfigEntityType.USER, OF_NAMESPACE, ConfigEntityType.DEFAULT_CLIENT_ID, ""), 7);
        assertEquals(7.0, limit(OF_NAMESPACE, "a"));
        callback.updateQuota(TYPE, entity(ConfigEntityType.USER, OF_NAMESPACE, ConfigEntityType.CLIENT_ID, "a"), 8);
        assertEquals(8.0, limit(OF_NAMESPACE, "a"));
        assertEquals(7.0, limit(OF_NAMESPACE, "b"));
    }

    @Test
    void requestsOneQuotaResetPerTypeAfterAChange() {
        assertTrue(callback.quotaResetRequired(TYPE));
        assertFalse(callback.quotaResetRequired(TYPE));
        assertTrue(callback.quotaResetRequired(ClientQuotaType.FETCH));
    }
}
