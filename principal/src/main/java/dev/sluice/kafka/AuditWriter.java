package dev.sluice.kafka;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.Action;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes audit events in a thread of its own. Callers never wait: what does not fit is dropped and counted. */
final class AuditWriter {
    private static final Logger log = LoggerFactory.getLogger(AuditWriter.class);
    /** The thread polls, so that no request pays for waking it. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long CLOSE_MILLIS = 1000;
    private static final LongAdder DROPPED = new LongAdder();

    static {
        Jmx.register(ManagementFactory.getPlatformMBeanServer(), "type=audit-dropped", DROPPED::sum);
    }

    private final Queue<byte[]> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger queuedBytes = new AtomicInteger();
    private final AuditSummaries summaries = new AuditSummaries();
    /** The dropped events that no line has reported yet. */
    private final AtomicLong unreported = new AtomicLong();
    private final Thread thread = new Thread(this::run, "sluice-audit-log");
    private final OutputStream output;
    private final int capacity;
    private final long summaryNanos;
    private volatile boolean closed;
    private boolean failing;
    /** Whether a failed write may have left a part of its line. */
    private boolean torn;

    AuditWriter(AuditConfig config, OutputStream output) {
        this.output = output;
        capacity = config.queueBytes();
        summaryNanos = TimeUnit.MILLISECONDS.toNanos(config.summaryMillis());
        addChange(new AuditEvent("start"));
        thread.setDaemon(true);
        thread.start();
    }

    /** Adds an event that a client without permissions can cause. These get half of the queue, so that a flood cannot hide a change. */
    void add(AuditEvent event) {
        enqueue(event.line(), capacity / 2);
    }

    void addChange(AuditEvent event) {
        enqueue(event.line(), capacity);
    }

    void summarize(KafkaPrincipal principal, Action action, String request) {
        if (!summaries.add(principal, action, request)) {
            drop();
        }
    }

    void drop() {
        unreported.incrementAndGet();
        DROPPED.increment();
    }

    private void enqueue(byte[] line, int limit) {
        if (queuedBytes.addAndGet(line.length) > limit) {
            queuedBytes.addAndGet(-line.length);
            drop();
        } else {
            queue.add(line);
        }
    }

    /** Gives the thread a second to write what is left. */
    void close() {
        closed = true;
        LockSupport.unpark(thread);
        try {
            thread.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (thread.isAlive()) {
            log.warn("The audit log is incomplete: its output is too slow, and the node stops without waiting for it");
        }
    }

    private void run() {
        long summarizedAt = System.nanoTime();
        while (!closed) {
            boolean due = System.nanoTime() - summarizedAt >= summaryNanos || summaries.isHalfFull();
            if (due) {
                summarizedAt = System.nanoTime();
            }
            writePending(due);
            flush();
            if (queue.isEmpty() && !closed) {
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
        writePending(true);
        writeOrDrop(new AuditEvent("stop").line());
        flush();
    }

    private void writePending(boolean withSummaries) {
        // Only what is queued now, so that a flood does not hold up the summaries and the count of drops.
        for (int left = queuedBytes.get(); left > 0 && !queue.isEmpty();) {
            byte[] line = queue.remove();
            left -= line.length;
            queuedBytes.addAndGet(-line.length);
            writeOrDrop(line);
        }
        if (withSummaries) {
            summaries.drain(event -> writeOrDrop(event.line()));
        }
        long dropped = unreported.get();
        if (dropped > 0 && write(new AuditEvent("dropped").with("count", dropped).line())) {
            unreported.addAndGet(-dropped);
        }
    }

    private void writeOrDrop(byte[] line) {
        if (!write(line)) {
            drop();
        }
    }

    private boolean write(byte[] line) {
        try {
            if (torn) {
                output.write('\n');
                torn = false;
            }
            output.write(line);
        } catch (IOException | RuntimeException e) {
            torn |= !(e instanceof FileNotFoundException);
            failed(e);
            return false;
        }
        if (failing) {
            failing = false;
            Feature.AUDIT_LOG.turnOn();
        }
        return true;
    }

    private void flush() {
        try {
            output.flush();
        } catch (IOException e) {
            failed(e);
        }
    }

    private void failed(Exception e) {
        failing = true;
        Feature.AUDIT_LOG.turnOff("events are dropped until it can be written again: " + e.getMessage());
    }
}
