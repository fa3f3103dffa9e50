package dev.sluice.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Fails the build when the plugin uses a non-public Kafka class that is not listed here: any release may move one. */
class KafkaApiTest {
    static final URL PLUGIN_CLASSES = Observer.class.getProtectionDomain().getCodeSource().getLocation();

    /** Used only inside Observer.observe, or after the audit log's self-test. CountingAuthorizerTest runs the plugin without each of them. */
    static final Set<String> COUNTING_ONLY = Set.of("org.apache.kafka.common.protocol.ApiKeys");

    /** Found by reflection, or linked only inside a self-test. FeatureTest runs the plugin without each of them. */
    static final Set<String> OLD_PRODUCERS_ONLY = Set.of(
        "org.apache.kafka.common.compress.Compression",
        "org.apache.kafka.common.message.ProduceRequestData",
        "org.apache.kafka.common.protocol.ByteBufferAccessor",
        "org.apache.kafka.common.record.MemoryRecords",
        "org.apache.kafka.common.record.TimestampType",
        "org.apache.kafka.common.record.internal.MemoryRecords");
    static final Set<String> PARTITION_ACLS_ONLY = Set.of(
        "kafka.server.DefaultApiVersionManager",
        "kafka.server.KafkaRequestHandler",
        "org.apache.kafka.server.DefaultApiVersionManager");

    /** Named in broker configs, or part of such a class's interface: Kafka cannot move them without breaking its own users. */
    private static final Set<String> CONFIGURABLE = Set.of(
        "kafka.security.authorizer.AclAuthorizer",
        "org.apache.kafka.common.replica.ClientMetadata",
        "org.apache.kafka.common.replica.PartitionView",
        "org.apache.kafka.common.replica.RackAwareReplicaSelector",
        "org.apache.kafka.common.replica.ReplicaView",
        "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder",
        "org.apache.kafka.metadata.authorizer.StandardAcl",
        "org.apache.kafka.metadata.authorizer.StandardAuthorizer");

    /** Packages in Kafka's published Javadoc, which defines its public API. Subpackages are not included. */
    private static final Pattern PUBLIC = Pattern.compile(
        "org\\.apache\\.kafka\\.(common(\\.(acl|config|resource|security\\.auth))?|server\\.(authorizer|quota))\\.[A-Z]\\w*");

    /** A Kafka class in a constant pool: linked, in a descriptor, or in a string for reflection. */
    private static final Pattern REFERENCE = Pattern.compile("(org[./]apache[./]|(?<!sluice[./]))kafka([./][a-z]\\w*)*[./][A-Z]\\w*");

    @Test
    void everyNonPublicClassIsListed() throws Exception {
        Set<String> listed = new TreeSet<>(COUNTING_ONLY);
        listed.addAll(CONFIGURABLE);
        listed.addAll(OLD_PRODUCERS_ONLY);
        listed.addAll(PARTITION_ACLS_ONLY);
        assertEquals(listed, nonPublicUses().keySet());
    }

    /** Also catches a listed class that spreads to other code, such as the quota callback. */
    @Test
    void everyUseIsDocumented() throws Exception {
        StringBuilder rows = new StringBuilder("| Kafka class | used by | if it is missing |\n|---|---|---|\n");
        nonPublicUses().forEach((name, users) -> rows.append("| `" + name + "` | `" + String.join("`, `", users) + "` | "
            + consequence(name) + " |\n"));
        new Page("plugin.md").check("non-public-classes", rows.toString());
    }

    private static String consequence(String name) {
        if (OLD_PRODUCERS_ONLY.contains(name)) {
            return "old producers are not translated";
        }
        if (PARTITION_ACLS_ONLY.contains(name)) {
            return "partition ACLs turn off";
        }
        return COUNTING_ONLY.contains(name) ? "counting and the audit log turn off" : "that plugin class cannot be used";
    }

    private static Map<String, Set<String>> nonPublicUses() throws Exception {
        Map<String, Set<String>> uses = new TreeMap<>();
        try (Stream<Path> files = Files.walk(Path.of(PLUGIN_CLASSES.toURI()))) {
            for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
                String user = file.getFileName().toString().split("[$.]")[0];
                REFERENCE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1)).results()
                    .map(match -> match.group().replace('/', '.'))
                    .filter(PUBLIC.asMatchPredicate().negate())
                    .forEach(name -> uses.computeIfAbsent(name, key -> new TreeSet<>()).add(user));
            }
        }
        return uses;
    }
}
