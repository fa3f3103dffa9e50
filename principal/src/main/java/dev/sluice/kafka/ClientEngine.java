package dev.sluice.kafka;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;

/**
 * The engine for a node's outbound connections. Normally it sends no header, because the sidecars
 * authenticate both ends. A connection to the node itself bypasses the sidecar, so the engine
 * writes the header.
 */
final class ClientEngine extends PassThroughEngine {
    private byte[] header; // null once written, or if none is needed

    /**
     * Creates an engine that writes the header before any data.
     *
     * @param header null if the connection goes through the sidecars
     */
    ClientEngine(String peerHost, int peerPort, int bufferBytes, byte[] header) {
        super(peerHost, peerPort, false, bufferBytes);
        this.header = header;
    }

    @Override
    HandshakeStatus waitingFor() {
        return header == null ? HandshakeStatus.NEED_UNWRAP : HandshakeStatus.NEED_WRAP;
    }

    /**
     * Completes the handshake without consuming input. It must complete here and not in
     * handshakeWrap, because Kafka allocates its read buffer only on the first unwrap. This also
     * saves a poll.
     */
    @Override
    SSLEngineResult handshakeUnwrap(ByteBuffer source) {
        if (header == null) {
            return finish(0, 0);
        }
        return new SSLEngineResult(Status.OK, HandshakeStatus.NEED_WRAP, 0, 0);
    }

    @Override
    SSLEngineResult handshakeWrap(ByteBuffer target) {
        int length = header == null ? 0 : header.length;
        if (target.remaining() < length) {
            return new SSLEngineResult(Status.BUFFER_OVERFLOW, HandshakeStatus.NEED_WRAP, 0, 0);
        }
        if (header != null) {
            target.put(header);
            header = null;
        }
        return new SSLEngineResult(Status.OK, HandshakeStatus.NEED_UNWRAP, 0, length);
    }

    @Override
    public boolean getUseClientMode() {
        return true;
    }

    @Override
    public boolean getNeedClientAuth() {
        return false;
    }
}
