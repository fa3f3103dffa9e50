package dev.sluice.kafka;

import java.io.IOException;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;

/**
 * Checks that the tables in docs/plugin.md match the code. With -Dsluice.update=true it rewrites
 * them.
 */
class DocumentationTest {
    @Test
    void propertiesAreDocumented() throws IOException {
        new Page("plugin.md").check("identity-properties", table(IdentityConfig.definition()));
        new Page("plugin.md").check("clients-properties", table(ClientsConfig.definition()));
        new Page("plugin.md").check("features-properties", table(FeaturesConfig.definition()));
        new Page("plugin.md").check("audit-properties", table(AuditConfig.definition()));
    }

    private static String table(ConfigDef definition) {
        StringBuilder rows = new StringBuilder("| property | default | meaning |\n|---|---|---|\n");
        for (ConfigDef.ConfigKey key : definition.configKeys().values()) {
            Object value = key.hasDefault() ? key.defaultValue : null;
            String text = value == null ? "required" : "`" + String.valueOf(value).replaceAll("[\\[\\]]", "") + "`";
            rows.append("| `").append(key.name).append("` | ").append(text.equals("``") ? "none" : text).append(" | ")
                .append(key.documentation).append(" |\n");
        }
        return rows.toString();
    }

    @Test
    void reasonsAreDocumented() throws IOException {
        StringBuilder rows = new StringBuilder("| reason | cause |\n|---|---|\n");
        for (Reason reason : Reason.values()) {
            rows.append("| `").append(reason.code()).append("` | ").append(reason.sentence()).append(" |\n");
        }
        new Page("plugin.md").check("reasons", rows.toString());
    }
}
