package dev.sluice.kafka.internal.produce;

import dev.sluice.kafka.internal.wire.MalformedFrame;
import dev.sluice.kafka.internal.wire.Wire;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;

/**
 * Converts the message sets of one request, in formats 0 and 1, to record batches. Kafka still has a
 * reader for them, but it allocates whatever size a compressed message claims.
 */
final class MessageSets {
    /** The least that a compressed message counts toward the limit, because starting a codec costs as much. */
    static final int SMALLEST_CHARGE = 4096;

    /** The positions of the magic byte and the attributes, after the offset, the size and the checksum. */
    private static final int MAGIC_AT = 16;
    private static final int ATTRIBUTES_AT = 17;
    private static final int CODEC_BITS = 7;
    private static final int BATCH_HEADER = 61;
    private static final long NO_TIMESTAMP = -1;

    private final KafkaRecords kafka;
    private final Object buffers;
    private final int limit;
    private long left;

    /** @param limit the most bytes to decompress for the whole request */
    MessageSets(KafkaRecords kafka, int limit) throws ReflectiveOperationException {
        this.kafka = kafka;
        this.buffers = kafka.newBuffers();
        this.limit = limit;
        this.left = limit;
    }

    /** Returns one batch with the codec of the first message. Kafka itself answers empty sets and format 2. */
    ByteBuffer convert(ByteBuffer set) throws IOException, ReflectiveOperationException {
        if (!set.hasRemaining() || set.remaining() > ATTRIBUTES_AT && set.get(MAGIC_AT) == 2) {
            return set;
        }
        ByteBuffer first = set.duplicate();
        Wire.skip(first, ATTRIBUTES_AT);
        KafkaRecords.Batch batch = kafka.newBatch(codec(first.get()), BATCH_HEADER + set.remaining());
        append(set, batch, false);
        return batch.finish();
    }

    private void append(ByteBuffer set, KafkaRecords.Batch batch, boolean nested) throws IOException, ReflectiveOperationException {
        while (set.hasRemaining()) {
            set.getLong(); // the broker assigns the offset
            ByteBuffer message = Wire.slice(set, set.getInt());
            checkSum(message);
            byte magic = message.get();
            if (magic != 0 && magic != 1) {
                throw new MalformedFrame("a message has the unknown format " + magic);
            }
            int codec = codec(message.get());
            long timestamp = magic == 0 ? NO_TIMESTAMP : message.getLong();
            ByteBuffer key = Wire.bytes(message);
            ByteBuffer value = Wire.bytes(message);
            if (message.hasRemaining()) {
                throw new MalformedFrame("a message is longer than its key and value");
            }
            if (codec == KafkaRecords.NONE) {
                batch.append(timestamp, key, value);
            } else if (nested || value == null) {
                throw new MalformedFrame("a compressed message has no value or is inside another one");
            } else {
                append(decompress(codec, value, magic), batch, true);
            }
        }
    }

    private static void checkSum(ByteBuffer message) throws MalformedFrame {
        int expected = message.getInt();
        CRC32 sum = new CRC32();
        sum.update(message.duplicate());
        if ((int) sum.getValue() != expected) {
            throw new MalformedFrame("a message has a wrong checksum");
        }
    }

    private static int codec(byte attributes) throws MalformedFrame {
        int codec = attributes & CODEC_BITS;
        if (codec > KafkaRecords.LZ4) {
            throw new MalformedFrame("a message has the unknown compression type " + codec);
        }
        return codec;
    }

    private ByteBuffer decompress(int codec, ByteBuffer compressed, byte magic) throws IOException, ReflectiveOperationException {
        checkRoom(codec == KafkaRecords.SNAPPY ? Math.max(SMALLEST_CHARGE, SnappyLength.of(compressed)) : SMALLEST_CHARGE);
        ByteBuffer plain = ByteBuffer.allocate(SMALLEST_CHARGE);
        try (InputStream in = kafka.decompress(codec, compressed, magic, buffers)) {
            for (int read = 0; read >= 0; read = in.read(plain.array(), plain.position(), plain.remaining())) {
                plain.position(plain.position() + read);
                checkRoom(plain.position());
                plain = Wire.withRoom(plain, 1, left + 1);
            }
        }
        left -= Math.max(SMALLEST_CHARGE, plain.position());
        plain.flip();
        return plain;
    }

    private void checkRoom(long bytes) throws MalformedFrame {
        if (bytes > left) {
            throw new MalformedFrame("its messages decompress to more than " + limit + " bytes");
        }
    }
}
