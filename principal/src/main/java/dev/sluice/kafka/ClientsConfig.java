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

    private static final ConfigDef DEFINITION = new ConfigDef()
        .define(SERIES, Type.INT, 5000, ConfigDef.Range.between(100, 1_000_000), Importance.LOW,
            "The maximum number of client counters per node. One client gets at most a tenth of them. The overflow is "
                + "counted as other.")
        .define(LIMITS, Type.STRING, "", Importance.HIGH,
            "The file with the limits for namespaces and service accounts. It is reloaded when it changes.");

    private final int series;
    private final String limits;

    private ClientsConfig(Map<String, Object> values) {
        this.series = (Integer) values.get(SERIES);
        this.limits = (String) values.get(LIMITS);
    }

    /**
     * Parses the broker config.
     *
     * @throws ConfigException if a property is unknown or invalid
     */
    static ClientsConfig read(Map<String, ?> properties) {
        return new ClientsConfig(OwnProperties.parse(DEFINITION, PREFIX, properties));
    }

    /** Returns the property definitions, from which the documentation is generated. */
    static ConfigDef definition() {
        return DEFINITION;
    }

    int series() {
        return series;
    }

    /** Returns the path of the limits file, or "" if there is none. */
    String limits() {
        return limits;
    }
}
