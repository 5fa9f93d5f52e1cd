package io.groupmembership.protocol;

import java.nio.charset.StandardCharsets;

/**
 * What an agent tells a node before the TLS handshake, as further protocols in its ClientHello (ALPN, RFC 7301).
 * Servers that don't know them ignore them. A hint proves nothing, and grants no right.
 */
public enum HelloHint {
    /** It is not a member yet. */
    NEWCOMER("gm-newcomer"),

    /** It has no work, and is not next in line. */
    IDLE("gm-idle"),

    /** It has no certificate, so the node need not ask for one. */
    NO_CERTIFICATE("gm-no-certificate");

    private final String protocol;

    HelloHint(String protocol) {
        this.protocol = protocol;
    }

    public String protocol() {
        return protocol;
    }

    /** Looks for the name after its length, without parsing the message. */
    public boolean isIn(byte[] clientHello) {
        return new String(clientHello, StandardCharsets.ISO_8859_1).contains((char) protocol.length() + protocol);
    }
}
