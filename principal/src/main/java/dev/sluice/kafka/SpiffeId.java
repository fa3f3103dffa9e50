package dev.sluice.kafka;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A SPIFFE ID with a path, such as spiffe://cluster.local/ns/payments/sa/checkout.
 *
 * <p>Parsing follows the SPIFFE-ID standard (sections 2.1 to 2.3): a lower-case trust domain, path
 * segments of letters, digits, dots, hyphens and underscores, no empty, . or .. segment, no query
 * and no port. IDs are therefore equal exactly if their strings are, and cannot contain a separator
 * of lists, ACLs or logs.
 */
final class SpiffeId {
    /** The maximum length in bytes that an implementation must support (section 2.3). */
    static final int LONGEST = 2048;

    static final String SCHEME = "spiffe://";
    /** Patterns for a trust domain, a Kubernetes namespace and a service account. */
    static final String TRUST_DOMAIN = "[a-z0-9._-]{1,255}";
    static final String NAMESPACE = "[a-z0-9-]{1,63}";
    static final String SERVICE_ACCOUNT = "[a-z0-9.-]{1,253}";

    private static final Pattern IS_TRUST_DOMAIN = Pattern.compile(TRUST_DOMAIN);
    private static final Pattern SEGMENT = Pattern.compile("[a-zA-Z0-9._-]+");
    /** The path format that Istio uses. */
    private static final Pattern WORKLOAD = Pattern.compile("/ns/(" + NAMESPACE + ")/sa/(" + SERVICE_ACCOUNT + ")");

    private final String text;
    private final String trustDomain;
    private final String namespace;
    private final String serviceAccount;

    private SpiffeId(String text, String trustDomain, String path) {
        this.text = text;
        this.trustDomain = trustDomain;
        Matcher workload = WORKLOAD.matcher(path);
        boolean istio = workload.matches();
        this.namespace = istio ? workload.group(1) : null;
        this.serviceAccount = istio ? workload.group(2) : null;
    }

    /**
     * Parses a SPIFFE ID.
     *
     * @throws IllegalArgumentException if the text is invalid; the message does not include the
     * text
     */
    static SpiffeId parse(String text) {
        if (text.length() > LONGEST) {
            throw new IllegalArgumentException("longer than " + LONGEST + " bytes");
        }
        if (!text.startsWith(SCHEME)) {
            throw new IllegalArgumentException("it does not start with " + SCHEME);
        }
        int slash = text.indexOf('/', SCHEME.length());
        if (slash < 0) {
            throw new IllegalArgumentException("it has no path, so it identifies a trust domain and not a workload");
        }
        String trustDomain = text.substring(SCHEME.length(), slash);
        if (!isTrustDomain(trustDomain)) {
            throw new IllegalArgumentException("its trust domain may contain only a-z, 0-9, dots, hyphens and underscores");
        }
        String path = text.substring(slash);
        for (String segment : path.substring(1).split("/", -1)) {
            if (!SEGMENT.matcher(segment).matches() || segment.equals(".") || segment.equals("..")) {
                throw new IllegalArgumentException(
                    "its path segments may contain only letters, digits, dots, hyphens and underscores");
            }
        }
        return new SpiffeId(text, trustDomain, path);
    }

    static boolean isTrustDomain(String text) {
        return IS_TRUST_DOMAIN.matcher(text).matches();
    }

    String trustDomain() {
        return trustDomain;
    }

    /** Returns the Kubernetes namespace, or null if the ID is not in Istio's format. */
    String namespace() {
        return namespace;
    }

    /** Returns the Kubernetes service account, or null if the ID is not in Istio's format. */
    String serviceAccount() {
        return serviceAccount;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SpiffeId && ((SpiffeId) other).text.equals(text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
