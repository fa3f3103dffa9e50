package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ObserverTest {
    private final Observer observer = new Observer();
    private final AtomicInteger counted = new AtomicInteger();

    @ParameterizedTest
    @CsvSource({"3.9.2, 1", "4.3.1, 1", "3.9.0.redhat-00001, 1", "3.8.1, 0", "4.10.0, 0", "5.0.0, 0", "unknown, 0",
        "4.4.0, 1", "4.5.0, 0", "7.9.0-ccs, 1", "8.1.1-ce, 1", "7.8.2-ccs, 0", "8.1.0, 0"})
    void countsOnlyOnVersionsThatWereTested(String version, int times) {
        observer.configure(Map.of(), version);
        observer.observe((clients, counts) -> counted.incrementAndGet());
        assertEquals(times, counted.get());
    }

    @Test
    void readsTheVersionOfTheRunningKafka() {
        assertEquals(System.getProperty("sluice.test.kafka"), KafkaVersion.running());
    }

    @Test
    void onlyAnAuthorizerThatStillCountsProvesIt() throws Exception {
        Observer authorizer = Observer.ofAuthorizer();
        authorizer.configure(Map.of(), "4.3.1");
        assertTrue(Exporter.text().contains("sluice_client_request_series"));
        authorizer.observe((clients, counts) -> {
            throw new NoClassDefFoundError("gone");
        });
        observer.configure(Map.of(), "4.3.1");
        assertFalse(Exporter.text().contains("sluice_client_request_series"));
    }

    @Test
    void aFailureEndsTheCountingAndNothingElse() throws Exception {
        observer.configure(Map.of(), "4.3.1");
        assertTrue(Exporter.text().contains("sluice_client_left_out_total"));
        for (int i = 0; i < 3; i++) {
            observer.observe((clients, counts) -> {
                counted.incrementAndGet();
                throw new NoClassDefFoundError("gone");
            });
        }
        assertEquals(1, counted.get());
        assertFalse(Exporter.text().contains("sluice_client_left_out_total"));
    }
}
