package dev.sluice.kafka;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Maps a SPIFFE ID to a Kafka principal name, using a template such as {id} or
 * {namespace}/{service-account}.
 *
 * <p>Two IDs never map to the same name. A template must include every part in which accepted IDs
 * can differ, and separate parts with a character that no part can contain.
 */
final class PrincipalName {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([^{}]*)\\}");
    private static final Pattern SEPARATES = Pattern.compile(".*[^a-zA-Z0-9._-].*", Pattern.DOTALL);
    private static final int LONGEST_TEMPLATE = 256;
    /** The group names in {@link #ofAccounts}. */
    static final String NAMESPACE = "namespace";
    static final String ACCOUNT = "account";

    private final List<Object> pieces; // each is a literal String or a Part
    private final boolean ofWorkload;

    private enum Part {
        ID("id"), TRUST_DOMAIN("trust-domain"), NAMESPACE("namespace"), SERVICE_ACCOUNT("service-account");

        private final String placeholder;

        Part(String placeholder) {
            this.placeholder = placeholder;
        }

        static Part of(String placeholder) {
            for (Part part : values()) {
                if (part.placeholder.equals(placeholder)) {
                    return part;
                }
            }
            throw new IllegalArgumentException("{" + placeholder + "} is not a placeholder; use {id}, {trust-domain},"
                + " {namespace} or {service-account}");
        }
    }

    private PrincipalName(List<Object> pieces, boolean ofWorkload) {
        this.pieces = pieces;
        this.ofWorkload = ofWorkload;
    }

    /**
     * Parses a template.
     *
     * @param trustDomains the number of accepted trust domains; with several, the template must
     * include the trust domain
     * @throws IllegalArgumentException if the template is malformed or could give two IDs the same
     * name
     */
    static PrincipalName parse(String template, int trustDomains) {
        if (template.length() > LONGEST_TEMPLATE) {
            throw new IllegalArgumentException("the template is longer than " + LONGEST_TEMPLATE + " characters");
        }
        List<Object> pieces = new ArrayList<>();
        Set<Part> parts = EnumSet.noneOf(Part.class);
        Matcher matcher = PLACEHOLDER.matcher(template);
        int from = 0;
        while (matcher.find()) {
            String between = literal(template.substring(from, matcher.start()));
            if (!parts.isEmpty() && !SEPARATES.matcher(between).matches()) {
                throw new IllegalArgumentException("nothing separates " + matcher.group() + " from the previous placeholder:"
                    + " add a character that names cannot contain, such as /");
            }
            pieces.add(between);
            Part part = Part.of(matcher.group(1));
            pieces.add(part);
            parts.add(part);
            from = matcher.end();
        }
        pieces.add(literal(template.substring(from)));
        checkUnambiguous(parts, trustDomains);
        boolean ofWorkload = parts.contains(Part.NAMESPACE) || parts.contains(Part.SERVICE_ACCOUNT);
        return new PrincipalName(pieces, ofWorkload);
    }

    private static void checkUnambiguous(Set<Part> parts, int trustDomains) {
        if (parts.contains(Part.ID)) {
            if (parts.size() > 1) {
                throw new IllegalArgumentException("{id} cannot be combined with other placeholders");
            }
            return;
        }
        if (!parts.contains(Part.NAMESPACE) || !parts.contains(Part.SERVICE_ACCOUNT)) {
            throw new IllegalArgumentException("several clients would get the same name: use {id}, or both {namespace} and {service-account}");
        }
        if (trustDomains > 1 && !parts.contains(Part.TRUST_DOMAIN)) {
            throw new IllegalArgumentException("clients from several trust domains would get the same name: add {trust-domain}");
        }
    }

    private static String literal(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c <= ' ' || c > '~' || c == '{' || c == '}' || c == ',' || c == ';') {
                throw new IllegalArgumentException("text around placeholders must be printable ASCII without spaces, commas, semicolons or braces");
            }
        }
        return text;
    }

    /** Returns whether the template requires an ID in Istio's format. */
    boolean ofWorkload() {
        return ofWorkload;
    }

    /**
     * Returns the principal name. The ID must be in Istio's format if {@link #ofWorkload} is true.
     */
    String of(SpiffeId id) {
        StringBuilder name = new StringBuilder();
        for (Object piece : pieces) {
            name.append(piece instanceof Part ? value((Part) piece, id) : piece);
        }
        return name.toString();
    }

    /**
     * Returns a pattern for the principal names of service accounts, with the groups {@link
     * #NAMESPACE} and {@link #ACCOUNT}.
     */
    Pattern ofAccounts() {
        String namespace = "(?<" + NAMESPACE + ">" + SpiffeId.NAMESPACE + ")";
        String account = "(?<" + ACCOUNT + ">" + SpiffeId.SERVICE_ACCOUNT + ")";
        StringBuilder pattern = new StringBuilder();
        for (Object piece : pieces) {
            if (piece == Part.ID) {
                pattern.append(SpiffeId.SCHEME + SpiffeId.TRUST_DOMAIN + "/ns/").append(namespace).append("/sa/").append(account);
            } else if (piece == Part.TRUST_DOMAIN) {
                pattern.append(SpiffeId.TRUST_DOMAIN);
            } else if (piece == Part.NAMESPACE) {
                pattern.append(namespace);
                namespace = "\\k<" + NAMESPACE + ">"; // a placeholder may occur twice
            } else if (piece == Part.SERVICE_ACCOUNT) {
                pattern.append(account);
                account = "\\k<" + ACCOUNT + ">";
            } else {
                pattern.append(Pattern.quote((String) piece));
            }
        }
        return Pattern.compile(pattern.toString());
    }

    private static String value(Part part, SpiffeId id) {
        switch (part) {
            case TRUST_DOMAIN:
                return id.trustDomain();
            case NAMESPACE:
                return id.namespace();
            case SERVICE_ACCOUNT:
                return id.serviceAccount();
            default:
                return id.toString();
        }
    }
}
