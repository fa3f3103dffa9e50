package dev.sluice.kafka.internal.produce;

import dev.sluice.kafka.internal.Reflection;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;

/** Kafka's own codecs and writer of record batches, whose packages differ between releases. */
final class KafkaRecords {
    static final int NONE = 0;
    static final int GZIP = 1;
    static final int SNAPPY = 2;
    static final int LZ4 = 3;

    /** Indexed by the codec in a message's attributes. */
    private final Compression[] codecs = Stream.of("none", "gzip", "snappy", "lz4").map(name -> Compression.of(name).build()).toArray(Compression[]::new);
    private final Method decompress;
    private final Method newBuffers;
    private final Method newBuilder;
    private final Object createTime;
    private final Method append;
    private final Method build;
    private final Method bytes;

    KafkaRecords() throws ReflectiveOperationException {
        decompress = Reflection.method(Compression.class, "wrapForInput");
        newBuffers = decompress.getParameterTypes()[2].getMethod("create");
        Class<?> records = Reflection.load("org.apache.kafka.common.record.internal.MemoryRecords", "org.apache.kafka.common.record.MemoryRecords");
        Class<?> timestampType = Reflection.load("org.apache.kafka.common.record.TimestampType");
        createTime = timestampType.getField("CREATE_TIME").get(null);
        newBuilder = records.getMethod("builder", ByteBuffer.class, Compression.class, timestampType, long.class);
        append = newBuilder.getReturnType().getMethod("append", long.class, ByteBuffer.class, ByteBuffer.class);
        build = newBuilder.getReturnType().getMethod("build");
        bytes = records.getMethod("buffer");
    }

    /** Returns a pool for the decoders' buffers. An LZ4 frame of a few bytes can ask for one of 4 MiB. */
    Object newBuffers() throws ReflectiveOperationException {
        return newBuffers.invoke(null);
    }

    /** The magic byte matters because clients wrote a wrong LZ4 checksum in format 0. */
    InputStream decompress(int codec, ByteBuffer compressed, byte magic, Object buffers) throws ReflectiveOperationException {
        return (InputStream) decompress.invoke(codecs[codec], compressed, magic, buffers);
    }

    Batch newBatch(int codec, int expectedBytes) throws ReflectiveOperationException {
        return new Batch(newBuilder.invoke(null, ByteBuffer.allocate(expectedBytes), codecs[codec], createTime, 0L));
    }

    /** A record batch in format 2 that is being written. */
    final class Batch {
        private final Object builder;

        private Batch(Object builder) {
            this.builder = builder;
        }

        void append(long timestamp, ByteBuffer key, ByteBuffer value) throws ReflectiveOperationException {
            append.invoke(builder, timestamp, key, value);
        }

        ByteBuffer finish() throws ReflectiveOperationException {
            return (ByteBuffer) bytes.invoke(build.invoke(builder));
        }
    }
}
