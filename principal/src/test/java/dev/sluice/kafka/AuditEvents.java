package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import javax.management.JMException;
import javax.management.ObjectName;

/** An audit log, read with a strict JSON parser. */
final class AuditEvents {
    private static final ObjectMapper JSON = new ObjectMapper().enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
        .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private final List<JsonNode> events = new ArrayList<>();

    AuditEvents(String text) throws IOException {
        for (String line : text.lines().toList()) {
            assertTrue(line.matches("\\{\"time\":\"\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z\",\"event\":\"[!-~]*"), line);
            events.add(JSON.readTree(line));
        }
    }

    static AuditEvents read(Path file) throws IOException {
        return new AuditEvents(Files.readString(file));
    }

    static long droppedMetric() throws JMException {
        return (Long) ManagementFactory.getPlatformMBeanServer().getAttribute(new ObjectName("dev.sluice.kafka:type=audit-dropped"), "Count");
    }

    /** Selects events by pairs of field and value, where null stands for a missing field. */
    List<JsonNode> find(String event, String... fields) {
        return events.stream().filter(each -> each.get("event").asText().equals(event) && IntStream.range(0, fields.length / 2)
            .allMatch(i -> Objects.equals(fields[2 * i + 1], each.path(fields[2 * i]).asText(null)))).toList();
    }

    void require(String event, String... fields) {
        assertFalse(find(event, fields).isEmpty(), () -> "no " + event + " with " + String.join(" ", fields) + " in " + events);
    }

    long sum(String event, String... fields) {
        return find(event, fields).stream().mapToLong(each -> each.get("count").longValue()).sum();
    }
}
