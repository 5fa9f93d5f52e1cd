package io.groupmembership.node.http.response;

import io.vertx.ext.web.RoutingContext;

/** Cleans up after requests. */
public final class ResponseCleanup {
    private ResponseCleanup() {}

    /**
     * Runs an action once, when the answer has ended or the connection is closed. An end handler alone never runs if the
     * client has left already, as it may while its rights are checked. Call on the request's loop.
     */
    public static void onEnd(RoutingContext http, Runnable action) {
        if (http.response().closed() || http.response().ended()) {
            action.run();
        } else {
            http.addEndHandler(_ -> action.run());
        }
    }
}
