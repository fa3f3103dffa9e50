package dev.sluice.kafka;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.server.quota.ClientQuotaEntity;

/**
 * The quotas of one type that were set with kafka-configs.sh. Each lookup returns null if no quota
 * is set.
 */
final class KafkaQuotas {
    private static final Object DEFAULT = new Object();

    private final Map<List<Object>, Double> quotas = new ConcurrentHashMap<>(); // keyed by user and client ID

    void set(ClientQuotaEntity entity, double value) {
        quotas.put(key(entity), value);
    }

    void remove(ClientQuotaEntity entity) {
        quotas.remove(key(entity));
    }

    private static List<Object> key(ClientQuotaEntity entity) {
        Object user = null;
        Object clientId = null;
        for (ClientQuotaEntity.ConfigEntity part : entity.configEntities()) {
            switch (part.entityType()) {
                case USER:
                    user = MetricNames.escape(part.name());
                    break;
                case DEFAULT_USER:
                    user = DEFAULT;
                    break;
                case CLIENT_ID:
                    clientId = part.name();
                    break;
                case DEFAULT_CLIENT_ID:
                    clientId = DEFAULT;
                    break;
                default:
                    throw new IllegalArgumentException("unknown part of a quota: " + part);
            }
        }
        return Arrays.asList(user, clientId);
    }

    Double ofUser(String user) {
        return get(user, null);
    }

    /** Returns the user's quota for this client ID, or for the default client ID. */
    Double ofUser(String user, String clientId) {
        return ofClientId(user, clientId);
    }

    Double ofAnyUser() {
        return get(DEFAULT, null);
    }

    /** Returns the default user's quota for this client ID, or for the default client ID. */
    Double ofAnyUser(String clientId) {
        return ofClientId(DEFAULT, clientId);
    }

    /** Returns the quota shared by all users of a client ID. */
    Double ofClientId(String clientId) {
        return ofClientId(null, clientId);
    }

    private Double ofClientId(Object user, String clientId) {
        Double quota = get(user, clientId);
        return quota == null ? get(user, DEFAULT) : quota;
    }

    private Double get(Object user, Object clientId) {
        return quotas.isEmpty() ? null : quotas.get(Arrays.asList(user, clientId));
    }
}
