package dev.sluice.kafka;

import java.lang.management.ManagementFactory;

/** Counts connections and logs rejections for all listeners in this JVM. */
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
    public void accepted() {
        counts.accepted();
    }

    @Override
    public void refused(Refusal refusal, String peerHost) {
        counts.refused(refusal.reason());
        refusals.refused(refusal, peerHost);
    }
}
