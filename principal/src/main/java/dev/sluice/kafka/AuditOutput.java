package dev.sluice.kafka;

import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Paths;
import java.nio.file.StandardCopyOption;

/**
 * The audit log's file. The log does not go through Kafka's logger or standard output: Kafka writes
 * clients' names there with their line breaks, and its request threads would wait for the logger's lock.
 */
final class AuditOutput extends OutputStream {
    /** Unlike System.err, this reports errors and shares no lock. */
    private static final OutputStream STANDARD_ERROR = new FileOutputStream(FileDescriptor.err);

    private final File file;
    private final int largest;
    private OutputStream open;
    private long size;

    private AuditOutput(File file, int largest) {
        this.file = file;
        this.largest = largest;
    }

    /** Opens nothing yet, because even that can block. The result needs to be flushed, but not closed. */
    static OutputStream of(AuditConfig config) {
        return config.file().isEmpty() ? STANDARD_ERROR : new AuditOutput(new File(config.file()), config.fileBytes());
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (open == null) {
            size = file.length();
        }
        if (size + length > largest && Files.isRegularFile(file.toPath(), LinkOption.NOFOLLOW_LINKS)) {
            flush();
            Files.move(file.toPath(), Paths.get(file + ".1"), StandardCopyOption.REPLACE_EXISTING);
            size = 0;
        }
        if (open == null) {
            open = new FileOutputStream(file, true);
        }
        open.write(bytes, offset, length);
        size += length;
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b});
    }

    /** Closes the file until the next write, so that another program can move or delete it. */
    @Override
    public void flush() throws IOException {
        OutputStream closing = open;
        open = null;
        if (closing != null) {
            closing.close();
        }
    }
}
