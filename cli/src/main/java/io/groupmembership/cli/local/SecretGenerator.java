package io.groupmembership.cli.local;

import java.security.SecureRandom;
import java.util.Base64;

/** Creates the secret that protects the heartbeats of a new cluster. */
public final class SecretGenerator {
    private static final int BYTES = 32;

    private SecretGenerator() {}

    /** The text of a secrets file: a comment that explains it, and a secret of 32 random bytes. */
    public static String text() {
        byte[] secret = new byte[BYTES];
        new SecureRandom().nextBytes(secret);
        // a node that was formed without secrets uses the key id 1, and no two secrets may share one
        return "# The secrets that protect this cluster's heartbeats, one per line: a key id and Base64. The last is in"
                + " use. To change the secret, append a line with another id. The nodes use it five minutes later;"
                + " then delete the old line.\n2 " + Base64.getEncoder().encodeToString(secret) + "\n";
    }
}
