package dev.sluice.kafka.internal.partition;

import dev.sluice.kafka.internal.wire.Wire;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * Keeps a consumer from using fetch sessions. An incremental fetch does not repeat its partitions, so no
 * partition grant can allow it. Only availability depends on this class: the authorizer denies such
 * fetches either way.
 */
public final class FetchSessions {
    /** The epoch of a full fetch that opens a session. */
    static final int OPEN = 0;
    /** The epoch of a full fetch without a session. */
    static final int NONE = -1;

    private static final short FIRST_WITH_SESSIONS = 7;
    private static final short FIRST_FLEXIBLE = 12;
    private static final short LAST_WITH_REPLICA_ID = 14;

    private FetchSessions() {}

    /**
     * Edits the start of a Fetch request in place. Clients expect both results, because a broker can
     * decline or evict a session at any time.
     *
     * @param frame positioned after the frame's length
     * @throws BufferUnderflowException if the frame ends before the epoch
     */
    public static void decline(ByteBuffer frame) {
        ByteBuffer in = frame.duplicate();
        in.getShort();
        short version = in.getShort();
        if (version < FIRST_WITH_SESSIONS) {
            return;
        }
        Wire.skipHeader(in, version >= FIRST_FLEXIBLE);
        if (version <= LAST_WITH_REPLICA_ID) {
            in.getInt();
        }
        Wire.skip(in, 3 * Integer.BYTES + 1); // max wait, min bytes, max bytes and isolation level
        int idAt = in.position();
        in.getInt();
        int epoch = in.getInt();
        if (epoch == OPEN) {
            in.putInt(idAt + Integer.BYTES, NONE);
        } else if (epoch != NONE) {
            // The session is older than the grant. No session has the ID 0, so the client starts over.
            in.putInt(idAt, 0);
        }
    }
}
