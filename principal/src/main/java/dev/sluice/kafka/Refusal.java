package dev.sluice.kafka;

import javax.net.ssl.SSLHandshakeException;

/**
 * A rejected connection. It extends SSLHandshakeException because Kafka treats that, and three
 * related types, as an authentication failure. Kafka would retry after a plain SSLException.
 */
final class Refusal extends SSLHandshakeException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;
    private final String source;
    private final boolean proven;

    private Refusal(Reason reason, String detail, String source, boolean proven) {
        super(reason.code() + ": " + reason.sentence() + (detail.isEmpty() ? "" : " (" + detail + ")"));
        this.reason = reason;
        this.source = source;
        this.proven = proven;
    }

    /** Returns a rejection that occurred before the header's addresses were parsed. */
    static Refusal of(Reason reason, String detail) {
        return new Refusal(reason, detail, null, false);
    }

    /** Returns a rejection of an unauthenticated header, whose source address may be forged. */
    static Refusal claimed(Reason reason, String detail, String source) {
        return new Refusal(reason, detail, source, false);
    }

    /**
     * Returns a rejection of a header with a valid secret, whose source address comes from the
     * sidecar.
     */
    static Refusal proven(Reason reason, String detail, String source) {
        return new Refusal(reason, detail, source, true);
    }

    Reason reason() {
        return reason;
    }

    /** Returns the client's address and port from the header, or null if they were not parsed. */
    String source() {
        return source;
    }

    /** Returns whether {@link #source} comes from this pod's sidecar. */
    boolean proven() {
        return proven;
    }

    /** Omits the stack trace, which is not useful here and costs more than the rejection itself. */
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
