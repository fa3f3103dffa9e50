package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.sluice.kafka.OldFrames.Codec;
import dev.sluice.kafka.OldFrames.Message;
import dev.sluice.kafka.internal.produce.ProduceTranslator;
import dev.sluice.kafka.internal.wire.MalformedFrame;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ProduceRequestData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class ProduceTranslatorTest {
    private static final int LIMIT = 1 << 20;
    /** Buffers double and are copied, and an LZ4 frame can ask for 4 MiB. */
    private static final long MOST_ALLOCATED = 12L * LIMIT;
    /** A message, the inner set, the compressed bytes, the outer set and the request. */
    private static final int LAYERS = 5;
    private static final int FIRST_MAGIC = 58;
    private static final byte[] PLAIN = OldFrames.message(1, 0, 1, null, new byte[] {1});

    private final ProduceTranslator translator = new ProduceTranslator(LIMIT);

    /** Loads the codecs, whose start would count as allocated memory. */
    ProduceTranslatorTest() throws Exception {
        for (Codec codec : Codec.values()) {
            translator.request(OldFrames.body(OldFrames.request(2, 1, 1, "t", OldFrames.set(1, codec, List.of(new Message(1, null, null))))));
        }
    }

    @ParameterizedTest
    @EnumSource(Codec.class)
    void keepsRecordsTheirOrderAndTheirCodec(Codec codec) throws Exception {
        Random random = new Random(codec.ordinal());
        for (int version = 0; version <= 2; version++) {
            int magic = OldFrames.magicOf(version);
            List<Message> first = OldFrames.messages(random, magic, 20, 10_000);
            List<Message> second = OldFrames.messages(random, magic, 3, 10);
            byte[] both = OldFrames.join(OldFrames.set(magic, codec, first), OldFrames.set(magic, Codec.GZIP, second));
            ByteBuffer frame = translator.request(OldFrames.body(OldFrames.request(version, 99, -1, "t", both, new byte[0], OldFrames.set(magic, codec, second))));

            ProduceRequestData request = OldFrames.parse(frame);
            assertEquals(List.of(Stream.concat(first.stream(), second.stream()).toList(), List.of(), second), OldFrames.records(request));
            assertEquals(Arrays.asList((short) 3, 99, null, (short) -1, 30_000),
                Arrays.asList(frame.getShort(6), frame.getInt(8), request.transactionalId(), request.acks(), request.timeoutMs()));
            int firstBatch = 4 + 13 + 8 + 4 + 3 + 4 + 8;
            assertEquals(codec.id, frame.getShort(firstBatch + 21), "the attributes of the batch");
        }
    }

    @Test
    void leavesARecordBatchToKafka() throws Exception {
        byte[] translated = OldFrames.array(translator.request(OldFrames.body(OldFrames.request(2, 1, 1, "t", PLAIN))));
        byte[] batch = Arrays.copyOfRange(translated, 44, translated.length);
        assertArrayEquals(translated, OldFrames.array(translator.request(OldFrames.body(OldFrames.request(2, 1, 1, "t", batch)))));
    }

    static Stream<Arguments> malformed() {
        byte[] zeros = OldFrames.message(1, 0, 1, null, new byte[LIMIT]);
        byte[] half = OldFrames.compressed(1, Codec.GZIP, OldFrames.message(1, 0, 1, null, new byte[LIMIT / 2]));
        byte[] claims2GiB = {-1, -1, -1, -1, 7, 0};
        byte[] snappyHeader = Arrays.copyOf(OldFrames.compress(1, Codec.SNAPPY, PLAIN), 16);
        byte[] wrongSum = PLAIN.clone();
        wrongSum[12] ^= 1;
        byte[] largeBlocks = OldFrames.compress(0, Codec.LZ4, new byte[0]);
        largeBlocks[5] = 0x70;
        return Stream.of(
            sets("wrong checksum", wrongSum),
            sets("exceeds the bytes", Arrays.copyOf(PLAIN, PLAIN.length - 1)),
            sets("exceeds the bytes", OldFrames.compressed(1, Codec.GZIP, ByteBuffer.allocate(12).putInt(8, Integer.MAX_VALUE).array())),
            sets("longer than its key and value", OldFrames.checksummed(Arrays.copyOfRange(PLAIN, 16, PLAIN.length + 1))),
            sets("unknown format 3", OldFrames.message(3, 0, 1, null, null)),
            sets("unknown compression type 4", OldFrames.message(1, 4, 1, null, new byte[1])),
            sets("has no value", OldFrames.message(1, 1, 1, null, null)),
            sets("inside another", OldFrames.compressed(1, Codec.GZIP, OldFrames.compressed(1, Codec.GZIP, PLAIN))),
            sets("cannot be converted", OldFrames.message(1, 1, 1, null, new byte[20])),
            sets("cannot be converted", OldFrames.message(1, 0, -2, null, null)),
            sets("decompress to more", OldFrames.compressed(1, Codec.GZIP, zeros)),
            sets("decompress to more", OldFrames.compressed(1, Codec.LZ4, zeros)),
            sets("decompress to more", OldFrames.compressed(1, Codec.SNAPPY, zeros)),
            sets("decompress to more", half, half),
            sets("decompress to more", OldFrames.message(1, 2, 1, null, claims2GiB)),
            sets("decompress to more", OldFrames.message(1, 2, 1, null, OldFrames.join(snappyHeader, snappyHeader, new byte[] {0, 0, 0, 6}, claims2GiB))),
            sets("exceeds the bytes", OldFrames.message(1, 2, 1, null, OldFrames.join(snappyHeader, new byte[] {0x1f, 0, 0, 0}))),
            sets("decompress to more", OldFrames.join(Collections.nCopies(300, OldFrames.message(0, 3, 1, null, largeBlocks)).toArray(byte[][]::new))),
            Arguments.of("bytes after its last partition", OldFrames.join(OldFrames.request(2, 1, 1, "t", PLAIN), new byte[1])),
            Arguments.of("negative number", ByteBuffer.wrap(OldFrames.request(2, 1, 1, "t", PLAIN)).putInt(23, -1).array()),
            Arguments.of("exceeds the bytes", ByteBuffer.wrap(OldFrames.request(2, 1, 1, "t", PLAIN)).putInt(23, Integer.MAX_VALUE).array()),
            Arguments.of("no message set", ByteBuffer.wrap(OldFrames.request(2, 1, 1, "t", new byte[0])).putInt(38, -1).array()));
    }

    private static Arguments sets(String reason, byte[]... sets) {
        return Arguments.of(reason, OldFrames.request(2, 1, 1, "t", sets));
    }

    @ParameterizedTest(name = "{index}: {0}")
    @MethodSource("malformed")
    void rejectsMalformedFramesWithBoundedMemory(String reason, byte[] frame) {
        long before = allocated();
        MalformedFrame e = assertThrows(MalformedFrame.class, () -> translator.request(OldFrames.body(frame)));
        assertTrue(e.getMessage().contains(reason), e.getMessage());
        assertTrue(allocated() - before < MOST_ALLOCATED, "allocated " + (allocated() - before));
    }

    /**
     * Damages one layer of a valid request and repairs the checksums around it, so that the damage reaches
     * the codecs and the inner messages. make principal-fuzz runs more inputs with a new seed.
     */
    @Test
    void fuzzedFramesAreRejectedOrBecomeRequestsThatKafkaReads() {
        long seed = Long.getLong("sluice.fuzz.seed", 1);
        int inputs = Integer.getInteger("sluice.fuzz.inputs", 10_000);
        Random random = new Random(seed);
        int translated = 0;
        for (int input = 0; input < inputs; input++) {
            int layer = random.nextInt(LAYERS);
            byte[] frame = damagedRequest(random, layer);
            String name = "input " + input + " of seed " + seed;
            ByteBuffer result = null;
            long before = allocated();
            try {
                result = translator.request(OldFrames.body(frame));
            } catch (MalformedFrame e) {
                assertTrue(e.getMessage().matches("[ -~]{1,100}"), name);
            }
            assertTrue(allocated() - before < MOST_ALLOCATED, name);
            // Kafka itself rejects damage to what is only copied: the names, and a set that now claims format 2.
            if (result != null && layer < LAYERS - 1 && frame[FIRST_MAGIC] != 2) {
                ProduceRequestData request = OldFrames.parse(result);
                assertEquals(1, assertDoesNotThrow(() -> OldFrames.records(request), name).get(1).size(), name);
                translated++;
            }
        }
        assertTrue(translated > inputs / 50 && translated < inputs * 9 / 10, translated + " inputs were translated");
    }

    private static byte[] damagedRequest(Random random, int layer) {
        int version = random.nextInt(3);
        int magic = OldFrames.magicOf(version);
        Codec codec = Codec.values()[random.nextInt(Codec.values().length)];
        byte[] message = OldFrames.set(magic, Codec.NONE, OldFrames.messages(random, magic, 1, 60));
        byte[] set = OldFrames.join(OldFrames.checksummed(damage(random, layer == 0, Arrays.copyOfRange(message, 16, message.length))), message);
        set = damage(random, layer == 1, set);
        if (codec != Codec.NONE) {
            set = OldFrames.message(magic, codec.id, 1, null, damage(random, layer == 2, OldFrames.compress(magic, codec, set)));
        }
        byte[] frame = OldFrames.request(version, 1, 1, "t", damage(random, layer == 3, set), message);
        return OldFrames.join(Arrays.copyOf(frame, 8), damage(random, layer == 4, Arrays.copyOfRange(frame, 8, frame.length)));
    }

    private static byte[] damage(Random random, boolean wanted, byte[] bytes) {
        byte[] damaged = bytes.clone();
        for (int edits = wanted ? 1 + random.nextInt(3) : 0; edits > 0 && damaged.length >= 4; edits--) {
            int at = random.nextInt(damaged.length - 3);
            switch (random.nextInt(5)) {
                case 0 -> damaged[at] ^= (byte) (1 << random.nextInt(8));
                case 1 -> damaged[at] = (byte) random.nextInt(256);
                case 2 -> ByteBuffer.wrap(damaged).putInt(at, new int[] {0, -1, -2, Integer.MAX_VALUE, Integer.MIN_VALUE, LIMIT, damaged.length}[random.nextInt(7)]);
                case 3 -> damaged = Arrays.copyOf(damaged, at);
                default -> damaged = OldFrames.join(Arrays.copyOf(damaged, at), Arrays.copyOfRange(damaged, random.nextInt(damaged.length), damaged.length));
            }
        }
        return damaged;
    }

    private static long allocated() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
    }
}
