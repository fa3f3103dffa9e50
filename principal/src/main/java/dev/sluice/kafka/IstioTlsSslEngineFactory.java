package dev.sluice.kafka;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Terminates Istio mTLS in the broker, with the certificates that the sidecar's agent writes to a
 * volume. It is for ports that bypass the sidecar. Clients get the same principals as on the other
 * listeners.
 *
 * <p>The files are checked for changes when a connection is opened, at most once per second.
 */
public final class IstioTlsSslEngineFactory implements SslEngineFactory {
    private static final Logger log = LoggerFactory.getLogger(IstioTlsSslEngineFactory.class);
    private static final long LOOK_AFTER = TimeUnit.SECONDS.toNanos(1);
    private static final String DISABLED_EXTENSIONS = "jdk.tls.server.disableExtensions";

    private IdentityConfig config;
    private Rewriting rewriting;
    private Path directory;
    private TlsFiles files;
    private TlsContext context;
    private long lookedAt;
    private String failure; // the last logged error, or null

    /** Called by Kafka, which then calls {@link #configure}. */
    public IstioTlsSslEngineFactory() {}

    /**
     * Parses the broker config and loads the certificates.
     *
     * @throws ConfigException if a property is invalid or the files cannot be loaded
     */
    @Override
    public void configure(Map<String, ?> properties) {
        config = IdentityConfig.read(properties);
        directory = Paths.get(config.tlsDirectory());
        try {
            load(TlsFiles.read(directory));
        } catch (IOException | GeneralSecurityException e) {
            throw new ConfigException(TlsFiles.DIRECTORY, config.tlsDirectory(), e.toString());
        }
        lookedAt = System.nanoTime();
        rewriting = new Rewriting(properties);
        AuditLog.checkAuthorizer(properties);
        Connections.INSTANCE.publish();
        if (properties.containsKey("listeners")) { // a tool that uses this class is only a client
            warnOfServerNames(System.getProperty(DISABLED_EXTENSIONS, ""));
        }
    }

    /** The JDK rejects the underscores in a sidecar's SNI. It reads this property once, for the whole JVM. */
    static void warnOfServerNames(String disabledExtensions) {
        if (!Arrays.asList(disabledExtensions.split("[\\s,\"]+")).contains("server_name")) {
            log.warn("Clients with a sidecar will fail with \"Illegal server name\", because the JDK rejects the SNI that Istio sends; add -D{}=server_name to KAFKA_OPTS",
                DISABLED_EXTENSIONS);
        }
    }

    private void load(TlsFiles read) throws IOException, GeneralSecurityException {
        context = TlsContext.of(read, config, Connections.INSTANCE);
        files = read;
    }

    private synchronized TlsContext context() {
        long now = System.nanoTime();
        if (now - lookedAt < LOOK_AFTER) {
            return context;
        }
        lookedAt = now;
        try {
            TlsFiles read = TlsFiles.read(directory);
            if (!read.equals(files)) {
                load(read);
                log.info("Read the certificates in {} again", directory);
            }
            failure = null;
        } catch (IOException | GeneralSecurityException e) {
            // The agent may be in the middle of a rotation. The loaded certificates are valid until
            // they expire.
            if (!e.toString().equals(failure)) {
                failure = e.toString();
                log.warn("Cannot use the certificates in {}; keeping the previous ones: {}", directory, failure);
            }
        }
        return context;
    }

    @Override
    public SSLEngine createServerSslEngine(String peerHost, int peerPort) {
        return engine(peerHost, peerPort, false);
    }

    /**
     * Ignores endpointIdentification: the server has no hostname in its certificate, and is
     * verified by its SPIFFE ID.
     */
    @Override
    public SSLEngine createClientSslEngine(String peerHost, int peerPort, String endpointIdentification) {
        return engine(peerHost, peerPort, true);
    }

    private SSLEngine engine(String peerHost, int peerPort, boolean client) {
        return new RecordsEngine(context().engine(peerHost, peerPort, client), config.bufferBytes(), client ? session -> null : this::rewriterOf);
    }

    private Rewriter rewriterOf(SSLSession session) {
        Admission admission = rewriting.isOn() ? TlsContext.admissionOf(session) : null;
        try {
            return admission == null ? null : rewriting.of(CertificateIdentity.admit(session.getPeerCertificates(), admission, session.getPeerHost()));
        } catch (Refusal | SSLPeerUnverifiedException e) {
            return null; // the principal builder rejects the client
        }
    }

    /** Always returns false, because the files are reloaded automatically. */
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
