package io.groupmembership.node.http.auth;

import io.groupmembership.node.access.Caller;
import io.groupmembership.node.access.Operations;
import io.groupmembership.node.access.ResourceAttributes;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;

/**
 * What a request was authorized for.
 *
 * @param isSelfJoin whether a pod was admitted on the condition that it joins as itself; {@code JoinGuard} checks that
 *     once the body is read
 */
public record AccessGrant(Caller caller, Operations.Match match, ResourceAttributes wanted, boolean isSelfJoin) {
    private static final String KEY = "gm.access";

    /** Whether only a heartbeat key has admitted the request; {@link HeartbeatKeyAccess} checks the body once it is read. */
    boolean isByHeartbeatKey() {
        return caller.proof() == Caller.CredentialType.HEARTBEAT_KEY;
    }

    void attachTo(RoutingContext http) {
        http.put(KEY, this);
    }

    /** Empty if access is open, and for operations that are open to everyone. */
    public static Optional<AccessGrant> of(RoutingContext http) {
        return Optional.ofNullable(http.<AccessGrant>get(KEY));
    }
}
