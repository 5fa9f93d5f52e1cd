package io.groupmembership.node.access;

import io.groupmembership.node.access.PodSource.PodIdentity;
import java.util.Optional;
import java.util.Set;

/**
 * Who sent a request.
 *
 * @param user the user name, as in Kubernetes; "system:anonymous" without credentials
 * @param uid distinguishes two users with the same name; empty if the kind of credentials has none
 * @param pod the pod that the token is bound to
 */
public record Caller(CredentialType proof, String user, String uid, Set<String> groups, Optional<PodIdentity> pod) {
    public static final String NODES = "groupmembership.io:nodes";
    public static final String METRICS = "groupmembership.io:metrics";
    public static final String ADMINS = "groupmembership.io:admins";

    public static final Caller ANONYMOUS =
            new Caller(CredentialType.NONE, "system:anonymous", "", Set.of("system:unauthenticated"), Optional.empty());

    /** The kind of credentials. */
    public enum CredentialType {
        NONE,
        CERTIFICATE,
        TOKEN,
        /** A member's heartbeat key, which is accepted only while the authority is unreachable. */
        HEARTBEAT_KEY
    }

    public Caller {
        groups = Set.copyOf(groups);
    }

    public boolean isAnonymous() {
        return proof == CredentialType.NONE;
    }

    /** A unique id of the caller, the key for everything that is kept per caller. */
    public String id() {
        return proof.name().charAt(0) + ":" + user + "\n" + uid + "\n"
                + pod.map(PodIdentity::uid).orElse("");
    }

    /** The caller's name for logs and messages. */
    public String description() {
        return pod.map(one -> user + " (pod " + one.name() + ")").orElse(user);
    }
}
