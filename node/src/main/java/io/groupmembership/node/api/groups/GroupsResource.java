package io.groupmembership.node.api.groups;

import io.groupmembership.membership.ShardSummary;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.node.http.response.LargeResponses;
import io.groupmembership.protocol.api.Groups;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/** Lists all groups of the cluster. */
@ApplicationScoped
@Path("/v1/groups")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "groups")
public class GroupsResource {
    /** The estimated heap size of one group in the response. */
    private static final int GROUP_BYTES = 256;

    private final StateReader reads;
    private final JsonBodyEncoder bodies;

    GroupsResource(StateReader reads, JsonBodyEncoder bodies) {
        this.reads = reads;
        this.bodies = bodies;
    }

    @GET
    @Operation(
            operationId = "getGroups",
            summary = "Every group",
            description = "By namespace and name, without the members.")
    @APIResponse(
            responseCode = "200",
            description = "The groups",
            content = @Content(schema = @Schema(implementation = Groups.class)))
    public CompletionStage<Response> groups(@Context RoutingContext http) {
        return of(http, GroupScope.CLUSTER);
    }

    CompletionStage<Response> of(RoutingContext http, GroupScope scope) {
        return LargeResponses.of(
                http,
                reads.read(http, state -> groups(state, scope))
                        .thenCompose(groups -> bodies.unshared(
                                http,
                                groups.groups().size(),
                                GROUP_BYTES,
                                json -> StrictJson.mapper().writeValue(json, groups))));
    }

    private static Groups groups(MembershipState state, GroupScope scope) {
        long nowMillis = System.currentTimeMillis();
        return new Groups(state.groups().stream()
                .filter(group -> scope.includes(group.group()))
                .map(group -> new Groups.Group(
                        group.group().namespace(),
                        group.group().name(),
                        group.view(),
                        group.members(),
                        group.leader().orElse(null),
                        Instant.ofEpochMilli(group.changedAtMillis()).toString(),
                        state.shardSummary(group.group())
                                .filter(ShardSummary::hasShards)
                                .map(shards -> shards.describe(nowMillis, null))
                                .orElse(null)))
                .toList());
    }
}
