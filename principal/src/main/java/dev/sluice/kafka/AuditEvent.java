package dev.sluice.kafka;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** One line of the audit log: a flat JSON object in ASCII. Kafka's public API has no JSON library. */
final class AuditEvent {
    /** Clients choose names of up to 32,767 bytes. */
    static final int LONGEST_TEXT = 512;

    private static final DateTimeFormatter TIME = new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private final StringBuilder json = new StringBuilder(320);
    private boolean truncated;

    AuditEvent(String event) {
        with("time", Instant.now()).with("event", event);
    }

    /** Adds a field, unless the text is null. */
    AuditEvent with(String field, String text) {
        if (text == null) {
            return this;
        }
        truncated |= text.length() > LONGEST_TEXT;
        int end = Math.min(text.length(), LONGEST_TEXT);
        if (end > 0 && Character.isHighSurrogate(text.charAt(end - 1))) {
            end--; // strict parsers reject half a pair
        }
        begin(field).append('"');
        for (int i = 0; i < end; i++) {
            char c = text.charAt(i);
            // Spaces are escaped too, so that no search for one of Kafka's messages matches a name.
            if (c > ' ' && c <= '~' && c != '"' && c != '\\') {
                json.append(c);
            } else {
                json.append("\\u").append(Integer.toHexString(0x10000 | c), 1, 5);
            }
        }
        json.append('"');
        return this;
    }

    AuditEvent with(String field, long number) {
        begin(field).append(number);
        return this;
    }

    AuditEvent with(String field, Instant time) {
        return with(field, TIME.format(time));
    }

    AuditEvent on(AclOperation operation, ResourceType type, String name) {
        return with("operation", pascalCase(operation)).with("resourceType", pascalCase(type)).with("resourceName", name);
    }

    byte[] line() {
        return (json + (truncated ? ",\"truncated\":true}\n" : "}\n")).getBytes(StandardCharsets.US_ASCII);
    }

    private StringBuilder begin(String field) {
        return json.append(json.length() == 0 ? "{\"" : ",\"").append(field).append("\":");
    }

    private static String pascalCase(Enum<?> constant) {
        StringBuilder name = new StringBuilder();
        for (String word : constant.name().split("_")) {
            name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return name.toString();
    }
}
