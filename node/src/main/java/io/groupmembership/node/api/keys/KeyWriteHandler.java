package io.groupmembership.node.api.keys;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.node.api.state.Refusals;
import io.groupmembership.node.api.state.RequestDigest;
import io.groupmembership.node.api.state.StateWriter;
import io.groupmembership.node.http.body.CollectedBody;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.EntityTags;
import io.groupmembership.node.http.request.RequestHeaders;
import io.groupmembership.node.http.request.ResourceNames;
import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.KeyVersion;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/** Puts and deletes keys, with the conditions of the request. */
@ApplicationScoped
class KeyWriteHandler {
    private final StateWriter writes;

    /**
     * A fencing token that must be valid when the write is applied.
     *
     * @param name distinguishes it from all other tokens of the namespace
     * @param guarded wraps a write in the command that checks the token
     */
    record Fence(String name, Function<Command.KvWrite, Command> guarded) {}

    KeyWriteHandler(StateWriter writes) {
        this.writes = writes;
    }

    CompletionStage<Response> put(String namespace, String key, Optional<Fence> fence, RoutingContext http) {
        String storeKey = ResourceNames.storeKey(namespace, key);
        KvCondition condition = condition(http);
        byte[] value = CollectedBody.bytes(http);
        if (value.length > Limits.VALUE_BYTES) {
            throw Problems.bodyTooLarge(Limits.VALUE_BYTES);
        }
        return propose(
                        http,
                        List.of(namespace, "kv", key),
                        digest -> digest.add(condition.toString()).add(value),
                        new Command.KvPut(storeKey, value, condition),
                        fence)
                .thenApply(result -> {
                    Result.Written written = (Result.Written) Refusals.requireAccepted(result);
                    return Response.status(written.created() ? 201 : 200)
                            .type(MediaType.APPLICATION_JSON_TYPE)
                            .header("ETag", EntityTags.of(written.version()))
                            .entity(StrictJson.write(new KeyVersion(namespace, key, written.version())))
                            .build();
                });
    }

    CompletionStage<Response> delete(String namespace, String key, Optional<Fence> fence, RoutingContext http) {
        String storeKey = ResourceNames.storeKey(namespace, key);
        KvCondition condition = condition(http);
        return propose(
                        http,
                        List.of(namespace, "kv", key),
                        digest -> digest.add(condition.toString()),
                        new Command.KvDelete(storeKey, condition),
                        fence)
                .thenApply(Refusals::requireAccepted)
                .thenApply(_ -> Response.noContent().build());
    }

    /** The token is part of the content, so that one Idempotency-Key can't stand for writes with different tokens. */
    private CompletionStage<Result> propose(
            RoutingContext http,
            List<String> resource,
            Consumer<RequestDigest> content,
            Command.KvWrite write,
            Optional<Fence> fence) {
        if (fence.isEmpty()) {
            return writes.propose(http, resource, content, write);
        }
        return writes.propose(
                http,
                resource,
                content.andThen(digest -> digest.add(fence.get().name())),
                fence.get().guarded().apply(write));
    }

    private static KvCondition condition(RoutingContext http) {
        KeyParameters.refuseMistakenConditions(http);
        return EntityTags.condition(
                RequestHeaders.single(http.request(), "If-Match"),
                RequestHeaders.single(http.request(), "If-None-Match"));
    }
}
