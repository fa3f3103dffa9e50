package dev.sluice.kafka.internal.wire;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * Reads the types of Kafka's protocol. Like ByteBuffer, every method throws BufferUnderflowException if
 * the bytes end too early; a length that cannot be valid is treated the same way.
 */
public final class Wire {
    /** The API key of Produce. */
    public static final short PRODUCE = 0;
    /** The API key of Fetch. */
    public static final short FETCH = 1;

    private Wire() {}

    /** Returns the next bytes without copying them. */
    public static ByteBuffer slice(ByteBuffer in, int length) {
        ByteBuffer slice = in.slice();
        skip(in, length);
        slice.limit(length);
        return slice;
    }

    /** Reads bytes with a 32-bit length, where -1 is null. */
    public static ByteBuffer bytes(ByteBuffer in) {
        int length = in.getInt();
        return length == -1 ? null : slice(in, length);
    }

    /** Skips a number of bytes. */
    public static void skip(ByteBuffer in, int length) {
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        in.position(in.position() + length);
    }

    /** Skips a string with a 16-bit length. Kafka takes any negative length for null. */
    public static void skipString(ByteBuffer in) {
        skip(in, Math.max(0, in.getShort()));
    }

    /** Skips a string of a flexible version. */
    public static void skipCompactString(ByteBuffer in) {
        int length = varint(in);
        skip(in, length == 0 ? 0 : length - 1);
    }

    /** Skips the rest of a request header, after the API key and the version. */
    public static void skipHeader(ByteBuffer in, boolean flexible) {
        in.getInt(); // correlation ID
        skipString(in); // client ID
        for (int tags = flexible ? varint(in) : 0; tags > 0; tags--) {
            varint(in);
            skip(in, varint(in));
        }
    }

    /** Reads an unsigned varint of at most 32 bits. */
    public static int varint(ByteBuffer in) {
        int value = 0;
        for (int shift = 0; shift < Integer.SIZE; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new BufferUnderflowException();
    }

    /** Copies as many bytes as fit, and returns their number. */
    public static int copy(ByteBuffer source, ByteBuffer target) {
        return copy(source, target, Integer.MAX_VALUE);
    }

    /** Copies as many bytes as fit, up to a limit, and returns their number. */
    public static int copy(ByteBuffer source, ByteBuffer target, long most) {
        int bytes = (int) Math.min(most, Math.min(source.remaining(), target.remaining()));
        int limit = source.limit();
        source.limit(source.position() + bytes);
        target.put(source);
        source.limit(limit);
        return bytes;
    }

    /** Returns a buffer with the same content and room for more bytes. It doubles, but not beyond {@code largest}. */
    public static ByteBuffer withRoom(ByteBuffer buffer, int bytes, long largest) {
        if (buffer.remaining() >= bytes) {
            return buffer;
        }
        ByteBuffer larger = ByteBuffer.allocate((int) Math.max((long) buffer.position() + bytes, Math.min(2L * buffer.capacity(), largest)));
        buffer.flip();
        return larger.put(buffer);
    }
}
