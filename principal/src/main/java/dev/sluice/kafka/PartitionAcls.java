package dev.sluice.kafka;

import dev.sluice.kafka.internal.partition.GrantIndex;
import dev.sluice.kafka.internal.partition.Grants;
import dev.sluice.kafka.internal.partition.Requests;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Allows an action on a topic if partition grants cover every partition of it that the request concerns.
 * It never denies: Kafka's authorizer decides everything else.
 */
final class PartitionAcls {
    private static final Logger log = LoggerFactory.getLogger(PartitionAcls.class);
    /** Kafka gives a listener no reference to the authorizer. A combined node has two, with the same ACLs. */
    private static final List<PartitionAcls> LOADED = new CopyOnWriteArrayList<>();

    private final GrantIndex index = new GrantIndex();
    private final Requests requests;
    private volatile boolean loaded;
    private volatile boolean warned;

    private PartitionAcls(Requests requests) {
        this.requests = requests;
    }

    /** Returns null if partition ACLs are not requested or cannot work. */
    static PartitionAcls start(Map<String, ?> properties, String kafkaVersion) {
        if (!FeaturesConfig.read(properties).partitionAcls()) {
            return null;
        }
        if (kafkaVersion.endsWith("-ce")) {
            Feature.PARTITION_ACLS.turnOff("Confluent Server has its own request handling, which this plugin was not tested with");
            return null;
        }
        return Feature.PARTITION_ACLS.start(kafkaVersion, () -> new PartitionAcls(new Requests()));
    }

    /** Returns whether a client has a Read grant on a partition. */
    static boolean readsPartitions(KafkaPrincipal principal) {
        for (PartitionAcls acls : LOADED) {
            if (acls.index.reads(principal)) {
                return true;
            }
        }
        return false;
    }

    GrantIndex index() {
        return index;
    }

    /** Lets grants count. Before all ACLs are loaded, a deny could be missing. */
    synchronized void loaded() {
        if (!loaded) {
            loaded = true;
            LOADED.add(this);
        }
    }

    void close() {
        LOADED.remove(this);
    }

    /** Returns whether a client has partition grants. Kafka alone decides for all others. */
    boolean concerns(AuthorizableRequestContext context) {
        return loaded && index.hasGrants(context.principal());
    }

    /** Returns the grants that allow an action of the request on this thread, or null if they do not. A lookup uses no particular grant. */
    List<Action> allowing(AuthorizableRequestContext context, Action action) {
        String topic = action.resourcePattern().name();
        if (action.resourcePattern().resourceType() != ResourceType.TOPIC || !index.evaluate(context.principal(), grants -> grants.concern(topic))) {
            return null;
        }
        if (Requests.isLookup(context)) {
            boolean allowed = action.operation() == AclOperation.DESCRIBE && index.evaluate(context.principal(), grants -> grants.describeAny(topic));
            return allowed ? Collections.emptyList() : null;
        }
        List<Set<Integer>> partitions = partitionsOf(context, action);
        return index.evaluate(context.principal(), grants -> covering(grants, action, partitions));
    }

    private static List<Action> covering(Grants grants, Action action, List<Set<Integer>> partitions) {
        String topic = action.resourcePattern().name();
        List<Action> used = new ArrayList<>();
        for (Set<Integer> some : partitions) {
            for (int partition : some) {
                AclOperation granted = grants.allowing(action.operation(), topic, partition);
                if (granted == null) {
                    return null;
                }
                used.add(new Action(granted, new ResourcePattern(ResourceType.TOPIC, Grants.name(topic, partition), PatternType.LITERAL), 1,
                    action.logIfAllowed(), action.logIfDenied()));
            }
        }
        return used.isEmpty() ? null : used;
    }

    private List<Set<Integer>> partitionsOf(AuthorizableRequestContext context, Action action) {
        try {
            return requests.current(context).of(action.operation(), action.resourcePattern().name());
        } catch (ReflectiveOperationException | RuntimeException e) {
            // The feature stays on, so that one client's request cannot turn it off for the others.
            if (!warned) {
                warned = true;
                log.warn("Partition grants do not count for a request whose partitions cannot be read", e);
            }
            return Collections.emptyList();
        }
    }
}
