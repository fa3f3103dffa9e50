package dev.sluice.kafka;

import java.lang.management.ManagementFactory;

/** Counts and logs the connections of all listeners in this JVM. */
final class Connections implements ConnectionListener {
    static final Connections INSTANCE = new Connections(new ConnectionCounts(), RefusalLog.toLogger());

    private final ConnectionCounts counts;
    private final RefusalLog refusals;

    Connections(ConnectionCounts counts, RefusalLog refusals) {
        this.counts = counts;
        this.refusals = refusals;
    }

    /** Registers the counters in JMX. Later calls do nothing. */
    void publish() {
        counts.publish(ManagementFactory.getPlatformMBeanServer());
    }

    @Override
    public void accepted(MeshPrincipal client) {
        counts.accepted();
        AuditLog.connections().accepted(client);
    }

    @Override
    public void refused(Refusal refusal, String peerHost) {
        counts.refused(refusal.reason());
        refusals.refused(refusal, peerHost);
        AuditLog.connections().refused(refusal, peerHost);
    }
}
