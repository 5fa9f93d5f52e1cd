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

/**
 * Serves the writes that take effect only while a fencing token is valid: that of a group's leader, or that of a
 * shard's owner. The condition is in the path, because an older node refuses an unknown path, but ignores an unknown
 * header or query parameter.
 */
@Path("/v1/namespaces/{namespace}/groups/{group}")
@Tag(name = "kv")
public class FencedWritesResource {
    public static final String IF_LEADER = "/if-leader/{token}/kv" + KeyValueResource.KEY;
    private static final String IF_OWNER = "/if-owner/{shard}/{token}/kv" + KeyValueResource.KEY;
    private static final String ONLY_IF_LEADER =
            " only if this fencing token leads the group when the write is applied.";
    private static final String ONLY_IF_OWNER = " only if this fencing token owns the shard when the write is applied.";

    private final KeyWriteHandler writes;

    FencedWritesResource(KeyWriteHandler writes) {
        this.writes = writes;
    }

    @PUT
    @Path(IF_LEADER)
    @Operation(
            operationId = "putValueIfLeader",
            summary = "Write a value as the leader of a group",
            description = "Like putValue, but" + ONLY_IF_LEADER)
    @APIResponse(responseCode = "409", ref = "NotLeader")
    public CompletionStage<Response> putIfLeader(
            @PathParam("namespace") String namespace,
            @PathParam("group") String group,
            @PathParam("token") String token,
            @PathParam("key") String key,
            @Context RoutingContext http) {
        return writes.put(namespace, key, leader(namespace, group, token), http);
    }

    @DELETE
    @Path(IF_LEADER)
    @Operation(
            operationId = "deleteValueIfLeader",
            summary = "Delete a key as the leader of a group",
            description = "Like deleteValue, but" + ONLY_IF_LEADER)
    @APIResponse(responseCode = "409", ref = "NotLeader")
    public CompletionStage<Response> deleteIfLeader(
            @PathParam("namespace") String namespace,
            @PathParam("group") String group,
            @PathParam("token") String token,
            @PathParam("key") String key,
            @Context RoutingContext http) {
        return writes.delete(namespace, key, leader(namespace, group, token), http);
    }

    @PUT
    @Path(IF_OWNER)
    @Operation(
            operationId = "putValueIfOwner",
            summary = "Write a value as the owner of a shard",
            description = "Like putValue, but" + ONLY_IF_OWNER)
    @APIResponse(responseCode = "409", ref = "NotOwner")
    public CompletionStage<Response> putIfOwner(
            @PathParam("namespace") String namespace,
            @PathParam("group") String group,
            @PathParam("shard") String shard,
            @PathParam("token") String token,
            @PathParam("key") String key,
            @Context RoutingContext http) {
        return writes.put(namespace, key, owner(namespace, group, shard, token), http);
    }

    @DELETE
    @Path(IF_OWNER)
    @Operation(
            operationId = "deleteValueIfOwner",
            summary = "Delete a key as the owner of a shard",
            description = "Like deleteValue, but" + ONLY_IF_OWNER)
    @APIResponse(responseCode = "409", ref = "NotOwner")
    public CompletionStage<Response> deleteIfOwner(
            @PathParam("namespace") String namespace,
            @PathParam("group") String group,
            @PathParam("shard") String shard,
            @PathParam("token") String token,
            @PathParam("key") String key,
            @Context RoutingContext http) {
        return writes.delete(namespace, key, owner(namespace, group, shard, token), http);
    }

    private static Optional<KeyWriteHandler.Fence> leader(String namespace, String group, String token) {
        GroupKey key = ResourceNames.group(namespace, group);
        long number = ResourceNames.token(token);
        return Optional.of(
                new KeyWriteHandler.Fence(group + ":" + number, write -> new Command.IfLeader(key, number, write)));
    }

    private static Optional<KeyWriteHandler.Fence> owner(String namespace, String group, String shard, String token) {
        GroupKey key = ResourceNames.group(namespace, group);
        Grant grant = new Grant(ResourceNames.shard(shard), ResourceNames.token(token));
        return Optional.of(new KeyWriteHandler.Fence(
                group + ":" + grant.shard() + ":" + grant.token(), write -> new Command.IfOwner(key, grant, write)));
    }
}
