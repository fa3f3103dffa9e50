package dev.sluice.kafka;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;

/** The validated broker properties for old producers and partition ACLs. */
final class FeaturesConfig {
    static final String OLD_PRODUCERS = "sluice.old.producers";
    static final String REQUEST_BYTES = OLD_PRODUCERS + ".request.max.bytes";
    static final String DECOMPRESSED_BYTES = OLD_PRODUCERS + ".decompressed.max.bytes";
    static final String PARTITION_ACLS = "sluice.partition.acls";

    private static final int MIB = 1024 * 1024;
    private static final Pattern ACCOUNT = Pattern.compile(SpiffeId.NAMESPACE + "/" + SpiffeId.SERVICE_ACCOUNT);

    private static final ConfigDef DEFINITION = new ConfigDef()
        .define(OLD_PRODUCERS, Type.LIST, "", Importance.MEDIUM,
            "The service accounts whose Produce requests of versions 0 to 2 are translated, as NAMESPACE/NAME separated by commas.")
        .define(REQUEST_BYTES, Type.INT, 16 * MIB, ConfigDef.Range.between(1024, 256 * MIB), Importance.LOW,
            "The maximum size of a request that is translated. Each connection of a listed account can hold one in memory.")
        .define(DECOMPRESSED_BYTES, Type.INT, 32 * MIB, ConfigDef.Range.between(64 * 1024, 256 * MIB), Importance.LOW,
            "The maximum size of the compressed messages in such a request after decompression. Each counts as at least 4096 bytes.")
        .define(PARTITION_ACLS, Type.BOOLEAN, false, Importance.MEDIUM,
            "Whether CountingAuthorizer treats an ACL on TOPIC#N as a grant on that partition.");

    private final Set<String> oldProducers = new HashSet<>();
    private final int requestBytes;
    private final int decompressedBytes;
    private final boolean partitionAcls;

    private FeaturesConfig(Map<String, Object> values) {
        for (Object account : (List<?>) values.get(OLD_PRODUCERS)) {
            if (!ACCOUNT.matcher((String) account).matches()) {
                throw new ConfigException(OLD_PRODUCERS, account, "write each service account as NAMESPACE/NAME, such as edge/gateway");
            }
            oldProducers.add((String) account);
        }
        requestBytes = (Integer) values.get(REQUEST_BYTES);
        decompressedBytes = (Integer) values.get(DECOMPRESSED_BYTES);
        partitionAcls = (Boolean) values.get(PARTITION_ACLS);
    }

    /**
     * Parses the broker config.
     *
     * @throws ConfigException if a property is unknown or invalid
     */
    static FeaturesConfig read(Map<String, ?> properties) {
        return new FeaturesConfig(OwnProperties.parse(DEFINITION, properties, "sluice.old.", "sluice.partition."));
    }

    /** Returns the property definitions, from which the documentation is generated. */
    static ConfigDef definition() {
        return DEFINITION;
    }

    /** Returns the service accounts as NAMESPACE/NAME. */
    Set<String> oldProducers() {
        return oldProducers;
    }

    int requestBytes() {
        return requestBytes;
    }

    int decompressedBytes() {
        return decompressedBytes;
    }

    boolean partitionAcls() {
        return partitionAcls;
    }
}
