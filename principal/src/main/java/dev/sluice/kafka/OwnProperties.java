package dev.sluice.kafka;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/** Selects and validates the plugin's properties in a broker config. */
final class OwnProperties {
    private OwnProperties() {}

    /**
     * Parses the properties that start with one of the prefixes.
     *
     * @throws ConfigException if one is invalid or unknown; Kafka itself does not check them
     */
    static Map<String, Object> parse(ConfigDef definition, Map<String, ?> properties, String... prefixes) {
        Map<String, Object> ours = new HashMap<>();
        for (Map.Entry<String, ?> property : properties.entrySet()) {
            String name = property.getKey();
            if (Arrays.stream(prefixes).noneMatch(name::startsWith)) {
                continue;
            }
            if (!definition.names().contains(name)) {
                throw new ConfigException("Unknown property " + name + "; valid properties are " + definition.configKeys().keySet());
            }
            ours.put(name, property.getValue());
        }
        return definition.parse(ours);
    }
}
