import com.sun.tools.attach.VirtualMachine;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Prints an attribute of a JVM's MBeans. The arguments are its PID, a name pattern and the attribute. */
public class MBeans {
    public static void main(String[] arguments) throws Exception {
        VirtualMachine jvm = VirtualMachine.attach(arguments[0]);
        try (JMXConnector connector = JMXConnectorFactory.connect(new JMXServiceURL(jvm.startLocalManagementAgent()))) {
            MBeanServerConnection server = connector.getMBeanServerConnection();
            for (ObjectName name : server.queryNames(new ObjectName(arguments[1]), null)) {
                System.out.println(name.getCanonicalName() + "\t" + server.getAttribute(name, arguments[2]));
            }
        } finally {
            jvm.detach();
        }
    }
}
