package dev.sluice.kafka;

/** A parsed PROXY v2 header. It is untrusted until {@link Gate} has verified the secret. */
final class Header {
    private final int length;
    private final String source;
    private final byte[] id;
    private final byte[] secret;

    Header(int length, String source, byte[] id, byte[] secret) {
        this.length = length;
        this.source = source;
        this.id = id;
        this.secret = secret;
    }

    /** Returns the header's size on the wire. */
    int length() {
        return length;
    }

    /** Returns the client's address and port, such as 10.0.0.7:41312 or [2001:db8::7]:41312. */
    String source() {
        return source;
    }

    /** Returns TLV 0xE0, or null if it is absent. */
    byte[] id() {
        return id;
    }

    /** Returns TLV 0xE1, or null if it is absent. */
    byte[] secret() {
        return secret;
    }
}
