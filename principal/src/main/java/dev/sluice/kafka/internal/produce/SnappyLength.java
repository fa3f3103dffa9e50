package dev.sluice.kafka.internal.produce;

import dev.sluice.kafka.internal.wire.Wire;
import java.nio.ByteBuffer;

/**
 * Adds up the lengths that Snappy data declares. Kafka's decoder allocates them before it returns the
 * first byte, so limiting its output is not enough.
 */
final class SnappyLength {
    /** The start of the stream format of Java clients. Other clients send one raw block. */
    private static final long MAGIC = 0x82534e4150505900L;
    private static final int HEADER = 16;

    private SnappyLength() {}

    static long of(ByteBuffer compressed) {
        ByteBuffer in = compressed.duplicate();
        if (!atHeader(in)) {
            return ofBlock(in);
        }
        long length = 0;
        while (in.hasRemaining()) {
            if (atHeader(in)) { // streams can be concatenated
                Wire.skip(in, HEADER);
            } else {
                length += ofBlock(Wire.slice(in, in.getInt()));
            }
        }
        return length;
    }

    private static boolean atHeader(ByteBuffer in) {
        return in.remaining() >= HEADER && in.getLong(in.position()) == MAGIC;
    }

    private static long ofBlock(ByteBuffer block) {
        return Integer.toUnsignedLong(Wire.varint(block));
    }
}
