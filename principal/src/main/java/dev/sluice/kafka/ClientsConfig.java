package dev.sluice.kafka;

import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;

/** The validated broker properties for client metrics and limits. */
final class ClientsConfig {
    static final String PREFIX = "sluice.clients.";
    static final String SERIES = PREFIX + "series";
    static final String LIMITS = PREFIX + "limits";
    static final String LEARN = PREFIX + "learn";
    static final String LEARN_LIMIT = LEARN + ".limit";

    private static final ConfigDef DEFINITION = new ConfigDef()
        .define(SERIES, Type.INT, 5000, ConfigDef.Range.between(100, 1_000_000), Importance.LOW,
            "The maximum number of client counters per node. One client gets at most a tenth of them. The overflow is "
                + "counted as other.")
        .define(LIMITS, Type.STRING, "", Importance.HIGH,
            "The file with the limits for namespaces and service accounts. It is reloaded when it changes.")
        .define(LEARN, Type.BOOLEAN, false, Importance.MEDIUM,
            "Whether the counting authorizers log the first use of each permission, for sluice acl learn.")
        .define(LEARN_LIMIT, Type.INT, 20_000, ConfigDef.Range.between(1, 1_000_000), Importance.LOW,
            "The maximum number of first uses that a broker or controller logs until it restarts. It warns once when there are more.");

    private final int series;
    private final String limits;
    private final int firstUses;

    private ClientsConfig(Map<String, Object> values) {
        this.series = (Integer) values.get(SERIES);
        this.limits = (String) values.get(LIMITS);
        this.firstUses = (Boolean) values.get(LEARN) ? (Integer) values.get(LEARN_LIMIT) : 0;
    }

    /**
     * Parses the broker config.
     *
     * @throws ConfigException if a property is unknown or invalid
     */
    static ClientsConfig read(Map<String, ?> properties) {
        return new ClientsConfig(OwnProperties.parse(DEFINITION, properties, PREFIX));
    }

    /** Returns the property definitions, from which the documentation is generated. */
    static ConfigDef definition() {
        return DEFINITION;
    }

    int series() {
        return series;
    }

    /** Returns how many first uses to log, which is 0 unless learning is on. */
    int firstUses() {
        return firstUses;
    }

    /** Returns the path of the limits file, or "" if there is none. */
    String limits() {
        return limits;
    }
}
