package dev.sluice.kafka;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import javax.management.MBeanServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Per-client counters, each exposed as an MBean. Clients choose the resource names, so the number
 * of counters is bounded: one client gets at most a tenth of them, and detailed counters at most
 * three quarters in total. The overflow is counted as {@link #OTHER}, per client while counters
 * remain.
 */
final class ClientCounts {
    static final String OTHER = "other";

    private static final Logger log = LoggerFactory.getLogger(ClientCounts.class);
    private static final Client OTHERS = new Client("", OTHER, "");
    private static final int OF_OTHERS = 6; // two outcomes each of requests, reads and old Produce requests

    private final MBeanServer server;
    private final int most;
    private final Map<String, Map<Object, LongAdder>> counts = new ConcurrentHashMap<>();
    private final LongAdder leftOut = new LongAdder();
    private volatile int series;
    private volatile boolean full;
    private boolean counting;
    private volatile int requestSeries;
    private boolean countingRequests;

    ClientCounts(MBeanServer server, int most) {
        this.server = server;
        this.most = most;
        setCounting(true);
    }

    /**
     * Publishes the proof that an authorizer counts, which sluice acl diff needs to call a permission
     * unused. Its value reveals the series that were lost on their way to Prometheus.
     */
    synchronized void setCountingRequests(boolean now) {
        if (now && !countingRequests) {
            Jmx.register(server, "type=request-series", () -> requestSeries);
        } else if (!now && countingRequests) {
            Jmx.unregister(server, "type=request-series");
        }
        countingRequests = now;
    }

    /** Frozen counters must not pass for idle clients, so this metric is removed when counting stops. */
    synchronized void setCounting(boolean now) {
        if (now && !counting) {
            Jmx.register(server, "type=left-out", leftOut::sum);
        } else if (!now && counting) {
            Jmx.unregister(server, "type=left-out");
        }
        counting = now;
    }

    /**
     * Increments one of a client's counters.
     *
     * @param what the counter's key; its toString returns MBean name properties, such as {@code
     * type=requests,request=FETCH}
     * @param rest the key to use when no counter is left for {@code what}; one of a small fixed set
     */
    void add(Client client, Object what, Object rest) {
        LongAdder count = find(client, what);
        if (count == null && hasRoomForDetails(client)) {
            count = register(client, what);
        }
        if (count == null) {
            leaveOut();
            count = find(client, rest);
        }
        if (count == null) {
            Client named = series < most - OF_OTHERS ? client : OTHERS;
            count = find(named, rest);
            if (count == null) {
                count = register(named, rest);
            }
        }
        count.increment();
    }

    private LongAdder find(Client client, Object what) {
        Map<Object, LongAdder> own = counts.get(client.user());
        return own == null ? null : own.get(what);
    }

    private boolean hasRoomForDetails(Client client) {
        Map<Object, LongAdder> own = counts.get(client.user());
        return series < most - most / 4 && (own == null || own.size() < most / 10);
    }

    private void leaveOut() {
        leftOut.increment();
        if (!full) {
            full = true;
            log.warn("Reached the maximum number of client counters; further requests are counted as {}. Raise {}, currently {}", OTHER,
                ClientsConfig.SERIES, most);
        }
    }

    private synchronized LongAdder register(Client client, Object what) {
        LongAdder count = find(client, what);
        if (count == null) {
            count = new LongAdder();
            Jmx.register(server, what + "," + client, count::sum);
            counts.computeIfAbsent(client.user(), user -> new ConcurrentHashMap<>()).put(what, count);
            series++;
            if (CountedRequest.showsUsage(what)) {
                requestSeries++;
            }
        }
        return count;
    }
}
