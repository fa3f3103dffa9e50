package dev.sluice.kafka;

import java.util.function.LongSupplier;
import javax.management.InstanceAlreadyExistsException;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.management.StandardMBean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the plugin's metrics as MBeans with the attribute Count, in the domain {@code
 * dev.sluice.kafka}.
 */
final class Jmx {
    private static final Logger log = LoggerFactory.getLogger(Jmx.class);
    private static final String DOMAIN = "dev.sluice.kafka:";

    private Jmx() {}

    /**
     * Registers a metric. A failure is only logged, because the broker works without it.
     *
     * @param properties the MBean name after the domain, such as {@code
     * type=mesh-identity,outcome=accepted}
     */
    static void register(MBeanServer server, String properties, LongSupplier number) {
        String name = DOMAIN + properties;
        CountMBean bean = number::getAsLong;
        try {
            server.registerMBean(new StandardMBean(bean, CountMBean.class), new ObjectName(name));
        } catch (InstanceAlreadyExistsException e) {
            log.warn("{} is already registered: the plugin was loaded twice, and only the first copy's metrics are exposed", name);
        } catch (JMException e) {
            log.warn("Cannot register {}", name, e);
        }
    }

    static void unregister(MBeanServer server, String properties) {
        try {
            server.unregisterMBean(new ObjectName(DOMAIN + properties));
        } catch (JMException e) {
            // Its registration failed, which was logged.
        }
    }
}
