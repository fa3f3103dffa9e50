package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

class LimitsTest {
    @Test
    void readsLimitsOfNamespacesAndAccounts() {
        Limits limits = Limits.parse("# the shop\r\n\r\n  payments.producer_byte_rate = 10485760\n"
            + "payments/check.out.request_percentage=12.5\npayments/checkout.controller_mutation_rate\t=\t3");
        assertEquals(List.of(), limits.mistakes());
        assertEquals(10485760.0, limits.of(ClientQuotaType.PRODUCE, "payments"));
        assertEquals(12.5, limits.of(ClientQuotaType.REQUEST, "payments/check.out"));
        assertEquals(3.0, limits.of(ClientQuotaType.CONTROLLER_MUTATION, "payments/checkout"));
        assertNull(limits.of(ClientQuotaType.FETCH, "payments"));
        assertNull(limits.of(ClientQuotaType.PRODUCE, "payments/checkout"));
    }

    /** The Go parser in identity/limits.go is tested with the same file. */
    @ParameterizedTest
    @CsvFileSource(resources = "/limits-mistakes.txt", delimiter = '|', quoteCharacter = '\0')
    void reportsInvalidLinesAndKeepsValidOnes(String line, String mistake) {
        Limits limits = Limits.parse("good.producer_byte_rate = 5\n" + line);
        assertEquals(1, limits.mistakes().size());
        assertTrue(limits.mistakes().get(0).startsWith("line 2: ") && limits.mistakes().get(0).contains(mistake), limits.mistakes()::toString);
        assertEquals(5.0, limits.of(ClientQuotaType.PRODUCE, "good"));
    }
}
