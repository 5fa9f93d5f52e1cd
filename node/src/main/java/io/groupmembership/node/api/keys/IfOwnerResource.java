package io.groupmembership.node.api.keys;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.node.http.request.ResourceNames;
import io.groupmembership.protocol.lease.Grant;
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

/** Writes that take effect only while a token owns its shard, such as checkpoints. */
@Path(IfOwnerResource.STORE)
@Tag(name = "kv")
public class IfOwnerResource {
    public static final String STORE = "/v1/namespaces/{namespace}/groups/{group}/if-owner/{shard}/{token}/kv";

    private static final String ONLY_IF =
            " only if this fencing token owns the shard when the write is applied. Needs format level 7.";

    private final KeyWriteHandler writes;

    IfOwnerResource(KeyWriteHandler writes) {
        this.writes = writes;
    }

    @PUT
    @Path(KeyValueResource.KEY)
    @Operation(
            operationId = "putValueIfOwner",
            summary = "Write a value as the owner of a shard",
            description = "Like putValue, but" + ONLY_IF)
    @APIResponse(responseCode = "409", ref = "NotOwner")
    public CompletionStage<Response> put(
            @PathParam("namespace") String namespace,
            @PathParam("group") String group,
            @PathParam("shard") String shard,
            @PathParam("token") String token,
            @PathParam("key") String key,
            @Context RoutingContext http) {
        return writes.put(namespace, key, owner(namespace, group, shard, token), http);
    }

    @DELETE
    @Path(KeyValueResource.KEY)
    @Operation(
            operationId = "deleteValueIfOwner",
            summary = "Delete a key as the owner of a shard",
            description = "Like deleteValue, but" + ONLY_IF)
    @APIResponse(responseCode = "409", ref = "NotOwner")
    public CompletionStage<Response> delete(
            @PathParam("namespace") String namespace,
            @PathParam("group") String group,
            @PathParam("shard") String shard,
            @PathParam("token") String token,
            @PathParam("key") String key,
            @Context RoutingContext http) {
        return writes.delete(namespace, key, owner(namespace, group, shard, token), http);
    }

    private static Optional<KeyWriteHandler.Fence> owner(String namespace, String group, String shard, String token) {
        GroupKey key = ResourceNames.group(namespace, group);
        Grant grant = new Grant(ResourceNames.shard(shard), ResourceNames.token(token));
        return Optional.of(new KeyWriteHandler.Fence(
                group + ":" + grant.shard() + ":" + grant.token(), write -> new Command.IfOwner(key, grant, write)));
    }
}
