package dev.sluice.kafka;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.Action;

/** Counts allowed requests by principal, operation, resource and API until they are written. */
final class AuditSummaries {
    /** Concurrent requests can exceed this by one entry each. */
    static final int LIMIT = 20_000;

    private final Map<Key, Long> counts = new ConcurrentHashMap<>();
    private Instant since = Instant.now();

    /** Returns false if there is no room. */
    boolean add(KafkaPrincipal principal, Action action, String request) {
        Key key = new Key(principal, action, request);
        if (counts.size() >= LIMIT && !counts.containsKey(key)) {
            return false;
        }
        counts.merge(key, 1L, Long::sum);
        return true;
    }

    boolean isHalfFull() {
        return counts.size() >= LIMIT / 2;
    }

    /** Removes the counts and passes them on, without holding a lock. Only one thread may call it. */
    void drain(Consumer<AuditEvent> events) {
        Instant from = since;
        since = Instant.now();
        for (Key key : new ArrayList<>(counts.keySet())) {
            events.accept(new AuditEvent("summary").with("principal", key.principalType + ":" + key.principalName)
                .on(key.operation, key.type, key.name).with("request", key.request).with("count", counts.remove(key)).with("since", from));
        }
    }

    private static final class Key {
        private final String principalType;
        private final String principalName;
        private final AclOperation operation;
        private final ResourceType type;
        private final String name;
        private final String request;

        Key(KafkaPrincipal principal, Action action, String request) {
            this.principalType = principal.getPrincipalType();
            this.principalName = bounded(principal.getName());
            this.operation = action.operation();
            this.type = action.resourcePattern().resourceType();
            this.name = bounded(action.resourcePattern().name());
            this.request = request;
        }

        /** Keeps one character more than an event shows, so that the event is marked as truncated. */
        private static String bounded(String text) {
            return text.length() > AuditEvent.LONGEST_TEXT ? text.substring(0, AuditEvent.LONGEST_TEXT + 1) : text;
        }

        @Override
        public boolean equals(Object other) {
            if (!(other instanceof Key)) {
                return false;
            }
            Key that = (Key) other;
            return operation == that.operation && type == that.type && name.equals(that.name) && request.equals(that.request)
                && principalName.equals(that.principalName) && principalType.equals(that.principalType);
        }

        @Override
        public int hashCode() {
            return (principalName.hashCode() * 31 + name.hashCode()) * 31 + request.hashCode();
        }
    }
}
