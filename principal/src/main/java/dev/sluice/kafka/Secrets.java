package dev.sluice.kafka;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The secrets that a header may carry: the files {@code current} and, optionally, {@code previous}
 * of a mounted Kubernetes Secret.
 *
 * <p>The files are reloaded on access, at most once per second. An unknown secret triggers a reload
 * up to ten times per second, because a sidecar that started after a rotation may have the new
 * value first. A secret that was removed from both files is rejected within a second.
 */
final class Secrets {
    /** Bounds of a secret's length in bytes. A shorter one could be guessed. */
    static final int SHORTEST = 32;
    static final int LONGEST = 256;

    private static final Logger log = LoggerFactory.getLogger(Secrets.class);
    private static final long READ_AFTER = TimeUnit.SECONDS.toNanos(1);
    private static final long READ_AFTER_UNKNOWN = TimeUnit.MILLISECONDS.toNanos(100);
    /** Characters that pass unchanged through an environment variable and Envoy's format string. */
    private static final Pattern WELL_FORMED = Pattern.compile("[A-Za-z0-9+/=_.~-]{" + SHORTEST + "," + LONGEST + "}");

    private final Path directory;
    private final LongSupplier clock;
    private final AtomicLong readAt;
    private volatile Pair pair;
    private volatile boolean failing;

    /**
     * Loads the secrets from a directory.
     *
     * @throws IOException if the file current is missing or a file is invalid; the message never
     * contains a secret
     */
    Secrets(Path directory, LongSupplier nanoClock) throws IOException {
        this.directory = directory;
        this.clock = nanoClock;
        this.pair = read(directory);
        this.readAt = new AtomicLong(nanoClock.getAsLong());
    }

    /** Returns whether the secret is valid. The comparison takes constant time. */
    boolean accept(byte[] presented) {
        refresh(READ_AFTER);
        if (pair.accepts(presented)) {
            return true;
        }
        return refresh(READ_AFTER_UNKNOWN) && pair.accepts(presented);
    }

    /** Returns the secret for headers that this node writes. */
    byte[] current() {
        refresh(READ_AFTER);
        return pair.current.clone();
    }

    private boolean refresh(long after) {
        long last = readAt.get();
        long now = clock.getAsLong();
        if (now - last < after || !readAt.compareAndSet(last, now)) {
            return false; // too soon, or another thread is reloading
        }
        try {
            pair = read(directory);
            failing = false;
        } catch (IOException e) {
            // The files are missing or invalid. Keep the last known secrets; a client cannot cause
            // this state.
            if (!failing) {
                log.error("Cannot read the secrets again; keeping the previous values: {}", e.getMessage());
            }
            failing = true;
            return false;
        }
        return true;
    }

    private static Pair read(Path directory) throws IOException {
        Path version = version(directory);
        byte[] current = readFile(version.resolve("current"));
        byte[] previous = readFile(version.resolve("previous"));
        if (!version.equals(version(directory))) { // the kubelet may have deleted that version while it was being read
            version = version(directory);
            current = readFile(version.resolve("current"));
            previous = readFile(version.resolve("previous"));
        }
        if (current == null) {
            throw new IOException(directory.resolve("current") + " does not exist or is empty; mount the Secret"
                + " with the keys current and previous there");
        }
        return new Pair(current, previous);
    }

    /**
     * Returns a directory in which both files belong to one version of the Secret. The kubelet
     * swaps the ..data link atomically, but adds and removes the per-file links separately. Reading
     * through those could miss the previous value after the first rotation.
     */
    private static Path version(Path directory) throws IOException {
        try {
            return directory.resolve("..data").toRealPath();
        } catch (NoSuchFileException e) {
            return directory; // not a Kubernetes volume
        }
    }

    /** Returns null if the file is missing or empty. */
    private static byte[] readFile(Path file) throws IOException {
        byte[] bytes = new byte[LONGEST + 3]; // space for CRLF, and one byte to detect a longer file
        int length = 0;
        try (InputStream in = Files.newInputStream(file)) {
            int n;
            while (length < bytes.length && (n = in.read(bytes, length, bytes.length - length)) > 0) {
                length += n;
            }
        } catch (NoSuchFileException e) {
            return null;
        }
        while (length > 0 && (bytes[length - 1] == '\n' || bytes[length - 1] == '\r')) {
            length--;
        }
        if (length == 0) {
            return null;
        }
        if (!WELL_FORMED.matcher(new String(bytes, 0, length, StandardCharsets.ISO_8859_1)).matches()) {
            throw new IOException(file + " is not a valid secret: it must have " + SHORTEST + " to " + LONGEST
                + " characters from A-Z, a-z, 0-9 and +/=_.~-");
        }
        return Arrays.copyOf(bytes, length);
    }

    private static final class Pair {
        private final byte[] current;
        private final byte[] previous; // same as current if there is none

        Pair(byte[] current, byte[] previous) {
            this.current = current;
            this.previous = previous == null ? current : previous;
        }

        /** Always compares with both values, to keep the time constant. */
        boolean accepts(byte[] presented) {
            return MessageDigest.isEqual(current, presented) | MessageDigest.isEqual(previous, presented);
        }
    }
}
