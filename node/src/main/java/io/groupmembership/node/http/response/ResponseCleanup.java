package io.groupmembership.node.http.response;

import io.vertx.ext.web.RoutingContext;

/** Runs cleanup actions when a response is over, however it ends. */
public final class ResponseCleanup {
    private ResponseCleanup() {}

    /**
     * Runs an action once, when the response has ended or the connection is closed. A plain end handler would never run
     * if the client has already disconnected, for example while its rights were checked. Call this on the request's
     * event loop.
     */
    public static void onEnd(RoutingContext http, Runnable action) {
        if (http.response().closed() || http.response().ended()) {
            action.run();
        } else {
            http.addEndHandler(_ -> action.run());
        }
    }
}
