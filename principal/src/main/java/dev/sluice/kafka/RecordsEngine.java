package dev.sluice.kafka;

import dev.sluice.kafka.internal.wire.Pump;
import java.nio.ByteBuffer;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * Wraps the JDK's SSLEngine to process several TLS records per call. Kafka makes one system call
 * per engine call, and the JDK handles only one 16 KiB record at a time.
 *
 * <p>Buffers start at one record and grow under load; see {@link Buffers}.
 */
final class RecordsEngine extends SSLEngine {
    private static final int RECORD = 16 * 1024;

    private final SSLEngine delegate;
    private final Buffers buffers;
    private RecordsSession session;
    /** Null once the first handshake is complete. */
    private Function<SSLSession, Rewriter> rewriters;
    /** Null unless requests or responses are rewritten. */
    private Pump inbound;
    private Pump outbound;

    /**
     * Creates an engine whose buffers can grow to the number of records that hold {@code
     * bufferBytes}.
     *
     * @param rewriters returns the rewriter for the peer of a session, or null
     */
    RecordsEngine(SSLEngine delegate, int bufferBytes, Function<SSLSession, Rewriter> rewriters) {
        super(delegate.getPeerHost(), delegate.getPeerPort());
        this.delegate = delegate;
        this.rewriters = rewriters;
        int packet = delegate.getSession().getPacketBufferSize();
        this.buffers = new Buffers(packet, packet * Math.max(1, (bufferBytes + RECORD - 1) / RECORD));
    }

    private interface Step {
        SSLEngineResult take() throws SSLException;
    }

    /**
     * Repeats a step while it succeeds. A record that is incomplete or does not fit is left for the
     * next call.
     */
    private static SSLEngineResult several(Step step, ByteBuffer source) throws SSLException {
        SSLEngineResult last = step.take();
        int consumed = last.bytesConsumed();
        int produced = last.bytesProduced();
        while (last.getStatus() == Status.OK && last.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING && source.hasRemaining()) {
            SSLEngineResult next = step.take();
            if (next.getStatus() != Status.OK) {
                break;
            }
            last = next;
            consumed += last.bytesConsumed();
            produced += last.bytesProduced();
        }
        return new SSLEngineResult(last.getStatus(), last.getHandshakeStatus(), consumed, produced);
    }

    private boolean open() {
        return delegate.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING;
    }

    private static SSLEngineResult overflow() {
        return new SSLEngineResult(Status.BUFFER_OVERFLOW, HandshakeStatus.NOT_HANDSHAKING, 0, 0);
    }

    @Override
    public SSLEngineResult wrap(ByteBuffer[] sources, int offset, int length, ByteBuffer target) throws SSLException {
        if (open() && !isOutboundDone() && buffers.tooSmallToWrite(Buffers.remaining(sources, offset, length), target)) {
            return overflow();
        }
        if (outbound != null && !isOutboundDone()) {
            // Kafka passes one buffer at a time.
            return target.remaining() < delegate.getSession().getPacketBufferSize() ? overflow() : outbound.run(sources[offset], target);
        }
        return afterHandshake(several(() -> delegate.wrap(sources, offset, length, target), sources[offset]));
    }

    @Override
    public SSLEngineResult unwrap(ByteBuffer source, ByteBuffer[] targets, int offset, int length) throws SSLException {
        if (open() && !isInboundDone()) {
            buffers.sawRead(source);
            if (buffers.tooSmallToRead(source, targets[offset])) {
                return overflow();
            }
        }
        if (inbound != null) {
            return inbound.run(source, targets[offset]);
        }
        return afterHandshake(several(() -> delegate.unwrap(source, targets, offset, length), source));
    }

    /** Starts rewriting when the peer is known, which is before the first byte of a request. */
    private SSLEngineResult afterHandshake(SSLEngineResult result) {
        if (rewriters == null || result.getHandshakeStatus() != HandshakeStatus.FINISHED) {
            return result;
        }
        Rewriter rewriter = rewriters.apply(delegate.getSession());
        rewriters = null;
        if (rewriter != null) {
            inbound = Pump.decrypting(rewriter.requests, delegate::unwrap);
            outbound = rewriter.responses == null ? null : Pump.encrypting(rewriter.responses, delegate::wrap, RECORD);
        }
        return result;
    }

    /** Wraps the JDK engine's current session, which is replaced when the handshake completes. */
    @Override
    public SSLSession getSession() {
        SSLSession now = delegate.getSession();
        if (session == null || session.of() != now) {
            session = new RecordsSession(now, buffers);
        }
        return session;
    }

    @Override
    public Runnable getDelegatedTask() {
        return delegate.getDelegatedTask();
    }

    @Override
    public void closeInbound() throws SSLException {
        delegate.closeInbound();
    }

    @Override
    public boolean isInboundDone() {
        return delegate.isInboundDone();
    }

    @Override
    public void closeOutbound() {
        delegate.closeOutbound();
    }

    @Override
    public boolean isOutboundDone() {
        return delegate.isOutboundDone();
    }

    @Override
    public void beginHandshake() throws SSLException {
        delegate.beginHandshake();
    }

    @Override
    public HandshakeStatus getHandshakeStatus() {
        return delegate.getHandshakeStatus();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return delegate.getSupportedCipherSuites();
    }

    @Override
    public String[] getEnabledCipherSuites() {
        return delegate.getEnabledCipherSuites();
    }

    @Override
    public void setEnabledCipherSuites(String[] suites) {
        delegate.setEnabledCipherSuites(suites);
    }

    @Override
    public String[] getSupportedProtocols() {
        return delegate.getSupportedProtocols();
    }

    @Override
    public String[] getEnabledProtocols() {
        return delegate.getEnabledProtocols();
    }

    @Override
    public void setEnabledProtocols(String[] protocols) {
        delegate.setEnabledProtocols(protocols);
    }

    @Override
    public void setUseClientMode(boolean mode) {
        delegate.setUseClientMode(mode);
    }

    @Override
    public boolean getUseClientMode() {
        return delegate.getUseClientMode();
    }

    @Override
    public void setNeedClientAuth(boolean need) {
        delegate.setNeedClientAuth(need);
    }

    @Override
    public boolean getNeedClientAuth() {
        return delegate.getNeedClientAuth();
    }

    @Override
    public void setWantClientAuth(boolean want) {
        delegate.setWantClientAuth(want);
    }

    @Override
    public boolean getWantClientAuth() {
        return delegate.getWantClientAuth();
    }

    @Override
    public void setEnableSessionCreation(boolean flag) {
        delegate.setEnableSessionCreation(flag);
    }

    @Override
    public boolean getEnableSessionCreation() {
        return delegate.getEnableSessionCreation();
    }
}
