package dev.sluice.kafka;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.common.compress.Lz4BlockOutputStream;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyOutputStream;

/** Writes requests as producers before Kafka 0.11 do, and reads translated ones with Kafka's own classes. */
final class OldFrames {
    private OldFrames() {}

    enum Codec {
        NONE(0), GZIP(1), SNAPPY(2), RAW_SNAPPY(2), LZ4(3);

        final int id;

        Codec(int id) {
            this.id = id;
        }
    }

    /** A record whose key and value are in hexadecimal, or null. */
    record Message(long timestamp, String key, String value) {
        static Message of(long timestamp, byte[] key, byte[] value) {
            return new Message(timestamp, key == null ? null : HexFormat.of().formatHex(key), value == null ? null : HexFormat.of().formatHex(value));
        }
    }

    interface Writing {
        void to(DataOutputStream out) throws IOException;
    }

    static byte[] bytes(Writing writing) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            writing.to(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static byte[] join(byte[]... parts) {
        return bytes(out -> {
            for (byte[] part : parts) {
                out.write(part);
            }
        });
    }

    /** Version 2 of Produce introduced format 1, which has timestamps. */
    static int magicOf(int version) {
        return version / 2;
    }

    static List<Message> messages(Random random, int magic, int count, int largest) {
        List<Message> messages = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            messages.add(Message.of(magic == 0 ? -1 : 1_700_000_000_000L + random.nextInt(1000), some(random, 8), some(random, largest)));
        }
        return messages;
    }

    private static byte[] some(Random random, int largest) {
        if (random.nextInt(5) == 0) {
            return null;
        }
        byte[] bytes = new byte[random.nextInt(largest + 1)];
        random.nextBytes(bytes);
        return bytes;
    }

    static byte[] set(int magic, Codec codec, List<Message> messages) {
        byte[] plain = bytes(out -> {
            for (Message message : messages) {
                out.write(message(magic, 0, message.timestamp, parse(message.key), parse(message.value)));
            }
        });
        return codec == Codec.NONE ? plain : compressed(magic, codec, plain);
    }

    private static byte[] parse(String hex) {
        return hex == null ? null : HexFormat.of().parseHex(hex);
    }

    static byte[] compressed(int magic, Codec codec, byte[] set) {
        return message(magic, codec.id, 1_700_000_001_000L, null, compress(magic, codec, set));
    }

    static byte[] compress(int magic, Codec codec, byte[] plain) {
        return bytes(out -> {
            try (OutputStream stream = switch (codec) {
                case GZIP -> new GZIPOutputStream(out);
                case SNAPPY -> new SnappyOutputStream(out);
                case LZ4 -> new Lz4BlockOutputStream(out, 9, magic == 0); // with the wrong checksum of format 0
                default -> out;
            }) {
                stream.write(codec == Codec.RAW_SNAPPY ? Snappy.compress(plain) : plain);
            }
        });
    }

    static byte[] message(int magic, int attributes, long timestamp, byte[] key, byte[] value) {
        return checksummed(bytes(out -> {
            out.write(new byte[] {(byte) magic, (byte) attributes});
            if (magic > 0) {
                out.writeLong(timestamp);
            }
            for (byte[] field : new byte[][] {key, value}) {
                out.writeInt(field == null ? -1 : field.length);
                out.write(field == null ? new byte[0] : field);
            }
        }));
    }

    static byte[] checksummed(byte[] body) {
        CRC32 sum = new CRC32();
        sum.update(body);
        return ByteBuffer.allocate(16 + body.length).putLong(0).putInt(4 + body.length).putInt((int) sum.getValue()).put(body).array();
    }

    /** Returns a frame, with its length, that has one message set for each partition from 0 on. */
    static byte[] request(int version, int correlationId, int acks, String topic, byte[]... sets) {
        return KafkaLoop.framed(bytes(out -> {
            out.writeShort(0);
            out.writeShort(version);
            out.writeInt(correlationId);
            out.writeUTF("old");
            out.writeShort(acks);
            out.writeInt(30_000);
            out.writeInt(1);
            out.writeUTF(topic);
            out.writeInt(sets.length);
            for (int partition = 0; partition < sets.length; partition++) {
                out.writeInt(partition);
                out.writeInt(sets[partition].length);
                out.write(sets[partition]);
            }
        }));
    }

    /** Returns a frame positioned after its length. */
    static ByteBuffer body(byte[] frame) {
        return ByteBuffer.wrap(frame).position(4);
    }

    /** Parses a translated frame as the broker does. */
    static ProduceRequestData parse(ByteBuffer frame) {
        ByteBuffer in = frame.duplicate();
        if (in.getInt() != in.remaining()) {
            throw new AssertionError("the frame's length is wrong");
        }
        short version = RequestHeader.parse(in).apiVersion();
        return new ProduceRequestData(new ByteBufferAccessor(in), version);
    }

    /** Returns the records of each partition. The record classes have no name that compiles with all releases. */
    static List<List<Message>> records(ProduceRequestData request) {
        List<List<Message>> all = new ArrayList<>();
        request.topicData().forEach(topic -> topic.partitionData().forEach(partition -> {
            List<Message> messages = new ArrayList<>();
            for (var batch : FetchResponse.recordsOrFail(new FetchResponseData.PartitionData().setRecords(partition.records())).batches()) {
                batch.ensureValid();
                batch.forEach(record -> messages.add(Message.of(record.timestamp(), array(record.key()), array(record.value()))));
            }
            all.add(messages);
        }));
        return all;
    }

    static byte[] array(ByteBuffer buffer) {
        if (buffer == null) {
            return null;
        }
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }
}
