package dev.sluice.kafka;

/**
 * Why a connection was rejected. The codes appear in metrics and logs, so their meaning must not
 * change.
 */
enum Reason {
    NO_HEADER("no-header", "it did not begin with the header that the proxy writes; it bypassed the sidecar, or the sidecar has no "
        + "EnvoyFilter for this port"),
    LOCAL("local", "its header has the LOCAL command, which identifies no client"),
    NOT_TCP("not-tcp", "its header does not describe a TCP connection"),
    MALFORMED("malformed", "its header is malformed"),
    TOO_LONG("too-long", "its header is longer than " + ProxyV2.LONGEST + " bytes"),
    TOO_SLOW("too-slow", "its header did not arrive in time"),
    NO_SECRET("no-secret", "its header has no secret; the EnvoyFilter is not Sluice's, or the header is forged"),
    WRONG_SECRET("wrong-secret", "its header has a secret that this broker does not accept; the sidecar started before the last two rotations, "
        + "or the header is forged"),
    NO_ID("no-id", "the proxy has no SPIFFE id for the client; the client used plaintext, or its certificate has none"),
    SEVERAL_IDS("several-ids", "the client's certificate has more than one URI SAN"),
    MALFORMED_ID("malformed-id", "the client's ID is not a valid SPIFFE ID"),
    FOREIGN_TRUST_DOMAIN("foreign-trust-domain", "the client's trust domain is not among "
        + IdentityConfig.TRUST_DOMAINS),
    NO_SERVICE_ACCOUNT("no-service-account", "the client's ID is not of the form"
        + " spiffe://TRUST-DOMAIN/ns/NAMESPACE/sa/SERVICE-ACCOUNT, which " + IdentityConfig.PRINCIPAL_NAME + " requires");

    private final String code;
    private final String sentence;

    Reason(String code, String sentence) {
        this.code = code;
        this.sentence = sentence;
    }

    String code() {
        return code;
    }

    String sentence() {
        return sentence;
    }
}
