package dev.sluice.kafka;

import java.lang.reflect.Constructor;
import java.security.Principal;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.KafkaPrincipalSerde;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;

/**
 * Builds the Kafka principal from the mesh identity, on listeners that use {@link
 * MeshIdentitySslEngineFactory} or {@link IstioTlsSslEngineFactory}. On any other listener it fails
 * instead of returning ANONYMOUS, so set it per listener: {@code
 * listener.name.LISTENER.principal.builder.class}.
 *
 * <p>Brokers forward a client's principal to the controller, whose listener may use another
 * builder. Principals are therefore serialized in Kafka's default format.
 *
 * <p>Kafka creates one builder per connection and calls it for every request, so it must be cheap.
 */
public final class MeshPrincipalBuilder implements KafkaPrincipalBuilder, KafkaPrincipalSerde {
    private static final KafkaPrincipalSerde SERDE = defaultSerde();

    private KafkaPrincipal ofCertificate; // cached: a builder serves one connection

    /** Called by Kafka. */
    public MeshPrincipalBuilder() {}

    /** Uses reflection to avoid linking to the constructor's parameter types, which are internal and which serialization does not use. */
    private static KafkaPrincipalSerde defaultSerde() {
        Constructor<?> constructor = DefaultKafkaPrincipalBuilder.class.getConstructors()[0];
        try {
            return (KafkaPrincipalSerde) constructor.newInstance(new Object[constructor.getParameterCount()]);
        } catch (ReflectiveOperationException | IllegalArgumentException e) {
            throw new IllegalStateException("Cannot create Kafka's default principal builder", e);
        }
    }

    /**
     * Returns the client's principal.
     *
     * @throws IllegalStateException if the client has no mesh identity; Kafka then closes the
     * connection
     */
    @Override
    public KafkaPrincipal build(AuthenticationContext context) {
        if (!(context instanceof SslAuthenticationContext)) {
            throw new IllegalStateException("Listener " + context.listenerName() + " uses the security protocol "
                + context.securityProtocol() + ", which cannot carry mesh identity. Use SSL with "
                + MeshIdentitySslEngineFactory.class.getName() + ", or another principal builder for this listener.");
        }
        SSLSession session = ((SslAuthenticationContext) context).session();
        try {
            Principal peer = session.getPeerPrincipal();
            if (peer instanceof MeshPrincipal) {
                return ((MeshPrincipal) peer).kafkaPrincipal();
            }
            return ofCertificate(session, context);
        } catch (SSLPeerUnverifiedException e) {
            throw new IllegalStateException("Listener " + context.listenerName() + " did not authenticate the client:"
                + " set its ssl.engine.factory.class to " + MeshIdentitySslEngineFactory.class.getName() + " or "
                + IstioTlsSslEngineFactory.class.getName(), e);
        }
    }

    private KafkaPrincipal ofCertificate(SSLSession session, AuthenticationContext context)
            throws SSLPeerUnverifiedException {
        if (ofCertificate != null) {
            return ofCertificate;
        }
        Admission admission = TlsContext.admissionOf(session);
        if (admission == null) {
            throw new SSLPeerUnverifiedException("the listener has another ssl.engine.factory.class");
        }
        String source = context.clientAddress().getHostAddress();
        MeshPrincipal client;
        try {
            client = CertificateIdentity.admit(session.getPeerCertificates(), admission, source);
        } catch (Refusal e) {
            Connections.INSTANCE.refused(e, source);
            throw new IllegalStateException(e.getMessage(), e);
        }
        Connections.INSTANCE.accepted(client);
        ofCertificate = client.kafkaPrincipal();
        return ofCertificate;
    }

    @Override
    public byte[] serialize(KafkaPrincipal principal) {
        return SERDE.serialize(principal);
    }

    @Override
    public KafkaPrincipal deserialize(byte[] bytes) {
        return SERDE.deserialize(bytes);
    }
}
