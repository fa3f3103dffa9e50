package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.sluice.kafka.OldFrames.Codec;
import dev.sluice.kafka.internal.produce.ProduceTranslator;
import dev.sluice.kafka.internal.wire.Frames;
import dev.sluice.kafka.internal.wire.MalformedFrame;
import dev.sluice.kafka.internal.wire.Pump;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.Test;

/** Feeds a connection's bytes to the rewriter as Kafka's transport layer does. */
class RewriterTest {
    private static final MeshPrincipal CLIENT = principal("spiffe://cluster.local/ns/edge/sa/rewritten");

    private final ProduceTranslator translator = new ProduceTranslator(1 << 20);

    RewriterTest() throws ReflectiveOperationException {}

    private static MeshPrincipal principal(String id) {
        return new MeshPrincipal(SpiffeId.parse(id), id, "10.0.0.1:1");
    }

    private Rewriter oldProducer() {
        return new Rewriter(CLIENT, new OldProducers(FeaturesConfig.read(Map.of("sluice.old.producers", "edge/rewritten")), translator), false);
    }

    /** Mixes versions, and requests without a response, under one correlation ID. */
    @Test
    void framesSplitAtAnyByteGiveTheSameRequestsAndResponses() throws Exception {
        byte[] v0 = old(0, 1, Codec.GZIP);
        byte[] unanswered = old(1, 0, Codec.NONE);
        byte[] v1 = old(1, -1, Codec.SNAPPY);
        byte[] v2 = old(2, 1, Codec.LZ4);
        byte[] current = frame(ApiKeys.PRODUCE, 9, new ProduceRequestData().setTransactionalId("tx").setAcks((short) 1));
        byte[] currentUnanswered = OldFrames.join(frame(ApiKeys.PRODUCE, 9, new ProduceRequestData()), frame(ApiKeys.PRODUCE, 3, new ProduceRequestData()));
        byte[] fetch = fetch(12, 0, 0);
        byte[] requests = OldFrames.join(fetch, currentUnanswered, v0, unanswered, current, v1, v2);
        byte[] rewritten = OldFrames.join(fetch, currentUnanswered, translated(v0), translated(unanswered), current, translated(v1), translated(v2));
        byte[] responses = OldFrames.join(response(3), response(3), response(3), response(3), response(3));
        byte[] answered = OldFrames.join(response(3), response(0), response(3), response(1), response(3));

        for (int split = 0; split < requests.length; split++) {
            Rewriter rewriter = oldProducer();
            int room = 2 + split % 97;
            assertArrayEquals(rewritten, pump(rewriter.requests, true, requests, split, requests.length, room), "split at " + split);
            assertArrayEquals(answered, pump(rewriter.responses, false, responses, split % responses.length, responses.length, room), "split at " + split);
        }
        assertArrayEquals(rewritten, pump(oldProducer().requests, true, requests, 1, 1, 2), "byte by byte");
    }

    @Test
    void otherFramesAreCopiedWhateverTheyContain() throws Exception {
        byte[] tooShort = OldFrames.join(KafkaLoop.framed(new byte[0]), KafkaLoop.framed(new byte[3]));
        byte[] negative = {-1, -1, -1, -2, 0, 0, 0, 0, 9};
        byte[] stream = OldFrames.join(tooShort, fetch(12, 0, 0), negative);
        for (int split = 0; split < stream.length; split++) {
            assertArrayEquals(stream, pump(oldProducer().requests, true, stream, split, stream.length, 64));
            byte[] withOld = OldFrames.join(old(0, 1, Codec.NONE), stream);
            assertArrayEquals(withOld, pump(new Rewriter(CLIENT, null, true).requests, true, withOld, split, 3, 64));
        }
    }

    @Test
    void aHeaderThatNeverEndsIsNotBufferedForever() {
        byte[] endless = ByteBuffer.allocate(200_000).putInt(50 << 20).putShort((short) 0).putShort((short) 9).putInt(1).putShort((short) -1)
            .put(new byte[] {1, 0, -1, -1, -1, 7}).array();
        assertThrows(MalformedFrame.class, () -> pump(oldProducer().requests, true, endless, 0, 8192, 8192));
    }

