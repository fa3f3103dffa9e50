package dev.sluice.kafka;

import java.lang.management.ManagementFactory;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the counting code of the classes that replace Kafka's own, without affecting their results.
 * Counting stops after the first failure, and never starts on an untested Kafka version.
 */
final class Observer {
    private static final Logger log = LoggerFactory.getLogger(Observer.class);

    /** Shared, because a combined node has two authorizers and one set of MBeans. */
    private static ClientCounts ofThisJvm;

    private final boolean ofAuthorizer;
    private volatile Clients clients;
    private volatile ClientCounts counts;

    interface Counting {
        void count(Clients clients, ClientCounts counts);
    }

    Observer() {
        this(false);
    }

    private Observer(boolean ofAuthorizer) {
        this.ofAuthorizer = ofAuthorizer;
    }

    /** Returns the only kind of observer that proves that the node counts requests. */
    static Observer ofAuthorizer() {
        return new Observer(true);
    }

    void configure(Map<String, ?> properties) {
        configure(properties, KafkaVersion.running());
    }

    void configure(Map<String, ?> properties, String version) {
        ClientsConfig config = ClientsConfig.read(properties);
        if (!KafkaVersion.isTested(version)) {
            log.warn("Clients are not counted: this plugin was not tested with Kafka {}. Kafka's own classes still apply", version);
            return;
        }
        clients = Clients.read(properties);
        counts = ofThisJvm(config.series());
        if (ofAuthorizer) {
            counts.setCountingRequests(true);
        }
    }

    private static synchronized ClientCounts ofThisJvm(int series) {
        if (ofThisJvm == null) {
            ofThisJvm = new ClientCounts(ManagementFactory.getPlatformMBeanServer(), series);
        }
        ofThisJvm.setCounting(true);
        return ofThisJvm;
    }

    void observe(Counting counting) {
        ClientCounts into = counts;
        if (into == null) {
            return;
        }
        try {
            counting.count(clients, into);
        } catch (Throwable e) { // includes Errors, such as a missing class
            counts = null;
            into.setCounting(false);
            if (ofAuthorizer) {
                into.setCountingRequests(false);
            }
            log.error("Clients are not counted any more because counting failed; Kafka is otherwise unaffected", e);
        }
    }
}
