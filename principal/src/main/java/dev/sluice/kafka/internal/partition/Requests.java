package dev.sluice.kafka.internal.partition;

import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/** Tells which partitions the request that is being authorized concerns. */
public final class Requests {
    private static final int METADATA = 3;
    private static final int DESCRIBE_TOPIC_PARTITIONS = 75;

    private final RequestThread thread = new RequestThread();
    private final Map<Integer, RequestReader> readers = new HashMap<>();
    /** Kafka authorizes each group of an OffsetFetch separately, so reading the request each time would take quadratic time. */
    private final ThreadLocal<WeakReference<Partitions>> last = new ThreadLocal<>();

    /** Finds and tests everything that it needs of Kafka, and throws if something is missing or different. */
    public Requests() throws ReflectiveOperationException {
        for (Api api : Api.values()) {
            readers.put(api.key, new RequestReader(api));
        }
    }

    /** Returns whether a request only asks for a topic's partitions and their leaders, which every client needs. */
    public static boolean isLookup(AuthorizableRequestContext context) {
        return context.requestType() == METADATA || context.requestType() == DESCRIBE_TOPIC_PARTITIONS;
    }

    /** Returns the partitions of the request on the current thread, or none if a partition grant cannot allow it. */
    public Partitions current(AuthorizableRequestContext context) throws ReflectiveOperationException {
        Partitions partitions = last.get() == null ? null : last.get().get();
        if (partitions == null || partitions.context != context) {
            partitions = read(context);
            last.set(new WeakReference<>(partitions));
        }
        return partitions;
    }

    private Partitions read(AuthorizableRequestContext context) throws ReflectiveOperationException {
        RequestReader reader = readers.get(context.requestType());
        Object request = reader == null ? null : thread.requestOf(context);
        Partitions partitions = new Partitions(context, request == null ? AclOperation.UNKNOWN : reader.api.operation);
        if (request == null) {
            return partitions;
        }
        Map<Uuid, String> names = new HashMap<>();
        for (NamedPartition named : reader.read(request)) {
            boolean byId = !named.topicId.equals(Uuid.ZERO_UUID);
            if (byId && !names.containsKey(named.topicId)) {
                names.put(named.topicId, thread.nameOf(named.topicId));
            }
            partitions.add(byId ? names.get(named.topicId) : named.topic, named.index);
        }
        return partitions;
    }

    /** The distinct partitions of one request, by topic. */
    public static final class Partitions {
        private final AuthorizableRequestContext context;
        private final AclOperation operation;
        private final Map<String, Set<Integer>> byTopic = new HashMap<>();
        private final Set<Integer> ofUnknownTopics = new HashSet<>();

        Partitions(AuthorizableRequestContext context, AclOperation operation) {
            this.context = context;
            this.operation = operation;
        }

        void add(String topic, int partition) {
            (topic == null || topic.isEmpty() ? ofUnknownTopics : byTopic.computeIfAbsent(topic, name -> new HashSet<>())).add(partition);
        }

        /**
         * Returns the partitions of a topic that an operation would be allowed on, and those of
         * unknown topic IDs, which Kafka may have resolved to this topic a moment ago.
         */
        public List<Set<Integer>> of(AclOperation asked, String topic) {
            return asked == operation ? Arrays.asList(byTopic.getOrDefault(topic, Collections.emptySet()), ofUnknownTopics) : Collections.emptyList();
        }
    }
}
