package dev.sluice.kafka.internal.wire;

import javax.net.ssl.SSLException;

/** A frame that cannot be rewritten. Kafka closes the connection whose engine throws it. */
public final class MalformedFrame extends SSLException {
    private static final long serialVersionUID = 1L;

    /** The reason is logged, so it must not contain the client's bytes. */
    public MalformedFrame(String reason) {
        super(reason);
    }
}
