import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import kafka.server.KafkaConfig;

/**
 * Has Kafka validate broker configs, which opens no socket. Each line of standard input is one config, with
 * tabs between its properties. Each is answered by a line: ok, or the exception with which a broker exits.
 */
public class Configs {
    public static void main(String[] arguments) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err); // Kafka logs to it
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            Properties properties = new Properties();
            for (String property : line.split("\t")) {
                String[] parts = property.split("=", 2);
                properties.put(parts[0], parts[1]);
            }
            try {
                KafkaConfig.fromProps(properties, false);
                answers.println("ok");
            } catch (RuntimeException e) {
                answers.println(e.toString().replace('\n', ' '));
            }
        }
    }
}
