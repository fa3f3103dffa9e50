package dev.sluice.kafka;

import java.nio.file.Paths;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaEntity;
import org.apache.kafka.server.quota.ClientQuotaType;

/**
 * Applies limits from a file to namespaces and service accounts, in addition to the quotas set in
 * Kafka. Kafka measures every client once a quota callback is installed, so this class also enables
 * per-client rate metrics, with or without limits.
 *
 * <p>A request counts against one quota, the most specific: user and client ID, then user or
 * service account, then namespace, then Kafka's defaults and client ID quotas in Kafka's order. If
 * a service account has both a Kafka quota and a limit in the file, the stricter applies.
 */
public final class MeshQuotaCallback implements ClientQuotaCallback {
    private final Map<ClientQuotaType, KafkaQuotas> ofKafka = new EnumMap<>(ClientQuotaType.class);
    /** The limits that Kafka last applied to its metrics, per quota type. */
    private final AtomicReferenceArray<Limits> applied = new AtomicReferenceArray<>(ClientQuotaType.values().length);
    private Clients clients;
    private Supplier<Limits> limits;

    /** Called by Kafka. */
    public MeshQuotaCallback() {
        for (ClientQuotaType type : ClientQuotaType.values()) {
            ofKafka.put(type, new KafkaQuotas());
        }
    }

    @Override
    public void configure(Map<String, ?> properties) {
        clients = Clients.read(properties);
        String file = ClientsConfig.read(properties).limits();
        limits = file.isEmpty() ? () -> Limits.NONE : new LimitsFile(Paths.get(file), ConsumerRate.minimum(properties), System::nanoTime)::limits;
    }

    @Override
    public Map<String, String> quotaMetricTags(ClientQuotaType type, KafkaPrincipal principal, String clientId) {
        Client client = clients.of(principal);
        KafkaQuotas kafka = ofKafka.get(type);
        Limits file = limits.get();
        if (kafka.ofUser(client.user(), clientId) != null) {
            return client.tags(clientId);
        }
        if (kafka.ofUser(client.user()) != null || file.of(type, client.account()) != null) {
            return client.tags();
        }
        if (file.of(type, client.namespace()) != null) {
            return client.tagsOfNamespace();
        }
        if (kafka.ofAnyUser(clientId) != null) {
            return client.tags(clientId);
        }
        if (kafka.ofAnyUser() == null && kafka.ofClientId(clientId) != null) {
            return Client.tagsOfClientId(clientId);
        }
        return client.tags();
    }

    /** Returns the limit for these metric tags, or null if there is none. */
    @Override
    public Double quotaLimit(ClientQuotaType type, Map<String, String> tags) {
        KafkaQuotas kafka = ofKafka.get(type);
        String namespace = tags.get(Client.NAMESPACE);
        String user = tags.get(Client.USER);
        String clientId = tags.get(Client.CLIENT_ID);
        if (namespace == null || user == null || clientId == null) {
            return null; // tags from another callback
        }
        if (user.isEmpty()) {
            return clientId.isEmpty() ? limits.get().of(type, namespace) : kafka.ofClientId(clientId);
        }
        if (!clientId.isEmpty()) {
            Double own = kafka.ofUser(user, clientId);
            return own == null ? kafka.ofAnyUser(clientId) : own;
        }
        Double own = stricter(kafka.ofUser(user), limits.get().of(type, Client.account(namespace, tags.get(Client.ACCOUNT))));
        return own == null ? kafka.ofAnyUser() : own;
    }

    private static Double stricter(Double one, Double other) {
        return one == null || other != null && other < one ? other : one;
    }

    @Override
    public void updateQuota(ClientQuotaType type, ClientQuotaEntity entity, double value) {
        ofKafka.get(type).set(entity, value);
    }

    @Override
    public void removeQuota(ClientQuotaType type, ClientQuotaEntity entity) {
        ofKafka.get(type).remove(entity);
    }

    /** Returns whether the limits file changed since the last call. Kafka tracks its own quotas. */
    @Override
    public boolean quotaResetRequired(ClientQuotaType type) {
        Limits now = limits.get();
        return applied.get(type.ordinal()) != now && applied.getAndSet(type.ordinal(), now) != now;
    }

    @Override
    public boolean updateClusterMetadata(Cluster cluster) {
        return false;
    }

    @Override
    public void close() {}
}
