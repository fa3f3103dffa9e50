package dev.sluice.kafka;

/**
 * Constants of PROXY protocol version 2 (HAProxy's proxy-protocol.txt, section 2.2), and the TLV
 * types that Sluice's EnvoyFilter writes.
 */
final class ProxyV2 {
    /** The size of the fixed part: signature, version and command, family, and length. */
    static final int FIXED_LENGTH = 16;
    /**
     * The maximum header size in bytes. It holds a SPIFFE ID of {@link SpiffeId#LONGEST} and a
     * secret of {@link Secrets#LONGEST} bytes, and leaves space for other TLVs.
     */
    static final int LONGEST = 4096;

    static final int VERSION_AT = 12;
    static final int FAMILY_AT = 13;
    static final int LENGTH_AT = 14;

    static final byte PROXY = 0x21;
    static final byte LOCAL = 0x20;
    static final byte TCP4 = 0x11;
    static final byte TCP6 = 0x21;

    /** The size of both addresses and both ports. */
    static final int TCP4_LENGTH = 2 * 4 + 2 * 2;
    static final int TCP6_LENGTH = 2 * 16 + 2 * 2;

    /** The size of a TLV's type and length fields. */
    static final int TLV_LENGTH = 3;
    /** The TLV with the client's SPIFFE ID. Types 0xE0 to 0xEF are reserved for applications. */
    static final byte ID = (byte) 0xE0;
    /** The TLV with the secret that the sidecar and the broker share. */
    static final byte SECRET = (byte) 0xE1;

    private static final byte[] SIGNATURE = {
        0x0D, 0x0A, 0x0D, 0x0A, 0x00, 0x0D, 0x0A, 0x51, 0x55, 0x49, 0x54, 0x0A
    };

    private ProxyV2() {}

    static byte[] signature() {
        return SIGNATURE.clone();
    }

    static int signatureLength() {
        return SIGNATURE.length;
    }

    static byte signatureAt(int index) {
        return SIGNATURE[index];
    }
}
