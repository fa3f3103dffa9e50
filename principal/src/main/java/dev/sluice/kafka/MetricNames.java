package dev.sluice.kafka;

import java.nio.charset.StandardCharsets;

/** Escapes names as Kafka does in its quota metrics. Kafka's own Sanitizer is internal and changes package between releases. */
final class MetricNames {
    private static final String HEX = "0123456789ABCDEF";

    private MetricNames() {}

    /** Percent-encodes everything except ASCII letters, digits, dots, hyphens and underscores. */
    static String escape(String name) {
        StringBuilder escaped = new StringBuilder(name.length());
        for (byte b : name.getBytes(StandardCharsets.UTF_8)) {
            if (b >= 'a' && b <= 'z' || b >= 'A' && b <= 'Z' || b >= '0' && b <= '9' || b == '.' || b == '-' || b == '_') {
                escaped.append((char) b);
            } else {
                escaped.append('%').append(HEX.charAt(b >> 4 & 0xF)).append(HEX.charAt(b & 0xF));
            }
        }
        return escaped.toString();
    }
}
