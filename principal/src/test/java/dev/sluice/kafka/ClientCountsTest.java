package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

class ClientCountsTest {
    private static final String REST = "type=requests,request=other";

    private final MBeanServer server = MBeanServerFactory.newMBeanServer();
    private final ClientCounts counts = new ClientCounts(server, 100);

    private void ask(String account, int from, int to) {
        for (int i = from; i < to; i++) {
            counts.add(new Client("shop", account, account), "type=requests,resource-name=t" + i, REST);
        }
    }

    private long sum(String which) throws Exception {
        long sum = 0;
        for (ObjectName name : server.queryNames(new ObjectName("dev.sluice.kafka:" + which + ",*"), null)) {
            sum += (Long) server.getAttribute(name, "Count");
        }
        return sum;
    }

    private int series() throws Exception {
        return server.queryNames(new ObjectName("dev.sluice.kafka:type=requests,*"), null).size();
    }

    @Test
    void oneClientCannotUseAllCounters() throws Exception {
        ask("curious", 0, 1000);
        ask("checkout", 0, 5);
        assertEquals(1000, sum("type=requests,client-account=curious"));
        assertEquals(990, sum("type=requests,client-account=curious,request=other"));
        assertEquals(5, sum("type=requests,client-account=checkout"));
        assertEquals(0, sum("type=requests,client-account=checkout,request=other"));
        assertEquals(990, sum("type=left-out"));
    }

    @Test
    void manyClientsStayWithinTheBoundAndNothingIsLost() throws Exception {
        for (int i = 0; i < 200; i++) {
            ask("a" + i, 0, 20);
        }
        assertEquals(95, series(), "five more are reserved for the overflow of other counters");
        assertEquals(4000, sum("type=requests"));
        assertTrue(sum("type=requests,client-account=other") > 0);
        assertTrue(sum("type=requests,client-account=a20,request=other") > 0, "named as long as there is room");
    }

    @Test
    void existingCountersKeepCountingWhenFull() throws Exception {
        ask("early", 0, 3);
        ask("curious", 0, 1000);
        ask("early", 0, 3);
        assertEquals(6, sum("type=requests,client-account=early"));
    }
}
