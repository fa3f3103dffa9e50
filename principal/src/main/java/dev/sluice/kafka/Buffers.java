package dev.sluice.kafka;

import java.nio.ByteBuffer;

/**
 * Sizes the three buffers that Kafka keeps per connection: network read, network write and
 * application read.
 *
 * <p>Kafka requests the sizes again whenever the engine reports a buffer overflow. All three
 * therefore start small, which suits mostly idle clients, and grow only under load. With 8 KiB
 * buffers a consumer costs a third more CPU than with 32 KiB, the amount that Kafka reads from a
 * log segment at once.
 *
 * <p>Kafka uses one method for the sizes of both network buffers. It calls it right after the
 * overflow, so the method returns the size for the buffer that just overflowed.
 */
final class Buffers {
    /** Initial buffer size behind the sidecar. It must hold the longest header. */
    static final int FIRST = 8 * 1024;

    private final int largest;
    private int reading;
    private boolean growWriting;

    /** Creates buffers that start at {@code first} bytes and grow to at most {@code largest}. */
    Buffers(int first, int largest) {
        this.reading = first;
        this.largest = largest;
    }

    int packet() {
        return growWriting ? largest : reading;
    }

    /** Returns the application buffer size, which is always large enough for one network read. */
    int application() {
        return reading;
    }

    /** Grows the read buffers if the last network read filled its buffer. */
    void sawRead(ByteBuffer fromSocket) {
        if (fromSocket.limit() == fromSocket.capacity() && fromSocket.capacity() >= reading) {
            reading = largest;
        }
    }

    /** Returns whether the application buffer must grow to hold the bytes that were read. */
    boolean tooSmallToRead(ByteBuffer source, ByteBuffer application) {
        return source.remaining() > application.remaining() && application.capacity() < reading;
    }

    /**
     * Returns whether the network write buffer must grow. If so, {@link #packet} returns its new
     * size.
     */
    boolean tooSmallToWrite(int bytes, ByteBuffer toSocket) {
        growWriting = bytes > toSocket.remaining() && toSocket.capacity() < largest;
        return growWriting;
    }

    /** Returns the number of bytes left to write. */
    static int remaining(ByteBuffer[] sources, int offset, int length) {
        long bytes = 0;
        for (int i = offset; i < offset + length; i++) {
            bytes += sources[i].remaining();
        }
        return (int) Math.min(bytes, Integer.MAX_VALUE);
    }
}
