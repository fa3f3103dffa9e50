package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Checks the series that the JMX exporter produces with Sluice's rules. The dashboard tests use the
 * same series.
 */
class ExporterTest {
    private static final Path SERIES = Path.of("src", "test", "resources", "series.txt");

    @Test
    void showsAcceptedAndRefusedConnectionsByReason() throws Exception {
        Connections.INSTANCE.publish();
        Connections.INSTANCE.accepted(Bytes.CLIENT);
        String text = Exporter.text();
        List<String> lines = text.lines().filter(line -> line.startsWith("sluice_identity_")).sorted().collect(Collectors.toList());
        String series = lines.stream().map(line -> line.substring(0, line.lastIndexOf(' ')) + "\n").collect(Collectors.joining());
        if (Boolean.getBoolean("sluice.update")) {
            Files.writeString(SERIES, series);
        }
        assertEquals(Files.readString(SERIES), series);
        assertTrue(text.contains("# TYPE sluice_identity_connections_total counter"), text);
        assertTrue(Exporter.value(lines.get(0)) >= 1, lines.get(0));
    }
}
