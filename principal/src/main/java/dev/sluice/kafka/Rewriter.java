package dev.sluice.kafka;

import dev.sluice.kafka.internal.partition.FetchSessions;
import dev.sluice.kafka.internal.produce.ProduceTranslator;
import dev.sluice.kafka.internal.wire.Frames;
import dev.sluice.kafka.internal.wire.MalformedFrame;
import dev.sluice.kafka.internal.wire.Wire;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;

/** Rewrites the frames of one connection: old Produce requests and their responses, and fetch sessions. */
final class Rewriter {
    /** More than a request header with the longest client ID and transactional ID. */
    private static final int LONGEST_HEAD = 128 * 1024;
    private static final short UNCHANGED = -1;

    final Frames requests = new RequestFrames();
    /** Null unless the client is a listed old producer. */
    final Frames responses;

    private final MeshPrincipal client;
    private final OldProducers oldProducers;
    private final boolean partitionAcls;
    /**
     * The Produce version of each response that Kafka owes. Kafka answers in order, whereas correlation
     * IDs can repeat. It reads one request at a time, which bounds the queue.
     */
    private final Queue<Short> owed;

    /** @param oldProducers null unless the client is listed */
    Rewriter(MeshPrincipal client, OldProducers oldProducers, boolean partitionAcls) {
        this.client = client;
        this.oldProducers = oldProducers;
        this.partitionAcls = partitionAcls;
        this.responses = oldProducers == null ? null : new ResponseFrames();
        this.owed = oldProducers == null ? null : new ArrayDeque<>();
    }

    private final class RequestFrames extends Frames {
        private boolean declinesSessions;

        /** Grants are looked up for each request, because they change while a connection is open. */
        @Override
        protected boolean inspectsNext() {
            declinesSessions = partitionAcls && PartitionAcls.readsPartitions(client.kafkaPrincipal());
            return declinesSessions || oldProducers != null;
        }

        @Override
        protected ByteBuffer rewrite(ByteBuffer start, int size) throws MalformedFrame {
            try {
                ByteBuffer in = start.duplicate();
                short key = in.getShort();
                short version = in.getShort();
                if (oldProducers != null && key == Wire.PRODUCE && version >= 0 && version < ProduceTranslator.TARGET) {
                    return translate(start, size, version);
                }
                if (declinesSessions && key == Wire.FETCH) {
                    FetchSessions.decline(start);
                }
                if (oldProducers != null && (key != Wire.PRODUCE || ProduceTranslator.isAnswered(start))) {
                    owed.add(UNCHANGED);
                }
                start.rewind();
                return start;
            } catch (BufferUnderflowException e) {
                if (start.remaining() > LONGEST_HEAD) {
                    throw new MalformedFrame("a request header is longer than " + LONGEST_HEAD + " bytes");
                }
                return null; // if the frame is complete, Kafka rejects it
            }
        }

        private ByteBuffer translate(ByteBuffer start, int size, short version) throws MalformedFrame {
            ByteBuffer translated = oldProducers.translate(client, version, start, size);
            if (translated != null && ProduceTranslator.isAnswered(start)) {
                owed.add(version);
            }
            return translated;
        }
    }

    private final class ResponseFrames extends Frames {
        private short version;

        @Override
        protected boolean inspectsNext() {
            version = owed.isEmpty() ? UNCHANGED : owed.remove();
            return ProduceTranslator.changesResponse(version);
        }

        @Override
        protected ByteBuffer rewrite(ByteBuffer start, int size) throws MalformedFrame {
            return start.remaining() < size ? null : ProduceTranslator.response(start, version);
        }
    }
}
