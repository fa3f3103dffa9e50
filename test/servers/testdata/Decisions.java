import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;

/**
 * Has Kafka's own authorizer decide. Each line of standard input begins a cluster (C super.users
 * allow.everyone.if.no.acl.found), adds an ACL to it (A) or asks (Q), with tabs between its fields; each
 * question is answered by a line, true or false.
 */
public class Decisions {
    record Client(KafkaPrincipal principal, InetAddress clientAddress) implements AuthorizableRequestContext {
        public String listenerName() { return "CLIENTS"; }
        public SecurityProtocol securityProtocol() { return SecurityProtocol.SSL; }
        public int requestType() { return 0; }
        public int requestVersion() { return 0; }
        public String clientId() { return ""; }
        public int correlationId() { return 0; }
    }

    public static void main(String[] arguments) throws Exception {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        StringBuilder answers = new StringBuilder();
        StandardAuthorizer authorizer = null;
        Map<Uuid, StandardAcl> acls = new HashMap<>();
        boolean loaded = false;
        for (String line; (line = in.readLine()) != null; ) {
            String[] field = line.split("\t", -1);
            switch (field[0]) {
                case "C" -> {
                    authorizer = authorizer(field[1], field[2]);
                    acls.clear();
                    loaded = false;
                }
                case "A" -> acls.put(new Uuid(1, acls.size() + 1), new StandardAcl(ResourceType.valueOf(constant(field[1])), field[2],
                    PatternType.fromString(field[3]), field[4], field[5], AclOperation.valueOf(constant(field[6])), AclPermissionType.valueOf(constant(field[7]))));
                default -> {
                    if (!loaded) {
                        authorizer.loadSnapshot(acls);
                        authorizer.completeInitialLoad();
                        loaded = true;
                    }
                    String[] principal = field[1].split(":", 2);
                    Client client = new Client(new KafkaPrincipal(principal[0], principal[1]), InetAddress.getByName(field[2]));
                    Action action = new Action(AclOperation.valueOf(constant(field[3])),
                        new ResourcePattern(ResourceType.valueOf(constant(field[4])), field[5], PatternType.LITERAL), 1, false, false);
                    answers.append(authorizer.authorize(client, List.of(action)).get(0) == AuthorizationResult.ALLOWED).append('\n');
                }
            }
        }
        new PrintStream(System.out, true, StandardCharsets.UTF_8).print(answers);
    }

    /** Turns TransactionalId into TRANSACTIONAL_ID. */
    private static String constant(String name) {
        return name.replaceAll("(?<=[a-z])(?=[A-Z])", "_").toUpperCase(java.util.Locale.ROOT);
    }

    private static StandardAuthorizer authorizer(String superUsers, String allowIfNone) throws Exception {
        StandardAuthorizer authorizer = new StandardAuthorizer();
        authorizer.configure(Map.of("super.users", superUsers, "allow.everyone.if.no.acl.found", allowIfNone));
        try { // It counts its decisions since 4.1, and fails without somewhere to count.
            Class<?> metrics = Class.forName("org.apache.kafka.common.metrics.internals.PluginMetricsImpl");
            Object none = metrics.getConstructors()[0].newInstance(new org.apache.kafka.common.metrics.Metrics(), Map.of());
            StandardAuthorizer.class.getMethod("withPluginMetrics", Class.forName("org.apache.kafka.common.metrics.PluginMetrics")).invoke(authorizer, none);
        } catch (ClassNotFoundException older) {
            return authorizer;
        }
        return authorizer;
    }
}
