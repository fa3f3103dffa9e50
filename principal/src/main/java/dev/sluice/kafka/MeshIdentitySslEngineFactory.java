package dev.sluice.kafka;

import java.io.IOException;
import java.nio.file.Paths;
import java.security.KeyStore;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates the clients of a Kafka listener by their mesh identity.
 *
 * <p>The sidecar terminates mTLS and prepends a PROXY protocol header with the client's SPIFFE ID.
 * Kafka sees an SSL listener whose handshake is that header. Set this class as {@code
 * listener.name.LISTENER.ssl.engine.factory.class}, together with {@link MeshPrincipalBuilder}. Its
 * properties start with {@code sluice.identity.}.
 *
 * <p>A header is accepted only with the secret that the sidecar and the broker share. The source
 * address is never trusted.
 */
public final class MeshIdentitySslEngineFactory implements SslEngineFactory {
    private static final Logger log = LoggerFactory.getLogger(MeshIdentitySslEngineFactory.class);

    private IdentityConfig config;
    private Secrets secrets;
    private Gate gate;
    private Rewriting rewriting;

    /** Called by Kafka, which then calls {@link #configure}. */
    public MeshIdentitySslEngineFactory() {}

    /**
     * Parses the broker config and loads the secret.
     *
     * @throws ConfigException if a property is invalid or the secret is missing, so that a node
     * that would reject every client does not start
     */
    @Override
    public void configure(Map<String, ?> properties) {
        config = IdentityConfig.read(properties);
        try {
            secrets = new Secrets(Paths.get(config.secretDirectory()), System::nanoTime);
        } catch (IOException e) {
            throw new ConfigException(IdentityConfig.SECRET_DIRECTORY, config.secretDirectory(), e.getMessage());
        }
        gate = new Gate(secrets, new Admission(config));
        rewriting = new Rewriting(properties);
        AuditLog.checkAuthorizer(properties);
        Connections.INSTANCE.publish();
    }

    /**
     * Detects Kafka's startup check, which runs a client engine against a server engine. Only then
     * is the host empty.
     */
    private static boolean isTrial(String peerHost) {
        return peerHost == null || peerHost.isEmpty();
    }

    @Override
    public SSLEngine createServerSslEngine(String peerHost, int peerPort) {
        ConnectionListener listener = isTrial(peerHost) ? ConnectionListener.NONE : Connections.INSTANCE;
        return new ServerEngine(peerHost, peerPort, config, gate, rewriting, listener, System::nanoTime);
    }

    /** Ignores endpointIdentification: the sidecar verifies the server's SPIFFE ID. */
    @Override
    public SSLEngine createClientSslEngine(String peerHost, int peerPort, String endpointIdentification) {
        return new ClientEngine(peerHost, peerPort, config.bufferBytes(), header(peerHost));
    }

    private byte[] header(String peerHost) {
        if (isTrial(peerHost)) {
            SpiffeId anybody = SpiffeId.parse("spiffe://" + config.trustDomains().iterator().next() + "/ns/n/sa/a");
            return HeaderWriter.write(config.self() == null ? anybody : config.self(), secrets.current());
        }
        if (!OwnAddresses.include(peerHost)) {
            return null;
        }
        if (config.self() == null) {
            log.warn("This node connects to itself, as {}, which bypasses the sidecar. Its listener will reject the connection "
                + "unless {} is set", peerHost, IdentityConfig.SELF);
            return null;
        }
        return HeaderWriter.write(config.self(), secrets.current());
    }

    /** Always returns false, because the secret is reloaded automatically. */
    @Override
    public boolean shouldBeRebuilt(Map<String, Object> nextConfigs) {
        return false;
    }

    @Override
    public Set<String> reconfigurableConfigs() {
        return Collections.emptySet();
    }

    @Override
    public KeyStore keystore() {
        return null;
    }

    @Override
    public KeyStore truststore() {
        return null;
    }

    @Override
    public void close() {
        // No resources to release.
    }
}
