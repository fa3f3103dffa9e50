package dev.sluice.kafka;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import java.util.regex.Pattern;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** The version of the Kafka that loaded the plugin. */
final class KafkaVersion {
    /**
     * Apache Kafka versions, and the Confluent Platform versions built from them. A test in catalogue/ keeps this in
     * step with the mutator. {@code mvn -Dkafka.version=4.1.1 -Dmaven.main.skip=true test} tests another release.
     */
    private static final Pattern TESTED = Pattern.compile("(3[.]9|4[.][0-4])[.].*|(7[.]9|8[.][0-4])[.].*-(ccs|ce)");
    private static final String UNKNOWN = "unknown";

    private KafkaVersion() {}

    /** Reads the version from the kafka-clients jar, because Kafka has no public API for it. */
    static String running() {
        try (InputStream in = KafkaPrincipal.class.getResourceAsStream("/kafka/kafka-version.properties")) {
            if (in == null) {
                return UNKNOWN;
            }
            Properties properties = new Properties();
            properties.load(in);
            return properties.getProperty("version", UNKNOWN).trim();
        } catch (IOException | IllegalArgumentException e) {
            return UNKNOWN;
        }
    }

    /** Confluent Platform 8 is built from Kafka 4. */
    static boolean isBefore4(String version) {
        return version.matches("[0-3][.].*|[5-7][.].*-(ccs|ce)");
    }

    static boolean isTested(String version) {
        return TESTED.matcher(version).matches();
    }
}
