package io.groupmembership.node.http;

import io.groupmembership.node.access.Attributes;
import io.groupmembership.node.access.Caller;
import io.groupmembership.node.access.Operations;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;

/**
 * What a request was authorized for.
 *
 * @param asItself whether a pod was admitted on the condition that it joins as itself; {@code JoinGuard} checks that
 *     once the body is read
 */
public record AccessGrant(Caller caller, Operations.Match match, Attributes wanted, boolean asItself) {
    private static final String KEY = "gm.access";

    /** Whether only a heartbeat key has admitted the request; {@link OutageAccess} checks the body once it is read. */
    boolean isByKey() {
        return caller.proof() == Caller.Proof.HEARTBEAT_KEY;
    }

    void keep(RoutingContext http) {
        http.put(KEY, this);
    }

    /** Empty if access is open, and for operations that are open to everyone. */
    public static Optional<AccessGrant> of(RoutingContext http) {
        return Optional.ofNullable(http.<AccessGrant>get(KEY));
    }
}
