package dev.sluice.kafka;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;

/**
 * The validated broker properties for mesh identity.
 *
 * <p>They apply to the whole node, because Kafka passes a listener-prefixed property to plugins
 * only if Kafka itself defines it.
 */
final class IdentityConfig {
    static final String PREFIX = "sluice.identity.";
    static final String TRUST_DOMAINS = PREFIX + "trust.domains";
    static final String SECRET_DIRECTORY = PREFIX + "secret.directory";
    static final String SELF = PREFIX + "self";
    static final String PRINCIPAL_NAME = PREFIX + "principal.name";
    static final String HEADER_TIMEOUT = PREFIX + "header.timeout.ms";
    static final String BUFFER_BYTES = PREFIX + "buffer.bytes";

    private static final ConfigDef DEFINITION = new ConfigDef()
        .define(TRUST_DOMAINS, Type.LIST, Importance.HIGH,
            "The trust domains whose clients are accepted, such as cluster.local. Use the mesh's trustDomain.")
        .define(SECRET_DIRECTORY, Type.STRING, "/etc/sluice/identity", Importance.HIGH,
            "The directory in which the Secret that the sidecar also uses is mounted. Its files current and previous are "
                + "reloaded when they change.")
        .define(SELF, Type.STRING, "", Importance.HIGH,
            "This node's SPIFFE ID, such as spiffe://cluster.local/ns/kafka/sa/kafka. A connection to the node's own "
                + "address bypasses the sidecar, so the node sends this ID itself. Without it such connections are rejected, "
                + "including that of a combined KRaft node to its own controller.")
        .define(PRINCIPAL_NAME, Type.STRING, "{id}", Importance.MEDIUM,
            "The template for the principal name in ACLs, quotas and super.users, without User:. Placeholders are {id}, "
                + "{trust-domain}, {namespace} and {service-account}. A template that could give two clients the same name is "
                + "rejected, such as {service-account}, or {namespace}/{service-account} with several trust domains.")
        .define(HEADER_TIMEOUT, Type.INT, 10_000, ConfigDef.Range.between(100, 300_000), Importance.LOW,
            "The time after which a connection with an incomplete header is rejected, when its next byte arrives. A "
                + "connection that sends nothing is closed by connections.max.idle.ms.")
        .define(BUFFER_BYTES, Type.INT, 32 * 1024, ConfigDef.Range.between(Buffers.FIRST, 1024 * 1024), Importance.LOW,
            "The size to which each of a connection's three buffers can grow under load. They start at " + Buffers.FIRST
                + " bytes, or at one TLS record with " + IstioTlsSslEngineFactory.class.getSimpleName() + ".")
        .define(TlsFiles.DIRECTORY, Type.STRING, "/etc/sluice/tls", Importance.MEDIUM,
            "For " + IstioTlsSslEngineFactory.class.getSimpleName() + " only: the directory in which the sidecar writes"
                + " cert-chain.pem, key.pem and root-cert.pem (OUTPUT_CERTS). They are reloaded when they change.")
        .define(TlsFiles.SERVER_IDS, Type.LIST, "", Importance.MEDIUM,
            "For " + IstioTlsSslEngineFactory.class.getSimpleName() + " only: the SPIFFE IDs that this node accepts from"
                + " servers, in addition to its own.");

    private final Set<String> trustDomains;
    private final String secretDirectory;
    private final SpiffeId self;
    private final PrincipalName principalName;
    private final int headerTimeoutMillis;
    private final int bufferBytes;
    private final String tlsDirectory;
    private final Set<SpiffeId> serverIds;

    private IdentityConfig(Map<String, Object> values) {
        this.trustDomains = trustDomains(values);
        this.secretDirectory = (String) values.get(SECRET_DIRECTORY);
        this.self = self(values, trustDomains);
        this.principalName = principalName(values, trustDomains);
        this.headerTimeoutMillis = (Integer) values.get(HEADER_TIMEOUT);
        this.bufferBytes = (Integer) values.get(BUFFER_BYTES);
        this.tlsDirectory = (String) values.get(TlsFiles.DIRECTORY);
        this.serverIds = serverIds(values, trustDomains);
    }

    /**
     * Parses the broker config.
     *
     * @throws ConfigException if a property is unknown, missing or invalid
     */
    static IdentityConfig read(Map<String, ?> properties) {
        return new IdentityConfig(OwnProperties.parse(DEFINITION, properties, PREFIX));
    }

    /** Returns the property definitions, from which the documentation is generated. */
    static ConfigDef definition() {
        return DEFINITION;
    }

    private static Set<String> trustDomains(Map<String, Object> values) {
        List<?> list = (List<?>) values.get(TRUST_DOMAINS);
        Set<String> trustDomains = new LinkedHashSet<>();
        for (Object item : list) {
            if (!SpiffeId.isTrustDomain((String) item)) {
                throw new ConfigException(TRUST_DOMAINS, list, "a trust domain may contain only a-z, 0-9, dots, hyphens and underscores, and has no spiffe:// prefix");
            }
            trustDomains.add((String) item);
        }
        if (trustDomains.isEmpty()) {
            throw new ConfigException(TRUST_DOMAINS, list, "set at least one trust domain, such as cluster.local");
        }
        return Collections.unmodifiableSet(trustDomains);
    }

    private static SpiffeId self(Map<String, Object> values, Set<String> trustDomains) {
        String text = (String) values.get(SELF);
        return text.isEmpty() ? null : ownId(SELF, text, trustDomains);
    }

    private static Set<SpiffeId> serverIds(Map<String, Object> values, Set<String> trustDomains) {
        Set<SpiffeId> ids = new LinkedHashSet<>();
        for (Object item : (List<?>) values.get(TlsFiles.SERVER_IDS)) {
            ids.add(ownId(TlsFiles.SERVER_IDS, (String) item, trustDomains));
        }
        return Collections.unmodifiableSet(ids);
    }

    private static SpiffeId ownId(String property, String text, Set<String> trustDomains) {
        SpiffeId id;
        try {
            id = SpiffeId.parse(text);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(property, text, e.getMessage());
        }
        if (!trustDomains.contains(id.trustDomain())) {
            throw new ConfigException(property, text, "its trust domain is not in " + TRUST_DOMAINS);
        }
        return id;
    }

    private static PrincipalName principalName(Map<String, Object> values, Set<String> trustDomains) {
        String template = (String) values.get(PRINCIPAL_NAME);
        try {
            return PrincipalName.parse(template, trustDomains.size());
        } catch (IllegalArgumentException e) {
            throw new ConfigException(PRINCIPAL_NAME, template, e.getMessage());
        }
    }

    Set<String> trustDomains() {
        return trustDomains;
    }

    String secretDirectory() {
        return secretDirectory;
    }

    /** Returns this node's ID, or null if it is not configured. */
    SpiffeId self() {
        return self;
    }

    PrincipalName principalName() {
        return principalName;
    }

    int headerTimeoutMillis() {
        return headerTimeoutMillis;
    }

    int bufferBytes() {
        return bufferBytes;
    }

    String tlsDirectory() {
        return tlsDirectory;
    }

    /** Returns the accepted server IDs other than this node's own. */
    Set<SpiffeId> serverIds() {
        return serverIds;
    }
}
