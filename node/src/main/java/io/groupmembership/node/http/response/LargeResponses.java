package io.groupmembership.node.http.response;

import io.groupmembership.node.http.memory.EncodedBody;
import io.vertx.core.Future;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Builds JSON responses from an {@link EncodedBody}, which several responses may share. */
public final class LargeResponses {
    private LargeResponses() {}

    /** Answers 200 with the JSON; the body is released even if the request fails. Call on the request's loop. */
    public static CompletionStage<Response> of(RoutingContext http, CompletableFuture<EncodedBody> body) {
        ResponseCleanup.onEnd(http, () -> Future.fromCompletionStage(body).onSuccess(EncodedBody::release));
        return body.thenApply(
                encoded -> Response.ok(encoded, MediaType.APPLICATION_JSON_TYPE).build());
    }
}
