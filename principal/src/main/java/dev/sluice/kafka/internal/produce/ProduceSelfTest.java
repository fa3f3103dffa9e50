package dev.sluice.kafka.internal.produce;

import dev.sluice.kafka.internal.Reflection;
import dev.sluice.kafka.internal.wire.Frames;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32;
import java.util.zip.GZIPOutputStream;

/** Checks that the running Kafka reads back a translated request as it was sent. */
public final class ProduceSelfTest {
    private static final long TIMESTAMP = 1_500_000_000_000L;
    private static final byte[] KEY = "key".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] VALUE = "value".getBytes(StandardCharsets.US_ASCII);
    /** The length of the header, without a client ID. */
    private static final int HEADER = 10;

    private ProduceSelfTest() {}

    /** Returns the oldest version of Produce that this Kafka accepts. */
    public static short oldestVersion() throws ReflectiveOperationException {
        return requestClass().getField("LOWEST_SUPPORTED_VERSION").getShort(null);
    }

    private static Class<?> requestClass() throws ClassNotFoundException {
        return Reflection.load("org.apache.kafka.common.message.ProduceRequestData");
    }

    /** @throws IllegalStateException if Kafka reads something else */
    public static void run(ProduceTranslator translator) throws IOException, ReflectiveOperationException {
        byte[] plain = message(KafkaRecords.NONE, KEY, VALUE);
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(compressed)) {
            gzip.write(plain);
        }
        for (byte[] set : Arrays.asList(plain, message(KafkaRecords.GZIP, KEY, compressed.toByteArray()))) {
            Object record = firstRecord(translator.request(request(set)));
            if (!call(record, "timestamp").equals(TIMESTAMP) || !call(record, "key").equals(ByteBuffer.wrap(KEY))
                    || !call(record, "value").equals(ByteBuffer.wrap(VALUE))) {
                throw new IllegalStateException("Kafka reads a converted record as " + record);
            }
        }
    }

    private static byte[] message(int codec, byte[] key, byte[] value) {
        ByteBuffer body = ByteBuffer.allocate(18 + key.length + value.length);
        body.put((byte) 1).put((byte) codec).putLong(TIMESTAMP).putInt(key.length).put(key).putInt(value.length).put(value);
        CRC32 sum = new CRC32();
        sum.update(body.array());
        return ByteBuffer.allocate(16 + body.capacity()).putLong(0).putInt(Integer.BYTES + body.capacity()).putInt((int) sum.getValue()).put(body.array()).array();
    }

    /** Returns a request of version 2 for one partition of the topic t. */
    private static ByteBuffer request(byte[] set) {
        ByteBuffer frame = ByteBuffer.allocate(64 + set.length);
        frame.putShort((short) 0).putShort((short) 2).putInt(1).putShort((short) -1);
        frame.putShort((short) 1).putInt(1000).putInt(1).putShort((short) 1).put((byte) 't').putInt(1).putInt(0).putInt(set.length).put(set).flip();
        return frame;
    }

    private static Object firstRecord(ByteBuffer frame) throws ReflectiveOperationException {
        frame.position(Frames.PREFIX + HEADER);
        Object reader = Reflection.load("org.apache.kafka.common.protocol.ByteBufferAccessor").getConstructor(ByteBuffer.class).newInstance(frame);
        Object request = requestClass().getConstructor().newInstance();
        Reflection.method(requestClass(), "read").invoke(request, reader, ProduceTranslator.TARGET);
        Object batch = first(call(call(first(call(first(call(request, "topicData")), "partitionData")), "records"), "batches"));
        call(batch, "ensureValid");
        return first(batch);
    }

    private static Object call(Object target, String name) throws ReflectiveOperationException {
        return target.getClass().getMethod(name).invoke(target);
    }

    private static Object first(Object items) {
        return ((Iterable<?>) items).iterator().next();
    }
}
