package dev.sluice.kafka;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;

/**
 * The engine for inbound connections. Its handshake is the sidecar's PROXY header, which is
 * mandatory.
 *
 * <p>Kafka calls the engine only when bytes arrive, so the header timeout closes a connection at
 * its next byte. A silent connection holds no buffers and is closed by connections.max.idle.ms, as
 * with Kafka's own TLS.
 */
final class ServerEngine extends PassThroughEngine {
    private final Gate gate;
    private final Rewriting rewriting;
    private final ConnectionListener listener;
    private final LongSupplier clock;
    private final long limitNanos;
    private final long createdAt;
    private Refusal refusal;

    ServerEngine(String peerHost, int peerPort, IdentityConfig config, Gate gate, Rewriting rewriting, ConnectionListener listener, LongSupplier nanoClock) {
        super(peerHost, peerPort, true, config.bufferBytes());
        this.gate = gate;
        this.rewriting = rewriting;
        this.listener = listener;
        this.clock = nanoClock;
        this.limitNanos = TimeUnit.MILLISECONDS.toNanos(config.headerTimeoutMillis());
        this.createdAt = nanoClock.getAsLong();
    }

    @Override
    HandshakeStatus waitingFor() {
        return HandshakeStatus.NEED_UNWRAP;
    }

    @Override
    SSLEngineResult handshakeUnwrap(ByteBuffer source) throws SSLException {
        if (refusal != null) {
            throw refusal;
        }
        try {
            Header header = HeaderReader.read(source);
            if (header == null) {
                checkTime();
                return new SSLEngineResult(Status.BUFFER_UNDERFLOW, HandshakeStatus.NEED_UNWRAP, 0, 0);
            }
            MeshPrincipal client = gate.admit(header);
            session().authenticated(client);
            Rewriter rewriter = rewriting.of(client);
            if (rewriter != null) {
                rewrite(rewriter);
            }
            source.position(source.position() + header.length());
            listener.accepted(client);
            return finish(header.length(), 0);
        } catch (Refusal e) {
            refusal = e;
            listener.refused(e, getPeerHost());
            throw e;
        }
    }

    private void checkTime() throws Refusal {
        if (clock.getAsLong() - createdAt > limitNanos) {
            throw Refusal.of(Reason.TOO_SLOW, TimeUnit.NANOSECONDS.toMillis(limitNanos) + " ms");
        }
    }

    @Override
    SSLEngineResult handshakeWrap(ByteBuffer target) throws SSLException {
        throw new SSLException("cannot write before the PROXY header has been received");
    }

    @Override
    public boolean getUseClientMode() {
        return false;
    }

    @Override
    public boolean getNeedClientAuth() {
        return true;
    }
}
