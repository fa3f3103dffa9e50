package dev.sluice.kafka;

import java.util.Map;
import java.util.Set;

/** Decides which connections of a listener have their requests rewritten. */
final class Rewriting {
    /** Null unless old producers are translated. */
    private final OldProducers oldProducers;
    private final boolean partitionAcls;
    private final SpiffeId self;
    private final Set<String> superUsers;

    Rewriting(Map<String, ?> properties) {
        oldProducers = OldProducers.start(properties, KafkaVersion.running());
        self = IdentityConfig.read(properties).self();
        superUsers = SuperUsers.read(properties);
        // Operators give dedicated controllers the brokers' properties, but no partition is read or written there.
        boolean controller = String.valueOf(properties.get("process.roles")).matches("\\W*controller\\W*");
        boolean requested = FeaturesConfig.read(properties).partitionAcls() && !controller;
        String authorizer = String.valueOf(properties.get("authorizer.class.name"));
        partitionAcls = requested && authorizer.equals(CountingAuthorizer.NAME);
        // The plugin's authorizers report the state themselves.
        if (requested && !partitionAcls && !authorizer.equals(CountingAclAuthorizer.class.getName())) {
            Feature.PARTITION_ACLS.turnOff("authorizer.class.name is not " + CountingAuthorizer.NAME);
        }
    }

    boolean isOn() {
        return oldProducers != null || partitionAcls;
    }

    /** Returns the rewriter for a client's connection, or null if its bytes only need to be copied. */
    Rewriter of(MeshPrincipal client) {
        boolean old = oldProducers != null && oldProducers.lists(client);
        // Replication keeps its fetch sessions, even if User:* has a partition grant.
        boolean sessions = partitionAcls && !Feature.PARTITION_ACLS.isTurnedOff()
            && !client.id().equals(self) && !superUsers.contains(client.kafkaPrincipal().toString());
        return old || sessions ? new Rewriter(client, old ? oldProducers : null, sessions) : null;
    }
}
