package dev.sluice.kafka;

import java.security.Principal;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * The authenticated peer of a connection. It is immutable and created once per connection, because
 * Kafka requests it for every request.
 */
final class MeshPrincipal implements Principal {
    private final SpiffeId id;
    private final KafkaPrincipal kafkaPrincipal;
    private final String source;

    MeshPrincipal(SpiffeId id, String name, String source) {
        this.id = id;
        this.kafkaPrincipal = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
        this.source = source;
    }

    SpiffeId id() {
        return id;
    }

    KafkaPrincipal kafkaPrincipal() {
        return kafkaPrincipal;
    }

    /** Returns the client's address and port as the broker's sidecar saw them. */
    String source() {
        return source;
    }

    /** Returns the Kafka principal name, which Kafka's default principal builder also uses. */
    @Override
    public String getName() {
        return kafkaPrincipal.getName();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MeshPrincipal && ((MeshPrincipal) other).id.equals(id);
    }

    @Override
    public int hashCode() {
        return id.hashCode();
    }

    @Override
    public String toString() {
        return getName();
    }
}
