package io.groupmembership.node.access;

import io.groupmembership.node.NodeSettings;
import io.groupmembership.node.access.PolicyReader.PolicyException;
import java.util.Arrays;
import java.util.Locale;

/** How a node decides who may do what: the values of {@code gm.access}. */
public enum AccessMode {
    OPEN,
    CERTIFICATE,
    POLICY,
    KUBERNETES;

    /**
     * Returns the mode that the settings name, or else the one that they imply. Access is open by default only without
     * TLS, which needs loopback or {@code gm.insecure}.
     *
     * @throws PolicyException if gm.access is invalid
     */
    public static AccessMode of(NodeSettings settings) {
        AccessMode implied = settings.tlsDir().isPresent() ? CERTIFICATE : OPEN;
        AccessMode mode = settings.access()
                .map(AccessMode::parse)
                .orElse(settings.policyFile().isPresent() ? POLICY : implied);
        if (mode == CERTIFICATE && settings.tlsDir().isEmpty()) {
            throw new PolicyException("gm.access=certificate requires gm.tls-dir");
        }
        return mode;
    }

    private static AccessMode parse(String word) {
        return Arrays.stream(values())
                .filter(mode -> mode.word().equals(word))
                .findFirst()
                .orElseThrow(() -> new PolicyException(
                        "gm.access must be open, certificate, policy or kubernetes, not '" + word + "'"));
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether some callers have fewer rights than others. */
    public boolean hasRules() {
        return this == POLICY || this == KUBERNETES;
    }
}
