package dev.sluice.kafka;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs rejected connections with rate limiting, because clients retry forever and could flood the
 * log.
 *
 * <p>Rejections with the same reason and origin are logged once per minute, with the number of
 * suppressed repeats. The origin is the client's address only if the sidecar supplied it. An
 * unauthenticated address is printed but not used as the origin, because forged addresses would
 * defeat the limit. The total number of lines per minute is also bounded.
 */
final class RefusalLog {
    static final int LINES_PER_INTERVAL = 60;
    static final long INTERVAL = TimeUnit.MINUTES.toNanos(1);

    private static final int BURSTS = 256;

    private final Consumer<String> lines;
    private final LongSupplier clock;
    private final Map<String, Burst> bursts = new LinkedHashMap<String, Burst>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Burst> eldest) {
            return size() > BURSTS;
        }
    };
    private long intervalBegan;
    private int linesInInterval;
    private long suppressed;

    private static final class Burst {
        private long loggedAt;
        private long leftOut;
    }

    RefusalLog(Consumer<String> lines, LongSupplier nanoClock) {
        this.lines = lines;
        this.clock = nanoClock;
        this.intervalBegan = nanoClock.getAsLong();
    }

    static RefusalLog toLogger() {
        Logger log = LoggerFactory.getLogger(RefusalLog.class);
        return new RefusalLog(log::warn, System::nanoTime);
    }

    synchronized void refused(Refusal refusal, String peerHost) {
        long now = clock.getAsLong();
        String key = refusal.reason().code() + " " + origin(refusal, peerHost);
        Burst burst = bursts.get(key);
        if (burst != null && now - burst.loggedAt < INTERVAL) {
            burst.leftOut++;
            return;
        }
        if (!mayWrite(now)) {
            suppressed++;
            return;
        }
        lines.accept("Refused a connection from " + describe(refusal, peerHost) + ": " + refusal.getMessage()
            + leftOut(burst));
        if (burst == null) {
            burst = new Burst();
            bursts.put(key, burst);
        }
        burst.loggedAt = now;
        burst.leftOut = 0;
    }

    private boolean mayWrite(long now) {
        if (now - intervalBegan >= INTERVAL) {
            if (suppressed > 0) {
                lines.accept("Refused " + suppressed + " more connections without logging each; see the metrics"
                    + " dev.sluice.kafka:type=mesh-identity for the reasons");
            }
            intervalBegan = now;
            linesInInterval = 0;
            suppressed = 0;
        }
        return linesInInterval++ < LINES_PER_INTERVAL;
    }

    private static String origin(Refusal refusal, String peerHost) {
        if (!refusal.proven() || direct(refusal, peerHost)) {
            return peerHost;
        }
        String source = refusal.source();
        return source.substring(0, source.lastIndexOf(':')); // drop the port, which changes with every retry
    }

    private static String describe(Refusal refusal, String peerHost) {
        if (direct(refusal, peerHost)) {
            return peerHost;
        }
        return refusal.proven()
            ? refusal.source() + " (by the proxy at " + peerHost + ")"
            : peerHost + " (which claims to forward for " + refusal.source() + ")";
    }

    /**
     * Returns whether the client connected without a proxy, as when the broker terminates TLS. Its
     * address then has no port.
     */
    private static boolean direct(Refusal refusal, String peerHost) {
        return refusal.source() == null || refusal.source().equals(peerHost);
    }

    private static String leftOut(Burst burst) {
        return burst == null || burst.leftOut == 0 ? "" : "; and " + burst.leftOut + " more like it since the last line";
    }
}
