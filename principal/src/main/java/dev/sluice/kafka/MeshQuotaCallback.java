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
 * Limits namespaces and service accounts by a file, beside the quotas that are set in Kafka. Kafka measures whom it
 * may have to limit, so with this class it has metrics of every client, whether there are limits or not.
 *
 * <p>What a client does counts against one quota only, the most specific: that of a user's client id, of the user or
 * service account, of the namespace, and then Kafka's defaults and quotas of client ids, in Kafka's order. If a
 * service account has one in Kafka and one in the file, the stricter counts.
 */
public final class MeshQuotaCallback implements ClientQuotaCallback {
    private final Map<ClientQuotaType, KafkaQuotas> ofKafka = new EnumMap<>(ClientQuotaType.class);
    /** What Kafka has adapted its metrics to, by type. */
    private final AtomicReferenceArray<Limits> applied = new AtomicReferenceArray<>(ClientQuotaType.values().length);
    private Clients clients;
    private Supplier<Limits> limits;

    /** Made by Kafka. */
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

    /** Returns the limit of what has these tags, or null if it has none. */
    @Override
    public Double quotaLimit(ClientQuotaType type, Map<String, String> tags) {
        KafkaQuotas kafka = ofKafka.get(type);
        String namespace = tags.get(Client.NAMESPACE);
        String user = tags.get(Client.USER);
        String clientId = tags.get(Client.CLIENT_ID);
        if (namespace == null || user == null || clientId == null) {
            return null; // not ours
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

    /** Whether the file has changed since Kafka asked last; it knows of its own quotas. */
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
