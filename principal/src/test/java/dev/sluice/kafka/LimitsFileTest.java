package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.ObjectName;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LimitsFileTest {
    private static final String RIGHT = "shop.producer_byte_rate = 5\n";

    @TempDir
    Path directory;
    private final AtomicLong clock = new AtomicLong(-5);

    private Path write(String text) throws IOException {
        return Files.writeString(directory.resolve("limits"), text);
    }

    private Double shop(LimitsFile file) {
        clock.addAndGet(TimeUnit.SECONDS.toNanos(1));
        return file.limits().of(ClientQuotaType.PRODUCE, "shop");
    }

    private static long mistakes() throws Exception {
        return (Long) ManagementFactory.getPlatformMBeanServer().getAttribute(new ObjectName("dev.sluice.kafka:type=limits-mistakes"), "Count");
    }

    @Test
    void reloadsAndIgnoresAnInvalidFile() throws Exception {
        LimitsFile file = new LimitsFile(write(RIGHT), 0, clock::get);
        assertEquals(5.0, shop(file));
        write("shop.producer_byte_rate = 6\nshop.nonsense = 1\nnonsense");
        assertEquals(5.0, shop(file));
        assertEquals(2, mistakes());
        write("shop.producer_byte_rate = 7");
        assertEquals(7.0, shop(file));
        assertEquals(0, mistakes());
        write("");
        assertNull(shop(file));
        assertEquals(0, mistakes());
    }

    @Test
    void isNotReadMoreThanOnceASecond() throws Exception {
        LimitsFile file = new LimitsFile(write(RIGHT), 0, clock::get);
        write("");
        clock.addAndGet(TimeUnit.MILLISECONDS.toNanos(999));
        assertEquals(5.0, file.limits().of(ClientQuotaType.PRODUCE, "shop"));
        assertNull(shop(file));
    }

    @Test
    void appliesValidLinesAtStartup() throws Exception {
        LimitsFile file = new LimitsFile(write("nonsense\n" + RIGHT), 0, clock::get);
        assertEquals(5.0, shop(file));
        assertEquals(1, mistakes());
        assertNull(shop(new LimitsFile(directory.resolve("not-mounted/limits"), 0, clock::get)));
        assertEquals(1, mistakes());
    }

    @Test
    void anAbsentFileIsNoErrorAndLiftsTheLimits() throws Exception {
        try (CapturedLog log = new CapturedLog()) {
            LimitsFile file = new LimitsFile(directory.resolve("limits"), 0, clock::get);
            assertNull(shop(file));
            for (int round = 0; round < 2; round++) {
                Path written = write(RIGHT);
                assertEquals(5.0, shop(file));
                Files.delete(written);
                assertNull(shop(file));
                assertEquals(0, mistakes());
            }
            assertEquals(3, log.linesWith("does not exist"));
            assertEquals(0, log.linesWith("ERROR " + LimitsFile.class.getName()));
        }
    }

    @Test
    void warnsAboutALimitThatCanStallConsumersAndAppliesIt() throws Exception {
        try (CapturedLog log = new CapturedLog()) {
            Path written = write(RIGHT + "slow.consumer_byte_rate = 104858\nfast.consumer_byte_rate = 104859");
            LimitsFile file = new LimitsFile(written, ConsumerRate.minimum(Map.of()), clock::get);
            assertEquals(104858.0, file.limits().of(ClientQuotaType.FETCH, "slow"));
            assertEquals(1, log.linesWith("raise it for [slow]"));
        }
        assertEquals(250, ConsumerRate.minimum(Map.of("message.max.bytes", "1000", "quota.window.num", 3, "quota.window.size.seconds", " 2")));
    }

    @Test
    void isBounded() throws Exception {
        LimitsFile file = new LimitsFile(write(RIGHT), 0, clock::get);
        write("#".repeat((1 << 20) + 1));
        assertEquals(5.0, shop(file));
        assertEquals(1, mistakes());
    }
}
