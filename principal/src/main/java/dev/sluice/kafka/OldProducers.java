package dev.sluice.kafka;

import dev.sluice.kafka.internal.produce.ProduceSelfTest;
import dev.sluice.kafka.internal.produce.ProduceTranslator;
import dev.sluice.kafka.internal.wire.MalformedFrame;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Translates and counts the old Produce requests of the listed service accounts. */
final class OldProducers {
    private static final Logger log = LoggerFactory.getLogger(OldProducers.class);
    /** When each listed account's last malformed frame was logged. Shared, because each network thread has its own instance. */
    private static final Map<String, Long> LOGGED_AT = new ConcurrentHashMap<>();

    private final FeaturesConfig config;
    private final ProduceTranslator translator;
    private final Observer observer = new Observer();

    OldProducers(FeaturesConfig config, ProduceTranslator translator) {
        this.config = config;
        this.translator = translator;
    }

    /** Returns null if no account is listed, if this Kafka accepts old requests itself, or if the self-test fails. */
    static OldProducers start(Map<String, ?> properties, String kafkaVersion) {
        FeaturesConfig config = FeaturesConfig.read(properties);
        if (config.oldProducers().isEmpty()) {
            return null;
        }
        if (KafkaVersion.isBefore4(kafkaVersion)) {
            Feature.OLD_PRODUCERS.turnOn();
            return null;
        }
        ProduceTranslator translator = Feature.OLD_PRODUCERS.start(kafkaVersion, () -> testedTranslator(config));
        if (translator == null) {
            return null;
        }
        OldProducers started = new OldProducers(config, translator);
        started.observer.configure(properties);
        return started;
    }

    private static ProduceTranslator testedTranslator(FeaturesConfig config) throws Exception {
        if (ProduceSelfTest.oldestVersion() > ProduceTranslator.TARGET) {
            throw new IllegalStateException("Kafka no longer accepts Produce version " + ProduceTranslator.TARGET);
        }
        ProduceTranslator translator = new ProduceTranslator(config.decompressedBytes());
        ProduceSelfTest.run(translator);
        return translator;
    }

    boolean lists(MeshPrincipal client) {
        return client.id().serviceAccount() != null && config.oldProducers().contains(account(client));
    }

    private static String account(MeshPrincipal client) {
        return Client.account(client.id().namespace(), client.id().serviceAccount());
    }

    /**
     * Returns the translated frame, or null if it is not complete yet.
     *
     * @param start the bytes so far, after the length
     */
    ByteBuffer translate(MeshPrincipal client, short version, ByteBuffer start, int size) throws MalformedFrame {
        try {
            if (size > config.requestBytes()) {
                throw new MalformedFrame("it has " + size + " bytes, more than " + FeaturesConfig.REQUEST_BYTES);
            }
            if (start.remaining() < size) {
                return null;
            }
            ByteBuffer translated = translator.request(start);
            count(client, "converted", version);
            return translated;
        } catch (MalformedFrame e) {
            count(client, "rejected", version);
            logRejection(account(client), version, e);
            throw e;
        }
    }

    private void count(MeshPrincipal client, String outcome, short version) {
        String key = "type=old-produce-requests,outcome=" + outcome + ",version=";
        observer.observe((clients, counts) -> counts.add(clients.of(client.kafkaPrincipal()), key + version, key + ClientCounts.OTHER));
    }

    private static void logRejection(String account, short version, MalformedFrame e) {
        long now = System.nanoTime();
        Long last = LOGGED_AT.get(account);
        if (last == null || now - last >= RefusalLog.INTERVAL) {
            LOGGED_AT.put(account, now);
            log.warn("Closed a connection of old producer {}: cannot translate a Produce request of version {}: {}", account, version, e.getMessage());
        }
    }
}
