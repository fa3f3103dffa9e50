package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A documentation page with generated sections. */
final class Page {
    private static final String END = "<!-- end -->\n";

    private final Path file;

    Page(String name) {
        file = Path.of("..", "docs", name);
    }

    /**
     * Asserts that a section is up to date. With -Dsluice.update=true it rewrites the section
     * first.
     */
    void check(String part, String text) throws IOException {
        if (Boolean.getBoolean("sluice.update")) {
            write(part, text);
        }
        String page = Files.readString(file);
        int from = page.indexOf(begin(part)) + begin(part).length();
        assertEquals(text, page.substring(from, page.indexOf(END, from)));
    }

    /** Writes a section, appending it if the page does not have it. */
    void write(String part, String text) throws IOException {
        String page = Files.readString(file);
        int from = page.indexOf(begin(part));
        int to = from < 0 ? page.length() : page.indexOf(END, from) + END.length();
        String before = from < 0 ? page + "\n" : page.substring(0, from);
        Files.writeString(file, before + begin(part) + text + END + page.substring(to));
    }

    private static String begin(String part) {
        return "<!-- generated: " + part + " -->\n";
    }
}
