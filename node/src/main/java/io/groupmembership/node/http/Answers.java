package io.groupmembership.node.http;

import io.vertx.ext.web.RoutingContext;

/** Cleans up after requests. */
public final class Answers {
    private Answers() {}

    /**
     * Runs an action once, when the answer has ended or the connection is closed. An end handler alone never runs if the
     * client has left already, as it may while its rights are checked. Call on the request's loop.
     */
    public static void whenOver(RoutingContext http, Runnable action) {
        if (http.response().closed() || http.response().ended()) {
            action.run();
        } else {
            http.addEndHandler(_ -> action.run());
        }
    }
}
