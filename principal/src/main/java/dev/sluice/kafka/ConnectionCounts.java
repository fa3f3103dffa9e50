package dev.sluice.kafka;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import javax.management.MBeanServer;

/**
 * Connection counters, exposed as MBeans with the attribute Count: {@code
 * dev.sluice.kafka:type=mesh-identity,outcome=accepted}, and one per {@link Reason}, such as {@code
 * dev.sluice.kafka:type=mesh-identity,outcome=refused,reason=wrong-secret}. All are registered at
 * startup, so that an alert can distinguish zero from missing data.
 */
final class ConnectionCounts {
    private static final String NAME = "type=mesh-identity,outcome=";

    private final LongAdder accepted = new LongAdder();
    private final Map<Reason, LongAdder> refused = new EnumMap<>(Reason.class);
    private boolean published;

    ConnectionCounts() {
        for (Reason reason : Reason.values()) {
            refused.put(reason, new LongAdder());
        }
    }

    void accepted() {
        accepted.increment();
    }

    void refused(Reason reason) {
        refused.get(reason).increment();
    }

    /** Registers the MBeans. Later calls do nothing. */
    synchronized void publish(MBeanServer server) {
        if (published) {
            return;
        }
        published = true;
        Jmx.register(server, NAME + "accepted", accepted::sum);
        for (Map.Entry<Reason, LongAdder> entry : refused.entrySet()) {
            Jmx.register(server, NAME + "refused,reason=" + entry.getKey().code(), entry.getValue()::sum);
        }
    }
}
