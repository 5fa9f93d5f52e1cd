package io.groupmembership.node.watch;

import io.groupmembership.node.http.memory.EncodedBody;
import io.groupmembership.node.http.response.ProblemResponses;
import io.vertx.core.Context;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.RoutingContext;

/**
 * The HTTP response of a stream of keys or of a member's state. Any thread may call it; the work happens on the
 * request's event loop.
 */
final class EventStreamResponse {
    private final RoutingContext http;
    private final Context context;
    private boolean writing;

    EventStreamResponse(RoutingContext http, Context context) {
        this.http = http;
        this.context = context;
    }

    /** @param done runs when the socket has taken the bytes, or has failed */
    void write(EncodedBody body, Runnable done) {
        context.runOnContext(_ -> {
            HttpServerResponse response = http.response();
            if (response.closed() || response.ended()) {
                body.release();
                done.run();
                return;
            }
            ViewWatcher.startEvents(response);
            writing = true;
            body.write(bytes -> response.write(bytes).onComplete(_ -> {
                writing = false;
                done.run();
            }));
        });
    }

    /** Closes the connection at once. A regular close would keep the unsent bytes until the client reads them. */
    static void disconnect(RoutingContext http) {
        var _ = ((ConnectionBase) http.request().connection())
                .channelHandlerContext()
                .close();
    }

    /** Ends the stream and its connection, or answers with the reason if the stream has not begun. */
    void end(Throwable reason) {
        context.runOnContext(_ -> {
            HttpServerResponse response = http.response();
            if (response.closed() || response.ended()) {
                return;
            }
            if (writing) {
                disconnect(http);
                return;
            }
            ViewWatcher.closeConnectionAfterResponse(http);
            if (response.headWritten()) {
                response.end();
            } else {
                ProblemResponses.send(http, reason);
            }
        });
    }
}
