package dev.sluice.kafka;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads the limits file on access, at most once per second. An invalid file leaves the previous
 * limits in place. At startup there are none, so its valid lines apply: a node that fails to start
 * is worse than a missing limit. An absent file means no limits, because its ConfigMap is optional.
 */
final class LimitsFile {
    private static final Logger log = LoggerFactory.getLogger(LimitsFile.class);
    private static final long READ_AFTER = TimeUnit.SECONDS.toNanos(1);
    private static final int LARGEST = 1 << 20; // the maximum size of a ConfigMap
    private static final int ITEMS_SHOWN = 10;
    private static final String ABSENT = "\0absent";
    /**
     * The number of errors in the last file read. It is static because a combined node has two
     * readers.
     */
    private static final AtomicLong MISTAKES = new AtomicLong();

    static {
        Jmx.register(ManagementFactory.getPlatformMBeanServer(), "type=limits-mistakes", MISTAKES::get);
    }

    private final Path file;
    private final long minimumConsumerRate;
    private final LongSupplier clock;
    private final AtomicLong readAt;
    private volatile String text; // the file's content, or the read error
    private volatile Limits limits;

    LimitsFile(Path file, long minimumConsumerRate, LongSupplier nanoClock) {
        this.file = file;
        this.minimumConsumerRate = minimumConsumerRate;
        this.clock = nanoClock;
        this.readAt = new AtomicLong(nanoClock.getAsLong());
        read();
    }

    Limits limits() {
        long last = readAt.get();
        long now = clock.getAsLong();
        if (now - last >= READ_AFTER && readAt.compareAndSet(last, now)) {
            read();
        }
        return limits;
    }

    private void read() {
        String now;
        Limits read = Limits.NONE;
        List<String> mistakes;
        try {
            if (Files.size(file) > LARGEST) {
                throw new IOException("the file is larger than " + LARGEST + " bytes");
            }
            now = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
            if (now.equals(text)) {
                return;
            }
            read = Limits.parse(now);
            mistakes = read.mistakes();
        } catch (IOException e) {
            // Without its ConfigMap the volume is an empty directory. A missing directory is a wrong path or mount.
            if (e instanceof NoSuchFileException && Files.isDirectory(file.toAbsolutePath().getParent())) {
                removeLimits();
                return;
            }
            now = e.toString();
            mistakes = Collections.singletonList("cannot read the file: " + e);
        }
        if (now.equals(text)) {
            return;
        }
        text = now;
        MISTAKES.set(mistakes.size());
        if (mistakes.isEmpty()) {
            log.info("Loaded client limits from {}", file);
        } else {
            log.error("The client limits in {} are invalid, so {}: {}", file,
                limits == null ? "only the valid lines apply" : "the previous limits stay in effect",
                firstOf(mistakes));
        }
        if (mistakes.isEmpty() || limits == null) {
            limits = read;
            warnAboutStalls();
        }
    }

    private void removeLimits() {
        if (!ABSENT.equals(text)) {
            text = ABSENT;
            limits = Limits.NONE;
            MISTAKES.set(0);
            log.info("The client limits file {} does not exist; only quotas set in Kafka apply", file);
        }
    }

    private void warnAboutStalls() {
        List<String> clients = limits.consumersBelow(minimumConsumerRate);
        if (!clients.isEmpty()) {
            log.warn("A consumer_byte_rate below {} can stall consumers on a large record batch; raise it for {} in {}",
                minimumConsumerRate, firstOf(clients), file);
        }
    }

    private static List<String> firstOf(List<String> items) {
        return items.subList(0, Math.min(ITEMS_SHOWN, items.size()));
    }
}
