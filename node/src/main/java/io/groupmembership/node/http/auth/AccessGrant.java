package io.groupmembership.node.http.auth;

import io.groupmembership.node.access.Caller;
import io.groupmembership.node.access.Operations;
import io.groupmembership.node.access.ResourceAttributes;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;

/**
 * The record of who sent a request and what it was authorized for, which stays attached to the request.
 *
 * @param isSelfJoin whether a pod was admitted on the condition that it joins as itself; {@code JoinGuard} checks that
 *     once the body is read
 * @param isOfExistingPod whether it was admitted by the heartbeat key of a pod that the API server still has, in an
 *     allowed namespace
 */
public record AccessGrant(
        Caller caller, Operations.Match match, ResourceAttributes wanted, boolean isSelfJoin, boolean isOfExistingPod) {
    private static final String KEY = "gm.access";

    /** Whether the request was admitted by a heartbeat key alone. {@link HeartbeatKeyAccess} then checks its body. */
    boolean isByHeartbeatKey() {
        return caller.proof() == Caller.CredentialType.HEARTBEAT_KEY;
    }

    void attachTo(RoutingContext http) {
        http.put(KEY, this);
    }

    /** Returns the request's grant. There is none if access is open, or if the operation is open to everyone. */
    public static Optional<AccessGrant> of(RoutingContext http) {
        return Optional.ofNullable(http.<AccessGrant>get(KEY));
    }
}
