package dev.sluice.kafka;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * An SSLContext for one set of certificates. A rotation creates a new one, and open connections
 * keep the old.
 */
final class TlsContext {
    private static final List<String> PROTOCOLS = Arrays.asList("TLSv1.3", "TLSv1.2"); // the versions that Istio's proxies use
    private static final char[] NO_PASSWORD = new char[0]; // the keystore exists only in memory

    /**
     * Maps this plugin's session contexts to their Admission, so that sessions from other engines
     * are not trusted.
     */
    private static final Map<SSLSessionContext, Admission> ADMISSIONS =
        Collections.synchronizedMap(new WeakHashMap<SSLSessionContext, Admission>());

    private final SSLContext context;

    private TlsContext(SSLContext context) {
        this.context = context;
    }

    /**
     * Creates a context from the agent's files.
     *
     * @throws IOException if a file cannot be parsed
     * @throws GeneralSecurityException if the key does not match the certificate, which can happen
     * while the agent rewrites them
     */
    static TlsContext of(TlsFiles files, IdentityConfig config, ConnectionListener listener) throws IOException, GeneralSecurityException {
        List<X509Certificate> chain = Pem.certificates(files.chain());
        PrivateKey key = Pem.privateKey(files.key());
        checkPair(key, chain.get(0));
        Admission admission = new Admission(config);
        Set<SpiffeId> servers = new HashSet<>(config.serverIds());
        servers.add(CertificateIdentity.admit(chain.toArray(new X509Certificate[0]), admission, "this node").id());

        KeyStore own = emptyStore();
        own.setKeyEntry("own", key, NO_PASSWORD, chain.toArray(new X509Certificate[0]));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(own, NO_PASSWORD);
        TrustManager trust = new IdTrustManager(roots(files), admission, servers, listener);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), new TrustManager[] {trust}, null);
        ADMISSIONS.put(context.getServerSessionContext(), admission);
        return new TlsContext(context);
    }

    /** Returns the Admission for a session, or null if this plugin did not create the session. */
    static Admission admissionOf(SSLSession session) {
        SSLSessionContext context = session.getSessionContext();
        return context == null ? null : ADMISSIONS.get(context);
    }

    private static void checkPair(PrivateKey key, X509Certificate certificate) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA");
        byte[] text = {1};
        signature.initSign(key);
        signature.update(text);
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        signature.update(text);
        if (!signature.verify(signed)) {
            throw new GeneralSecurityException("the private key does not match the certificate");
        }
    }

    private static X509ExtendedTrustManager roots(TlsFiles files) throws IOException, GeneralSecurityException {
        KeyStore store = emptyStore();
        for (X509Certificate root : Pem.certificates(files.roots())) {
            store.setCertificateEntry("root-" + store.size(), root);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        for (TrustManager manager : factory.getTrustManagers()) {
            if (manager instanceof X509ExtendedTrustManager) {
                return (X509ExtendedTrustManager) manager;
            }
        }
        throw new GeneralSecurityException("this JVM cannot verify certificates for an SSLEngine");
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, NO_PASSWORD);
        return store;
    }

    SSLEngine engine(String peerHost, int peerPort, boolean client) {
        SSLEngine engine = context.createSSLEngine(peerHost, peerPort);
        engine.setUseClientMode(client);
        List<String> protocols = new ArrayList<>(PROTOCOLS);
        protocols.retainAll(Arrays.asList(engine.getSupportedProtocols()));
        engine.setEnabledProtocols(protocols.toArray(new String[0]));
        if (!client) {
            engine.setNeedClientAuth(true);
        }
        return engine;
    }
}