    @Test
    void fetchSessionsAreDeclinedWhileTheClientHasAReadGrant() throws Exception {
        PartitionAcls acls = PartitionAcls.start(Map.of("sluice.partition.acls", "true"), KafkaVersion.running());
        try {
            acls.loaded();
            Frames requests = new Rewriter(CLIENT, null, true).requests;
            acls.index().add(Uuid.randomUuid(), GrantIndexTest.allow("User:" + CLIENT.getName(), "orders#1", AclOperation.WRITE));
            assertArrayEquals(fetch(12, 0, 0), pump(requests, true, fetch(12, 0, 0), 0, 5, 64));

            acls.index().add(Uuid.randomUuid(), GrantIndexTest.allow("User:" + CLIENT.getName(), "orders#1", AclOperation.READ));
            for (int version = 7; version <= ApiKeys.FETCH.latestVersion(); version++) {
                byte[] sent = OldFrames.join(fetch(version, 0, 0), fetch(version, 5, 0), fetch(version, 5, 8), fetch(version, 5, -1), fetch(6, 0, -1));
                byte[] expected = OldFrames.join(fetch(version, 0, -1), fetch(version, 5, -1), fetch(version, 0, 8), fetch(version, 5, -1), fetch(6, 0, -1));
                for (int split = 0; split < sent.length; split++) {
                    assertArrayEquals(expected, pump(requests, true, sent, split, sent.length, 64), "version " + version + " split at " + split);
                }
            }
        } finally {
            acls.close();
        }
    }

    @Test
    void connectionsHaveNoRewriterUnlessAFeatureNeedsOne() {
        Map<String, Object> properties = TestGate.properties();
        assertNull(new Rewriting(properties).of(CLIENT));
        properties.put("sluice.old.producers", "edge/another");
        assertNull(new Rewriting(properties).of(CLIENT));

        properties.putAll(Map.of("sluice.partition.acls", "true", "authorizer.class.name", CountingAuthorizer.class.getName(), "super.users", "User:a; User:spiffe://x/admin"));
        PartitionAcls.start(properties, "5.0.0");
        assertNull(new Rewriting(properties).of(CLIENT));
        PartitionAcls.start(properties, KafkaVersion.running());
        assertNotNull(new Rewriting(properties).of(CLIENT));
        for (String replicates : List.of(Broker.SELF, "spiffe://x/admin")) {
            assertNull(new Rewriting(properties).of(principal(replicates)));
        }
    }

    /** Delivers the first bytes, then pieces. Like Kafka, it calls only while it has input. */
    private static byte[] pump(Frames frames, boolean inbound, byte[] bytes, int first, int piece, int room) throws SSLException {
        Pump pump = Pump.plain(frames, inbound);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int from = 0, to = first; from < bytes.length; from = to, to = Math.min(bytes.length, to + piece)) {
            ByteBuffer source = ByteBuffer.wrap(Arrays.copyOfRange(bytes, from, to));
            while (source.hasRemaining()) {
                ByteBuffer target = ByteBuffer.allocate(room);
                SSLEngineResult result = pump.run(source, target);
                assertEquals(SSLEngineResult.Status.OK, result.getStatus());
                assertTrue(result.bytesConsumed() + result.bytesProduced() > 0 && (!inbound || target.hasRemaining()));
                out.write(target.array(), 0, target.position());
                source.compact().flip();
            }
        }
        return out.toByteArray();
    }

    private static byte[] old(int version, int acks, Codec codec) {
        int magic = OldFrames.magicOf(version);
        return OldFrames.request(version, 7, acks, "t", OldFrames.set(magic, codec, OldFrames.messages(new Random(version), magic, 2, 20)));
    }

    private byte[] translated(byte[] frame) throws MalformedFrame {
        return OldFrames.array(translator.request(OldFrames.body(frame)));
    }

    private static byte[] fetch(int version, int session, int epoch) {
        return frame(ApiKeys.FETCH, version, new FetchRequestData().setMaxWaitMs(500).setMinBytes(1).setSessionId(session).setSessionEpoch(epoch));
    }

    static byte[] frame(ApiKeys api, int version, ApiMessage body) {
        RequestHeader header = new RequestHeader(api, (short) version, "client", 7);
        if (header.headerVersion() >= 2) {
            header.data().unknownTaggedFields().add(new RawTaggedField(200, new byte[3]));
        }
        return KafkaLoop.framed(OldFrames.array(RequestUtils.serialize(header.data(), header.headerVersion(), body, (short) version)));
    }

    /** Returns a Produce response with two topics of two partitions. */
    private static byte[] response(int version) {
        return KafkaLoop.framed(OldFrames.bytes(out -> {
            out.writeInt(7);
            out.writeInt(2);
            for (String topic : List.of("a", "topic")) {
                out.writeUTF(topic);
                out.writeInt(2);
                for (int partition = 0; partition < 2; partition++) {
                    out.writeInt(partition);
                    out.writeShort(29 * partition);
                    out.writeLong(1000 + partition);
                    out.write(new byte[] {1, 2, 3, 4, 5, 6, 7, 8}, 0, version >= 2 ? 8 : 0);
                }
            }
            out.write(new byte[] {0, 0, 0, 9}, 0, version >= 1 ? 4 : 0);
        }));
    }
}
