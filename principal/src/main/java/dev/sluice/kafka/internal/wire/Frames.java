package dev.sluice.kafka.internal.wire;

import java.nio.ByteBuffer;

/**
 * Copies one direction of a Kafka connection, and lets a subclass replace the start of a frame or all of
 * it. Other frames are not buffered: only their lengths are read.
 */
public abstract class Frames {
    /** The size of the length in front of each frame. */
    public static final int PREFIX = Integer.BYTES;

    /** Bytes of the current frame that are still to be copied unchanged. */
    private long passing;
    /** The start of the current frame, while it is being collected. */
    private ByteBuffer held;
    private boolean inspecting;
    /** Output that did not fit into the target yet. */
    private ByteBuffer ready;

    /** Returns whether {@link #rewrite} is to see the next frame. Called once for each frame. */
    protected abstract boolean inspectsNext();

    /**
     * Returns what replaces the start of a frame, including the length, or null to see more of the
     * frame. It must throw rather than wait for an unbounded number of bytes.
     *
     * @param start the bytes so far, positioned after the length; it may be changed, rewound and returned
     * @param size the frame's length; if it is complete and the result is null, it is copied unchanged
     */
    protected abstract ByteBuffer rewrite(ByteBuffer start, int size) throws MalformedFrame;

    /** Returns whether there is output left that needs no more input. */
    public final boolean pending() {
        return ready != null;
    }

    /** Moves bytes until the input ends or the target is full. */
    public final void move(ByteBuffer source, ByteBuffer target) throws MalformedFrame {
        while (target.hasRemaining() && (ready != null || source.hasRemaining())) {
            if (ready != null) {
                Wire.copy(ready, target);
                ready = ready.hasRemaining() ? ready : null;
            } else if (passing > 0) {
                passing -= Wire.copy(source, target, passing);
            } else if (held == null) {
                begin(source);
            } else {
                collect(source);
            }
        }
    }

    private void begin(ByteBuffer source) {
        inspecting = inspectsNext();
        if (!inspecting && source.remaining() >= PREFIX) {
            passing = PREFIX + Integer.toUnsignedLong(source.getInt(source.position()));
        } else {
            held = ByteBuffer.allocate(PREFIX);
        }
    }

    private void collect(ByteBuffer source) throws MalformedFrame {
        if (held.position() < PREFIX) {
            Wire.copy(source, held);
            if (held.hasRemaining()) {
                return;
            }
        }
        int size = held.getInt(0);
        long length = PREFIX + Integer.toUnsignedLong(size);
        // Kafka closes the connection when it reads a negative size.
        boolean inspected = inspecting && size >= 0;
        if (inspected) {
            // The buffer grows with the bytes that have arrived, not with the size that the client claims.
            int bytes = (int) Math.min(length - held.position(), source.remaining());
            held = Wire.withRoom(held, bytes, length);
            Wire.copy(source, held, bytes);
            ByteBuffer start = held.duplicate();
            start.flip().position(PREFIX);
            ready = rewrite(start, size);
        }
        passing = length - held.position();
        if (ready == null && inspected && passing > 0) {
            passing = 0;
            return;
        }
        if (ready == null) {
            held.flip();
            ready = held;
        }
        held = null;
    }
}
