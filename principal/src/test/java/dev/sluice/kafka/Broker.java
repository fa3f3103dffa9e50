package dev.sluice.kafka;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.common.utils.Time;

/**
 * A real combined broker and controller in this JVM, whose listeners use mesh identity. Extra
 * properties override the defaults, except for listeners, which are added.
 */
final class Broker implements AutoCloseable {
    static final String SELF = "spiffe://cluster.local/ns/kafka/sa/kafka";

    private static final Set<Integer> GIVEN = ConcurrentHashMap.newKeySet();

    final Path secrets;
    final int port;
    private final KafkaRaftServer server;

    Broker(Path directory, Map<String, String> more) throws IOException {
        secrets = Files.createDirectory(directory.resolve("secrets"));
        Files.writeString(secrets.resolve("current"), Bytes.SECRET);
        port = freePort();
        int controller = freePort();
        Properties properties = new Properties();
        properties.putAll(Map.of(
            "process.roles", "broker,controller", "node.id", "1",
            "controller.quorum.voters", "1@localhost:" + controller,
            "listeners", "MESH://localhost:" + port + ",CONTROLLER://localhost:" + controller,
            "listener.security.protocol.map", "MESH:SSL,CONTROLLER:SSL",
            "inter.broker.listener.name", "MESH", "controller.listener.names", "CONTROLLER",
            "log.dirs", directory.resolve("data").toString()));
        for (String listener : new String[] {"mesh", "controller"}) {
            String prefix = "listener.name." + listener + ".";
            properties.put(prefix + "ssl.engine.factory.class", MeshIdentitySslEngineFactory.class.getName());
            properties.put(prefix + "principal.builder.class", MeshPrincipalBuilder.class.getName());
        }
        properties.putAll(Map.of(
            "sluice.identity.trust.domains", "cluster.local", "sluice.identity.self", SELF,
            "sluice.identity.secret.directory", secrets.toString(),
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:" + SELF));
        properties.putAll(Map.of(
            "offsets.topic.replication.factor", "1", "offsets.topic.num.partitions", "1",
            "transaction.state.log.replication.factor", "1", "transaction.state.log.min.isr", "1",
            "transaction.state.log.num.partitions", "1", "group.initial.rebalance.delay.ms", "0"));
        more.forEach((name, value) -> properties.merge(name, value, (own, added) ->
            name.equals("listeners") || name.equals("listener.security.protocol.map") ? own + "," + added : added));
        format(directory, properties);
        server = new KafkaRaftServer(KafkaConfig.fromProps(properties), Time.SYSTEM);
        server.startup();
    }

    private static void format(Path directory, Properties properties) throws IOException {
        Path file = directory.resolve("server.properties");
        try (var out = Files.newOutputStream(file)) {
            properties.store(out, null);
        }
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        int code = StorageTool.execute(new String[] {"format", "-t", "4L6g3nShT-eMCtK--X86sw", "-c", file.toString()},
            new PrintStream(said));
        if (code != 0) {
            throw new IOException("cannot format: " + said);
        }
    }

    /**
     * Returns a random port below the ephemeral range, so that no client takes it before the server
     * binds it.
     */
    static int freePort() {
        while (true) {
            try (ServerSocket free = new ServerSocket(ThreadLocalRandom.current().nextInt(20000, 32768))) {
                if (GIVEN.add(free.getLocalPort())) {
                    return free.getLocalPort();
                }
            } catch (IOException taken) {
                // in use; try another
            }
        }
    }

    /**
     * Returns the config of a client that connects as if through sidecars that verified this ID.
     */
    Map<String, Object> client(String id) {
        return client(id, Bytes.SECRET);
    }

    Map<String, Object> client(String id, String secret) {
        Map<String, Object> properties = new HashMap<>();
        properties.put("bootstrap.servers", "localhost:" + port);
        properties.put("security.protocol", "SSL");
        properties.put("ssl.engine.factory.class", TestProxyFactory.class);
        properties.put(TestProxyFactory.ID, id);
        properties.put(TestProxyFactory.SECRET, secret);
        return properties;
    }

    @Override
    public void close() {
        server.shutdown();
        server.awaitShutdown();
    }
}
