package io.groupmembership.node.api.keys;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.node.http.request.ResourceNames;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/**
 * Writes that take effect only while a token leads its group. The condition is in the path, because an older node
 * refuses an unknown path, but ignores an unknown header or query parameter.
 */
@Path(IfLeaderResource.STORE)
@Tag(name = "kv")
public class IfLeaderResource {
    public static final String STORE = "/v1/namespaces/{namespace}/groups/{group}/if-leader/{token}/kv";

    private static final String ONLY_IF =
            " only if this fencing token leads the group when the write is applied. Needs format level 5.";

    private final KeyWriteHandler writes;

    IfLeaderResource(KeyWriteHandler writes) {
        this.writes = writes;
    }

    @PUT
    @Path(KeyValueResource.KEY)
    @Operation(
            operationId = "putValueIfLeader",
            summary = "Write a value as the leader of a group",
            description = "Like putValue, but" + ONLY_IF)
    @APIResponse(responseCode = "409", ref = "NotLeader")
    public CompletionStage<Response> put(
            @PathParam("namespace") String namespace,
            @PathParam("group") String group,
            @PathParam("token") String token,
            @PathParam("key") String key,
            @Context RoutingContext http) {
        return writes.put(namespace, key, leader(namespace, group, token), http);
    }

    @DELETE
    @Path(KeyValueResource.KEY)
    @Operation(
            operationId = "deleteValueIfLeader",
            summary = "Delete a key as the leader of a group",
            description = "Like deleteValue, but" + ONLY_IF)
    @APIResponse(responseCode = "409", ref = "NotLeader")
    public CompletionStage<Response> delete(
            @PathParam("namespace") String namespace,
            @PathParam("group") String group,
            @PathParam("token") String token,
            @PathParam("key") String key,
            @Context RoutingContext http) {
        return writes.delete(namespace, key, leader(namespace, group, token), http);
    }

    private static Optional<KeyWriteHandler.Fence> leader(String namespace, String group, String token) {
        GroupKey key = ResourceNames.group(namespace, group);
        long number = ResourceNames.token(token);
        return Optional.of(
                new KeyWriteHandler.Fence(group + ":" + number, write -> new Command.IfLeader(key, number, write)));
    }
}
