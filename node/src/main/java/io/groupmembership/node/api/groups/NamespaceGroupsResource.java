package io.groupmembership.node.api.groups;

import io.groupmembership.protocol.api.Changes;
import io.groupmembership.protocol.api.GroupProblems;
import io.groupmembership.protocol.api.Groups;
import io.groupmembership.protocol.api.SilentMembers;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/** Serves the overviews of groups to callers that may see only one namespace. */
@Path("/v1/namespaces")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "groups")
public class NamespaceGroupsResource {
    private final GroupsResource groups;
    private final ChangesResource changes;
    private final SilentMembersResource silent;
    private final GroupProblemsResource problems;

    NamespaceGroupsResource(
            GroupsResource groups,
            ChangesResource changes,
            SilentMembersResource silent,
            GroupProblemsResource problems) {
        this.groups = groups;
        this.changes = changes;
        this.silent = silent;
        this.problems = problems;
    }

    @GET
    @Path("/{namespace}/groups")
    @Operation(
            operationId = "getGroupsOfNamespace",
            summary = "The groups of a namespace",
            description = "The part of `GET /v1/groups` that is about this namespace.")
    @APIResponse(
            responseCode = "200",
            description = "The groups",
            content = @Content(schema = @Schema(implementation = Groups.class)))
    public CompletionStage<Response> groups(@PathParam("namespace") String namespace, @Context RoutingContext http) {
        return groups.of(http, GroupScope.of(namespace));
    }

    @GET
    @Path("/{namespace}/changes")
    @Operation(
            operationId = "getChangesOfNamespace",
            summary = "The latest changes of a namespace's groups",
            description = "The part of `GET /v1/changes` that is about this namespace.")
    @APIResponse(
            responseCode = "200",
            description = "The changes",
            content = @Content(schema = @Schema(implementation = Changes.class)))
    public CompletionStage<Response> changes(@PathParam("namespace") String namespace, @Context RoutingContext http) {
        return changes.of(http, GroupScope.of(namespace));
    }

    @GET
    @Path("/{namespace}/silent")
    @Operation(
            operationId = "getSilentMembersOfNamespace",
            summary = "The members of a namespace that are missing heartbeats now",
            description = "The part of `GET /v1/silent` that is about this namespace.")
    @APIResponse(
            responseCode = "200",
            description = "The members",
            content = @Content(schema = @Schema(implementation = SilentMembers.class)))
    public CompletionStage<Response> silent(@PathParam("namespace") String namespace, @Context RoutingContext http) {
        return silent.of(http, GroupScope.of(namespace)::includes);
    }

    @GET
    @Path("/{namespace}/problems")
    @Operation(
            operationId = "getProblemsOfNamespace",
            summary = "The groups of a namespace whose leader or shards don't work",
            description = "The part of `GET /v1/problems` that is about this namespace.")
    @APIResponse(
            responseCode = "200",
            description = "The problems",
            content = @Content(schema = @Schema(implementation = GroupProblems.class)))
    public CompletionStage<Response> problems(@PathParam("namespace") String namespace, @Context RoutingContext http) {
        return problems.of(http, GroupScope.of(namespace));
    }
}
