package io.groupmembership.protocol.tls;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Wraps the older forms of private keys in PKCS #8 (RFC 5208), the only form that the JDK reads. The agent has no
 * library for this. Damaged input causes an {@link IllegalArgumentException} or a {@link
 * java.nio.BufferUnderflowException}, or is left to the JDK.
 */
final class Pkcs8 {
    private static final byte OCTET_STRING = 0x04;
    private static final byte SEQUENCE = 0x30;

    /** The tag of the curve in an ECPrivateKey. */
    private static final byte PARAMETERS = (byte) 0xa0;

    private static final int LONG_LENGTH = 0x80;
    private static final byte[] VERSION = HexFormat.of().parseHex("020100");

    /** rsaEncryption, and NULL for its parameters. */
    private static final byte[] RSA = HexFormat.of().parseHex("06092a864886f70d0101010500");

    /** id-ecPublicKey. */
    private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");

    private Pkcs8() {}

    /** @param key an RSAPrivateKey of PKCS #1 */
    static byte[] ofRsa(byte[] key) {
        return value(SEQUENCE, VERSION, value(SEQUENCE, RSA), value(OCTET_STRING, key));
    }

    /** @param key an ECPrivateKey of SEC 1: its version, the secret, and then the curve */
    static byte[] ofEc(byte[] key) {
        ByteBuffer fields = ByteBuffer.wrap(content(SEQUENCE, ByteBuffer.wrap(key)));
        content(VERSION[0], fields);
        content(OCTET_STRING, fields);
        byte[] curve = content(PARAMETERS, fields);
        return value(SEQUENCE, VERSION, value(SEQUENCE, EC, curve), value(OCTET_STRING, key));
    }

    /** Reads the next value in DER. Those of an elliptic curve key are shorter than 256 bytes. */
    private static byte[] content(byte tag, ByteBuffer from) {
        if (from.get() != tag) {
            throw new IllegalArgumentException("unexpected tag");
        }
        int length = Byte.toUnsignedInt(from.get());
        byte[] content = new byte[length == LONG_LENGTH + 1 ? Byte.toUnsignedInt(from.get()) : length];
        from.get(content);
        return content;
    }

    /** Writes a value in DER. */
    private static byte[] value(byte tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        int lengthBytes = length < LONG_LENGTH ? 0 : Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
        ByteBuffer value = ByteBuffer.allocate(2 + lengthBytes + length).put(tag);
        value.put((byte) (lengthBytes == 0 ? length : LONG_LENGTH + lengthBytes));
        for (int index = lengthBytes - 1; index >= 0; index--) {
            value.put((byte) (length >> (Byte.SIZE * index)));
        }
        Arrays.stream(parts).forEach(value::put);
        return value.array();
    }
}
