package dev.sluice.kafka;

import java.io.IOException;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.security.auth.SslEngineFactory;

/**
 * A factory with a fixed buffer size, because the size property applies to all listeners of a
 * broker.
 */
class SizedFactory implements SslEngineFactory {
    private final SslEngineFactory factory;
    private final int bytes;

    private SizedFactory(SslEngineFactory factory, int bytes) {
        this.factory = factory;
        this.bytes = bytes;
    }

    /** Istio mTLS with one record per call. */
    public static final class OneRecord extends SizedFactory {
        public OneRecord() {
            super(new IstioTlsSslEngineFactory(), 16 * 1024);
        }
    }

    /** Istio mTLS with four records per call. */
    public static final class FourRecords extends SizedFactory {
        public FourRecords() {
            super(new IstioTlsSslEngineFactory(), 64 * 1024);
        }
    }

    /** Mesh identity with four times the default buffer size. */
    public static final class WideIdentity extends SizedFactory {
        public WideIdentity() {
            super(new MeshIdentitySslEngineFactory(), 128 * 1024);
        }
    }

    @Override
    public void configure(Map<String, ?> properties) {
        Map<String, Object> sized = new HashMap<>(properties);
        sized.put("sluice.identity.buffer.bytes", Integer.toString(bytes));
        factory.configure(sized);
    }

    @Override
    public SSLEngine createServerSslEngine(String peerHost, int peerPort) {
        return factory.createServerSslEngine(peerHost, peerPort);
    }

    @Override
    public SSLEngine createClientSslEngine(String peerHost, int peerPort, String endpointIdentification) {
        return factory.createClientSslEngine(peerHost, peerPort, endpointIdentification);
    }

    @Override
    public boolean shouldBeRebuilt(Map<String, Object> nextConfigs) {
        return false;
    }

    @Override
    public Set<String> reconfigurableConfigs() {
        return Set.of();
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
    public void close() throws IOException {
        factory.close();
    }
}
