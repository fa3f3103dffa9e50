package dev.sluice.kafka;

import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;

/** The validated broker properties for the audit log. */
final class AuditConfig {
    static final String PREFIX = "sluice.audit.";
    static final String LOG = PREFIX + "log";
    static final String FILE = PREFIX + "file";
    static final String FILE_BYTES = FILE + ".max.bytes";
    static final String QUEUE_BYTES = PREFIX + "queue.max.bytes";
    static final String SUMMARY_INTERVAL = PREFIX + "summary.interval.ms";

    private static final int MIB = 1024 * 1024;

    private static final ConfigDef DEFINITION = new ConfigDef()
        .define(LOG, Type.BOOLEAN, false, Importance.MEDIUM,
            "Whether the node writes the audit log. It needs one of the counting authorizers.")
        .define(FILE, Type.STRING, "", Importance.MEDIUM,
            "The file that the audit log is appended to, instead of standard error. Its directory must exist.")
        .define(FILE_BYTES, Type.INT, 100 * MIB, ConfigDef.Range.between(64 * 1024, 1024 * MIB), Importance.LOW,
            "The size at which that file is renamed to FILE.1, which replaces the previous one.")
        .define(QUEUE_BYTES, Type.INT, 8 * MIB, ConfigDef.Range.between(64 * 1024, 256 * MIB), Importance.LOW,
            "The maximum size of the events that wait to be written. Further events are dropped and counted.")
        .define(SUMMARY_INTERVAL, Type.INT, 60_000, ConfigDef.Range.between(1000, 3_600_000), Importance.LOW,
            "The time between summaries of reads and writes.");

    private final Map<String, Object> values;

    private AuditConfig(Map<String, Object> values) {
        this.values = values;
    }

    /**
     * Parses the broker config.
     *
     * @throws ConfigException if a property is unknown or invalid
     */
    static AuditConfig read(Map<String, ?> properties) {
        return new AuditConfig(OwnProperties.parse(DEFINITION, properties, PREFIX));
    }

    /** Returns the property definitions, from which the documentation is generated. */
    static ConfigDef definition() {
        return DEFINITION;
    }

    boolean requested() {
        return (Boolean) values.get(LOG);
    }

    /** Returns "" for standard error. */
    String file() {
        return (String) values.get(FILE);
    }

    int fileBytes() {
        return (Integer) values.get(FILE_BYTES);
    }

    int queueBytes() {
        return (Integer) values.get(QUEUE_BYTES);
    }

    int summaryMillis() {
        return (Integer) values.get(SUMMARY_INTERVAL);
    }
}
