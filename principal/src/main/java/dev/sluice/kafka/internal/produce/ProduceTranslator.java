package dev.sluice.kafka.internal.produce;

import dev.sluice.kafka.internal.wire.Frames;
import dev.sluice.kafka.internal.wire.MalformedFrame;
import dev.sluice.kafka.internal.wire.Wire;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * Translates Produce requests of versions 0 to 2 into version 3, and the responses back. Frames are
 * given positioned after their length, and returned with it. It is thread-safe.
 */
public final class ProduceTranslator {
    /** The version that old requests become, which is the oldest that Kafka 4 accepts. */
    public static final short TARGET = 3;

    private static final short FIRST_FLEXIBLE = 9;

    private final KafkaRecords kafka = new KafkaRecords();
    private final int decompressedBytes;

    /**
     * @param decompressedBytes the most bytes to decompress for one request
     * @throws ReflectiveOperationException if this Kafka lacks the record classes
     */
    public ProduceTranslator(int decompressedBytes) throws ReflectiveOperationException {
        this.decompressedBytes = decompressedBytes;
    }

    /**
     * Returns whether Kafka answers a Produce request of any version, which it does unless acks is 0.
     *
     * @throws BufferUnderflowException if the frame ends before that field
     */
    public static boolean isAnswered(ByteBuffer frame) {
        ByteBuffer in = frame.duplicate();
        in.getShort();
        short version = in.getShort();
        Wire.skipHeader(in, version >= FIRST_FLEXIBLE);
        if (version >= FIRST_FLEXIBLE) {
            Wire.skipCompactString(in); // transactional ID
        } else if (version >= TARGET) {
            Wire.skipString(in);
        }
        return in.getShort() != 0;
    }

    /** Returns the request in version 3, with the same correlation ID, client ID, acks and timeout. */
    public ByteBuffer request(ByteBuffer frame) throws MalformedFrame {
        try {
            return translate(frame.duplicate());
        } catch (MalformedFrame e) {
            throw e;
        } catch (BufferUnderflowException e) {
            throw new MalformedFrame("a length in it exceeds the bytes that follow");
        } catch (IOException | ReflectiveOperationException | RuntimeException e) {
            // The codecs' messages can quote the data.
            Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
            throw new MalformedFrame("its messages cannot be converted (" + cause.getClass().getSimpleName() + ")");
        }
    }

    private ByteBuffer translate(ByteBuffer in) throws IOException, ReflectiveOperationException {
        Splice out = new Splice(in);
        in.getShort();
        out.drop(Short.BYTES).putShort(TARGET);
        Wire.skipHeader(in, false);
        out.drop(0).putShort((short) -1); // no transactional ID
        Wire.skip(in, Short.BYTES + Integer.BYTES); // acks and timeout
        MessageSets sets = new MessageSets(kafka, decompressedBytes);
        for (int topics = count(in); topics > 0; topics--) {
            Wire.skipString(in);
            for (int partitions = count(in); partitions > 0; partitions--) {
                in.getInt();
                ByteBuffer set = Wire.bytes(in.duplicate());
                if (set == null) {
                    throw new MalformedFrame("a partition has no message set");
                }
                out.drop(Integer.BYTES + set.remaining());
                out.putBytes(sets.convert(set));
            }
        }
        if (in.hasRemaining()) {
            throw new MalformedFrame("it has bytes after its last partition");
        }
        return out.finish();
    }

    private static int count(ByteBuffer in) throws MalformedFrame {
        int count = in.getInt();
        if (count < 0) {
            throw new MalformedFrame("it has a negative number of topics or partitions");
        }
        return count;
    }

    /** Returns whether the response of a version differs from that of version 3. */
    public static boolean changesResponse(short version) {
        return version == 0 || version == 1;
    }

    /** Removes each partition's log append time from a response, and for version 0 also the throttle time. */
    public static ByteBuffer response(ByteBuffer frame, short version) throws MalformedFrame {
        ByteBuffer in = frame.duplicate();
        Splice out = new Splice(in);
        try {
            in.getInt(); // correlation ID
            for (int topics = count(in); topics > 0; topics--) {
                Wire.skipString(in);
                for (int partitions = count(in); partitions > 0; partitions--) {
                    Wire.skip(in, Integer.BYTES + Short.BYTES + Long.BYTES); // partition, error code and offset
                    out.drop(Long.BYTES);
                }
            }
            if (version == 0) {
                out.drop(Integer.BYTES);
            } else {
                in.getInt();
            }
        } catch (BufferUnderflowException e) {
            throw new MalformedFrame("the broker's response is not that of Produce version " + TARGET);
        }
        return out.finish();
    }

    /** Builds a frame from the bytes that have been read from another, except for those that are dropped. */
    private static final class Splice {
        private static final int HEADROOM = 128;

        private final ByteBuffer in;
        private final ByteBuffer kept;
        private ByteBuffer out;

        Splice(ByteBuffer in) {
            this.in = in;
            this.kept = in.duplicate();
            this.out = ByteBuffer.allocate(in.remaining() + HEADROOM).putInt(0);
        }

        /** Keeps what has been read since the last call, and skips the next bytes. */
        Splice drop(int bytes) {
            int read = in.position() - kept.position();
            Wire.copy(kept, room(read), read);
            Wire.skip(in, bytes);
            kept.position(in.position());
            return this;
        }

        void putShort(short value) {
            room(Short.BYTES).putShort(value);
        }

        void putBytes(ByteBuffer bytes) {
            room(Integer.BYTES + bytes.remaining()).putInt(bytes.remaining()).put(bytes);
        }

        private ByteBuffer room(int bytes) {
            out = Wire.withRoom(out, bytes, Integer.MAX_VALUE);
            return out;
        }

        ByteBuffer finish() {
            drop(0);
            out.putInt(0, out.position() - Frames.PREFIX).flip();
            return out;
        }
    }
}
