package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.CharRange;

class MetricNamesProperties {
    @Property
    void escapesAsKafkaDoes(@ForAll @CharRange(from = 0, to = 127) String ascii, @ForAll String any) throws Exception {
        String name = ascii + any;
        assertEquals(KafkaUtils.find("Sanitizer").getMethod("sanitize", String.class).invoke(null, name), MetricNames.escape(name));
    }
}
