package dev.sluice.kafka;

import java.lang.management.ManagementFactory;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An optional feature that depends on Kafka's internals. If it cannot work it turns off, and the broker
 * keeps running. Each listener and authorizer starts it, so only changes of its state are logged.
 */
enum Feature {
    OLD_PRODUCERS("old-producers"),
    PARTITION_ACLS("partition-acls"),
    AUDIT_LOG("audit-log");

    private static final Logger log = LoggerFactory.getLogger(Feature.class);

    private final String label;
    private boolean published;
    /** Why the feature is off, or null. */
    private volatile String reason;

    Feature(String label) {
        this.label = label;
    }

    /** Runs the feature's self-test and returns its result, or turns the feature off and returns null. */
    <T> T start(String kafkaVersion, Callable<T> selfTest) {
        if (!KafkaVersion.isTested(kafkaVersion)) {
            turnOff("this plugin was not tested with Kafka " + kafkaVersion);
            return null;
        }
        try {
            T started = selfTest.call();
            turnOn();
            return started;
        } catch (Exception | LinkageError e) {
            turnOff("the self-test failed on Kafka " + kafkaVersion + ": " + (e.getCause() == null ? e : e.getCause()));
            return null;
        }
    }

    boolean isTurnedOff() {
        return reason != null;
    }

    void turnOn() {
        report(null);
    }

    void turnOff(String why) {
        report(why);
    }

    private synchronized void report(String why) {
        boolean changed = why != null && !why.equals(reason);
        reason = why;
        if (!published) {
            published = true;
            Jmx.register(ManagementFactory.getPlatformMBeanServer(), "type=feature-off,feature=" + label, () -> reason == null ? 0 : 1);
        }
        if (changed && this == OLD_PRODUCERS) {
            log.warn("Old producers are not translated: {}", why);
        } else if (changed && this == AUDIT_LOG) {
            log.warn("The audit log is turned off: {}", why);
        } else if (changed) {
            log.warn("Partition ACLs are turned off: {}", why);
        }
    }
}
