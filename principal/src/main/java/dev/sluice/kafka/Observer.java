package dev.sluice.kafka;

import java.lang.management.ManagementFactory;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts for plug-ins that stand in for Kafka's own. Whatever happens here, Kafka gets the answer that it would
 * get without: after a first failure nothing is counted any more, nor on a version of Kafka that was not tested.
 */
final class Observer {
    private static final Logger log = LoggerFactory.getLogger(Observer.class);

    /** A node that is broker and controller has an authorizer for each, and one set of MBeans. */
    private static ClientCounts ofThisJvm;

    private volatile Clients clients;
    private volatile ClientCounts counts;

    interface Counting {
        void count(Clients clients, ClientCounts counts);
    }

    void configure(Map<String, ?> properties) {
        configure(properties, KafkaVersion.running());
    }

    void configure(Map<String, ?> properties, String version) {
        ClientsConfig config = ClientsConfig.read(properties);
        if (!KafkaVersion.isTested(version)) {
            log.warn("Clients are not counted: this plug-in was not tested with Kafka {}, and leaves all to Kafka's own classes", version);
            return;
        }
        clients = Clients.read(properties);
        counts = ofThisJvm(config.series());
    }

    private static synchronized ClientCounts ofThisJvm(int series) {
        if (ofThisJvm == null) {
            ofThisJvm = new ClientCounts(ManagementFactory.getPlatformMBeanServer(), series);
        }
        return ofThisJvm;
    }

    void observe(Counting counting) {
        ClientCounts into = counts;
        if (into == null) {
            return;
        }
        try {
            counting.count(clients, into);
        } catch (Throwable e) { // an Error, too: a class may be missing
            counts = null;
            log.error("Clients are not counted any more; Kafka works on as it does without that", e);
        }
    }
}
