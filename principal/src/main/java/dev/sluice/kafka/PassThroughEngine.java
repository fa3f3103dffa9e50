package dev.sluice.kafka;

import dev.sluice.kafka.internal.wire.Pump;
import dev.sluice.kafka.internal.wire.Wire;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;

/**
 * An SSLEngine that copies bytes after the handshake, unchanged unless it has a {@link Rewriter}.
 * Subclasses define the handshake.
 *
 * <p>Its results are tailored to the loops in Kafka's SslTransportLayer:
 *
 * <ul>
 *   <li>FINISHED appears only in the last result of the handshake, where Kafka checks for it.
 *   <li>Missing handshake bytes are BUFFER_UNDERFLOW. OK with NEED_UNWRAP would make Kafka loop forever.
 *   <li>After the handshake, BUFFER_OVERFLOW is returned only for a buffer that will grow. Kafka throws if a
 *       buffer of the full size overflows. See {@link Buffers}.
 *   <li>A partial copy is fine, because Kafka uses the byte counts.
 * </ul>
 *
 * <p>Like every SSLEngine, it is not thread-safe.
 */
abstract class PassThroughEngine extends SSLEngine {
    private final MeshSession session;
    private final Buffers buffers;
    /** Null unless requests or responses are rewritten. */
    private Pump inbound;
    private Pump outbound;
    private boolean open;
    private boolean inboundDone;
    private boolean outboundDone;

    PassThroughEngine(String peerHost, int peerPort, boolean server, int bufferBytes) {
        super(peerHost, peerPort);
        this.buffers = new Buffers(Buffers.FIRST, bufferBytes);
        this.session = new MeshSession(peerHost, peerPort, server, buffers);
    }

    /** Returns the next step of the handshake. */
    abstract HandshakeStatus waitingFor();

    /**
     * Consumes the peer's part of the handshake, and returns {@link #finish} when it is complete.
     */
    abstract SSLEngineResult handshakeUnwrap(ByteBuffer source) throws SSLException;

    /** Writes this side's part of the handshake. */
    abstract SSLEngineResult handshakeWrap(ByteBuffer target) throws SSLException;

    final MeshSession session() {
        return session;
    }

    /** Passes the bytes after the handshake through a rewriter. */
    final void rewrite(Rewriter rewriter) {
        inbound = Pump.plain(rewriter.requests, true);
        outbound = rewriter.responses == null ? null : Pump.plain(rewriter.responses, false);
    }

    /** Completes the handshake. */
    final SSLEngineResult finish(int consumed, int produced) {
        open = true;
        return new SSLEngineResult(Status.OK, HandshakeStatus.FINISHED, consumed, produced);
    }

    @Override
    public final void beginHandshake() {
        // The handshake starts with the first byte.
    }

    @Override
    public final HandshakeStatus getHandshakeStatus() {
        return open || inboundDone && outboundDone ? HandshakeStatus.NOT_HANDSHAKING : waitingFor();
    }

    @Override
    public final SSLEngineResult unwrap(ByteBuffer source, ByteBuffer[] targets, int offset, int length) throws SSLException {
        if (inboundDone) {
            return result(Status.CLOSED, 0, 0);
        }
        if (!open) {
            return handshakeUnwrap(source);
        }
        if (!source.hasRemaining()) {
            return result(Status.BUFFER_UNDERFLOW, 0, 0);
        }
        buffers.sawRead(source);
        if (inbound != null && !buffers.tooSmallToRead(source, targets[offset])) {
            return inbound.run(source, targets[offset]);
        }
        int copied = 0;
        for (int i = offset; i < offset + length && source.hasRemaining(); i++) {
            if (buffers.tooSmallToRead(source, targets[i])) {
                break;
            }
            copied += Wire.copy(source, targets[i]);
        }
        return result(copied == 0 ? Status.BUFFER_OVERFLOW : Status.OK, copied, copied);
    }

    @Override
    public final SSLEngineResult wrap(ByteBuffer[] sources, int offset, int length, ByteBuffer target) throws SSLException {
        if (outboundDone) {
            return result(Status.CLOSED, 0, 0);
        }
        if (!open) {
            return handshakeWrap(target);
        }
        if (buffers.tooSmallToWrite(Buffers.remaining(sources, offset, length), target)) {
            return result(Status.BUFFER_OVERFLOW, 0, 0);
        }
        if (outbound != null) {
            return outbound.run(sources[offset], target); // Kafka passes one buffer at a time
        }
        int copied = 0;
        for (int i = offset; i < offset + length && target.hasRemaining(); i++) {
            copied += Wire.copy(sources[i], target);
        }
        boolean stuck = copied == 0 && Buffers.remaining(sources, offset, length) > 0;
        return result(stuck ? Status.BUFFER_OVERFLOW : Status.OK, copied, copied);
    }

    private SSLEngineResult result(Status status, int consumed, int produced) {
        return new SSLEngineResult(status, getHandshakeStatus(), consumed, produced);
    }

    /** Sends no close_notify: the connection ends with the stream. */
    @Override
    public final void closeInbound() {
        inboundDone = true;
    }

    @Override
    public final void closeOutbound() {
        outboundDone = true;
    }

    @Override
    public final boolean isInboundDone() {
        return inboundDone;
    }

    @Override
    public final boolean isOutboundDone() {
        return outboundDone;
    }

    @Override
    public final SSLSession getSession() {
        return session;
    }

    @Override
    public final Runnable getDelegatedTask() {
        return null;
    }

    @Override
    public final String[] getSupportedCipherSuites() {
        return new String[] {MeshSession.CIPHER};
    }

    @Override
    public final String[] getEnabledCipherSuites() {
        return getSupportedCipherSuites();
    }

    @Override
    public final String[] getSupportedProtocols() {
        return new String[] {MeshSession.PROTOCOL};
    }

    @Override
    public final String[] getEnabledProtocols() {
        return getSupportedProtocols();
    }

    /**
     * Does nothing, like the other setters: the sidecar controls ciphers, protocols and client
     * authentication.
     */
    @Override
    public final void setEnabledCipherSuites(String[] suites) {}

    @Override
    public final void setEnabledProtocols(String[] protocols) {}

    @Override
    public final void setSSLParameters(SSLParameters parameters) {}

    @Override
    public final void setUseClientMode(boolean mode) {}

    @Override
    public final void setNeedClientAuth(boolean need) {}

    @Override
    public final void setWantClientAuth(boolean want) {}

    @Override
    public final void setEnableSessionCreation(boolean flag) {}

    @Override
    public final boolean getWantClientAuth() {
        return false;
    }

    @Override
    public final boolean getEnableSessionCreation() {
        return true;
    }
}
