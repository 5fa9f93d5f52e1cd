package io.groupmembership.e2e.processes;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;

/** Writes the tokens of a policy file. Each token is its own name. */
final class TokenPolicy {
    private TokenPolicy() {}

    static String tokens(String... names) throws GeneralSecurityException {
        StringBuilder yaml = new StringBuilder("tokens:\n");
        for (String name : names) {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
            yaml.append("  - {name: %s, sha256: '%s'}\n"
                    .formatted(name, HexFormat.of().formatHex(hash)));
        }
        return yaml.toString();
    }
}
