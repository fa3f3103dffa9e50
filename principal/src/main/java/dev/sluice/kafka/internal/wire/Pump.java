package dev.sluice.kafka.internal.wire;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;

/**
 * Runs {@link Frames} as one direction of an SSLEngine, whose output can then be longer than its input.
 * That needs two allowances for the loops in Kafka's SslTransportLayer:
 *
 * <ul>
 *   <li>Kafka calls an engine only while it has input. While output is left, the last byte is handed
 *       back as if it had not been read, and skipped in the next call.
 *   <li>Kafka throws on BUFFER_OVERFLOW if its application buffer is full, so one byte is left free.
 * </ul>
 */
public abstract class Pump {
    private final int spare;
    private boolean handedBack;
    private SSLException failure;

    /** @param inbound whether the target is Kafka's application buffer */
    Pump(boolean inbound) {
        spare = inbound ? 1 : 0;
    }

    /** The wrap or unwrap method of a TLS engine. */
    public interface Cipher {
        /** Encrypts or decrypts. */
        SSLEngineResult apply(ByteBuffer source, ByteBuffer target) throws SSLException;
    }

    /** Returns a pump for an engine that does not encrypt. */
    public static Pump plain(Frames frames, boolean inbound) {
        return new Pump(inbound) {
            @Override
            SSLEngineResult move(ByteBuffer source, ByteBuffer target) throws SSLException {
                frames.move(source, target);
                return null;
            }

            @Override
            boolean pending() {
                return frames.pending();
            }
        };
    }

    /** Returns a pump that decrypts before the frames are read. */
    public static Pump decrypting(Frames frames, Cipher unwrap) {
        return new Pump(true) {
            private ByteBuffer plain = empty(0);

            @Override
            SSLEngineResult move(ByteBuffer source, ByteBuffer target) throws SSLException {
                SSLEngineResult result = pending() ? null : decrypt(source);
                frames.move(plain, target);
                return result;
            }

            private SSLEngineResult decrypt(ByteBuffer source) throws SSLException {
                plain.clear();
                SSLEngineResult result = unwrap.apply(source, plain);
                if (result.getStatus() == Status.BUFFER_OVERFLOW) {
                    plain = ByteBuffer.allocate(source.capacity()); // no record is longer than the buffer that holds it
                    result = unwrap.apply(source, plain);
                }
                plain.flip();
                return result;
            }

            @Override
            boolean pending() {
                return frames.pending() || plain.hasRemaining();
            }
        };
    }

    /** Returns a pump that encrypts what the frames write. The target must have room for a TLS record. */
    public static Pump encrypting(Frames frames, Cipher wrap, int bufferBytes) {
        ByteBuffer plain = empty(bufferBytes);
        return new Pump(false) {
            @Override
            SSLEngineResult move(ByteBuffer source, ByteBuffer target) throws SSLException {
                plain.compact();
                frames.move(source, plain);
                plain.flip();
                return wrap.apply(plain, target);
            }

            @Override
            boolean pending() {
                return frames.pending() || plain.hasRemaining();
            }
        };
    }

    private static ByteBuffer empty(int bytes) {
        ByteBuffer buffer = ByteBuffer.allocate(bytes);
        buffer.flip();
        return buffer;
    }

    /** Moves bytes, and returns the TLS engine's result if it was called. */
    abstract SSLEngineResult move(ByteBuffer source, ByteBuffer target) throws SSLException;

    /** Returns whether there is output left that needs no more input. */
    abstract boolean pending();

    /** Does the work of one call of wrap or unwrap. */
    public final SSLEngineResult run(ByteBuffer source, ByteBuffer target) throws SSLException {
        if (failure != null) {
            throw failure; // Kafka reads once more while it closes the connection, and passes old bytes again
        }
        int limit = target.limit();
        if (target.remaining() <= spare) {
            return new SSLEngineResult(Status.BUFFER_OVERFLOW, HandshakeStatus.NOT_HANDSHAKING, 0, 0);
        }
        int read = source.position();
        int written = target.position();
        if (handedBack && source.hasRemaining()) {
            source.get();
            handedBack = false;
        }
        SSLEngineResult cipher;
        target.limit(limit - spare);
        try {
            cipher = move(source, target);
        } catch (SSLException e) {
            failure = e;
            throw e;
        } finally {
            target.limit(limit);
        }
        if (pending() && source.position() > read && !source.hasRemaining()) {
            source.position(source.position() - 1);
            handedBack = true;
        }
        return new SSLEngineResult(cipher == null ? Status.OK : cipher.getStatus(), cipher == null ? HandshakeStatus.NOT_HANDSHAKING : cipher.getHandshakeStatus(),
            source.position() - read, target.position() - written);
    }
}
