package dev.sluice.kafka;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Finds the pod that sent a request. Kafka gives an authorizer only the sidecar's address, but it passes
 * on the principal object that was created for the connection. A subclass cannot carry the address,
 * because KafkaPrincipal.equals compares classes. Entries are weak, so they go away with their connections.
 */
final class PodAddresses {
    private final Map<Key, String> addresses = new ConcurrentHashMap<>();
    private final ReferenceQueue<KafkaPrincipal> collected = new ReferenceQueue<>();

    /** Returns the IP of an address with or without a port, or null for a node's connection to itself. */
    static String ip(String source) {
        int colon = source.indexOf(':');
        String ip = source;
        if (source.startsWith("[")) {
            ip = source.substring(1, source.indexOf(']'));
        } else if (colon >= 0 && colon == source.lastIndexOf(':')) {
            ip = source.substring(0, colon);
        }
        return ip.equals("0.0.0.0") ? null : ip;
    }

    void add(MeshPrincipal client) {
        for (Reference<?> key = collected.poll(); key != null; key = collected.poll()) {
            addresses.remove(key);
        }
        addresses.put(new Key(client.kafkaPrincipal(), collected), client.source());
    }

    /** Returns null for a forwarded request, and on a listener without mesh identity. */
    String of(KafkaPrincipal principal) {
        String source = addresses.get(new Key(principal, null));
        return source == null ? null : ip(source);
    }

    private static final class Key extends WeakReference<KafkaPrincipal> {
        private final int hash;

        Key(KafkaPrincipal principal, ReferenceQueue<KafkaPrincipal> queue) {
            super(principal, queue);
            hash = System.identityHashCode(principal);
        }

        @Override
        public boolean equals(Object other) {
            KafkaPrincipal principal = get();
            return this == other || principal != null && other instanceof Key && ((Key) other).get() == principal;
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}
