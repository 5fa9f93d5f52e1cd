package io.groupmembership.node.tls;

import io.groupmembership.node.identity.InvalidSetupException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Optional;

/**
 * Decides whether a node may listen without TLS: always on loopback, elsewhere only if {@code gm.insecure} allows it.
 */
public final class PlainTextGuard {
    enum Decision {
        ALLOW,
        WARN,
        REFUSE
    }

    private PlainTextGuard() {}

    static Decision decide(boolean tls, boolean loopback, boolean insecure) {
        if (tls || loopback) {
            return Decision.ALLOW;
        }
        return insecure ? Decision.WARN : Decision.REFUSE;
    }

    /**
     * Refuses to start a node that would listen in plain text without permission.
     *
     * @param bind the address that the node listens on; a name is resolved
     * @param insecure the value of {@code gm.insecure}
     * @throws InvalidSetupException if it may not listen there
     */
    public static void check(boolean tls, String bind, boolean insecure) {
        if (decision(tls, bind, insecure) == Decision.REFUSE) {
            throw new InvalidSetupException(
                    "it would listen on " + bind + " in plain text: set gm.tls-dir (or GM_TLS_DIR) to a directory with"
                            + " ca.crt, tls.crt and tls.key, or gm.bind=127.0.0.1 (or GM_BIND) to serve this machine"
                            + " alone, or, if everyone who can reach that address may read and change everything,"
                            + " gm.insecure=true (or GM_INSECURE=true)");
        }
    }

    /** The warning to log at each start if others can read the node's traffic. */
    public static Optional<String> warning(boolean tls, String bind, boolean insecure) {
        return decision(tls, bind, insecure) == Decision.WARN
                ? Optional.of("gm.insecure: this node listens on " + bind
                        + " in plain text; anyone who can reach it can read and change everything. Set gm.tls-dir")
                : Optional.empty();
    }

    private static Decision decision(boolean tls, String bind, boolean insecure) {
        return decide(tls, !tls && isLoopback(bind), insecure);
    }

    public static boolean isLoopback(String bind) {
        try {
            return Arrays.stream(InetAddress.getAllByName(bind)).allMatch(InetAddress::isLoopbackAddress);
        } catch (UnknownHostException _) {
            return false;
        }
    }
}
