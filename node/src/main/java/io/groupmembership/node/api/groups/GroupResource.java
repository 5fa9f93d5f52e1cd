package io.groupmembership.node.api.groups;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.RemovalRecord;
import io.groupmembership.membership.state.KeptMembers;
import io.groupmembership.node.api.state.Refusals;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.api.state.StateWriter;
import io.groupmembership.node.http.problem.ProblemException;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.Requester;
import io.groupmembership.node.http.request.ResourceNames;
import io.groupmembership.node.http.response.LargeResponses;
import io.groupmembership.node.recent.GroupProblemTracker;
import io.groupmembership.protocol.api.CommandResult;
import io.groupmembership.protocol.api.GroupProblems;
import io.groupmembership.protocol.api.KeptDrains;
import io.groupmembership.protocol.api.Policy;
import io.groupmembership.protocol.api.Removal;
import io.groupmembership.protocol.api.Removals;
import io.groupmembership.protocol.api.SilentMembers;
import io.groupmembership.protocol.api.View;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/** Serves one group: its view, its policy, its problems, and why its memberships ended. */
@Path("/v1/namespaces/{namespace}/groups/{group}")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "groups", description = "Views, policies, and why memberships ended")
public class GroupResource {
    private static final int MAX_DRAINS = 1_000;

    private final StateReader reads;
    private final StateWriter writes;
    private final JsonBodyEncoder bodies;
    private final PolicyHandler policies;
    private final RemovalsResource removals;
    private final SilentMembersResource silent;
    private final GroupProblemTracker problems;

    GroupResource(
            StateReader reads,
            StateWriter writes,
            JsonBodyEncoder bodies,
            PolicyHandler policies,
            RemovalsResource removals,
            SilentMembersResource silent,
            GroupProblemTracker problems) {
        this.problems = problems;
        this.silent = silent;
        this.policies = policies;
        this.removals = removals;
        this.reads = reads;
        this.writes = writes;
        this.bodies = bodies;
    }

    /** Requests with {@code watch=true} don't get here: {@code WatchRoutes} serves them. */
    @GET
    @Operation(
            operationId = "getView",
            summary = "The view of a group, or a stream of its changes",
            description = "The numbered member list, in join order. With `metadata` it has only the members that match;"
                    + " the view number and the leader are still the group's. With `watch=true` the answer is an"
                    + " endless stream of server-sent events: see the tag *watch*.")
    @Parameter(
            name = MetadataFilter.PARAMETER,
            in = ParameterIn.QUERY,
            description = "Only members with this metadata: `zone:eu-1` is a key and its value, `zone` a key with any"
                    + " value. May be repeated: members must match all",
            schema = @Schema(type = SchemaType.ARRAY, implementation = String.class))
    @APIResponse(
            responseCode = "200",
            description = "The view; with `watch=true` a stream of events",
            content = {
                @Content(mediaType = MediaType.APPLICATION_JSON, schema = @Schema(implementation = View.class)),
                @Content(mediaType = MediaType.SERVER_SENT_EVENTS, schema = @Schema(ref = "Event"))
            })
    @APIResponse(responseCode = "404", ref = "NotFound")
    public CompletionStage<Response> view(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @Context RoutingContext http) {
        GroupKey group = ResourceNames.group(namespace, groupName);
        MetadataFilter filter = MetadataFilter.of(http);
        return LargeResponses.of(
                http, reads.read(http, state -> ViewSnapshot.of(state, group)).thenCompose(snapshot -> {
                    if (!snapshot.known()) {
                        throw unknown(group);
                    }
                    return bodies.view(Requester.of(http), snapshot, filter);
                }));
    }

    static ProblemException unknown(GroupKey group) {
        return Problems.notFound("unknown-group", "the group " + group + " does not exist");
    }

    @DELETE
    @Operation(
            operationId = "deleteGroup",
            summary = "Delete an empty group",
            description =
                    "Deletes the group and its policy, unless it has members, or waits for members that joined with"
                            + " `keep`. Its removals stay on record. If it is created again, its view numbers and incarnations"
                            + " continue above the earlier ones.")
    @APIResponse(responseCode = "204", description = "The group no longer exists")
    @APIResponse(responseCode = "404", ref = "NotFound")
    @APIResponse(responseCode = "409", ref = "Conflict")
    public CompletionStage<Response> delete(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @Context RoutingContext http) {
        GroupKey group = ResourceNames.group(namespace, groupName);
        return writes.propose(http, List.of(namespace, groupName), _ -> {}, new Command.DeleteGroup(group))
                .thenApply(result -> {
                    Refusals.requireAccepted(result);
                    return Response.noContent().build();
                });
    }

    @GET
    @Path("/removals/{memberId}")
    @Operation(
            operationId = "getRemoval",
            summary = "Why a membership ended",
            description = "The record of the last removal under this memberId, with its evidence. The cluster keeps the"
                    + " latest 20,000.")
    @APIResponse(
            responseCode = "200",
            description = "The record",
            content = @Content(schema = @Schema(implementation = Removal.class)))
    @APIResponse(responseCode = "404", ref = "NotFound")
    public CompletionStage<Removal> removal(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @PathParam("memberId") String memberId,
            @Context RoutingContext http) {
        GroupKey group = ResourceNames.group(namespace, groupName);
        String id = ResourceNames.memberId(memberId);
        return reads.read(
                        http,
                        state -> state.removal(group, id)
                                .map(record -> removal(record, KeptMembers.isKept(state, group, id))))
                .thenApply(removal -> removal.orElseThrow(() -> Problems.notFound(
                        "unknown-removal", "no removal of " + id + " from " + group + " is on record")));
    }

    @GET
    @Path("/removals")
    @Operation(
            operationId = "getRemovals",
            summary = "Who left a group, when and why",
            description = "The newest first. The cluster keeps the latest 20,000 of all groups.")
    @Parameter(
            name = "since",
            in = ParameterIn.QUERY,
            description = "Only removals from this time on, RFC 3339",
            schema = @Schema(type = SchemaType.STRING, format = "date-time"))
    @APIResponse(
            responseCode = "200",
            description = "The removals",
            content = @Content(schema = @Schema(implementation = Removals.class)))
    public CompletionStage<Response> removals(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @Context RoutingContext http) {
        return removals.removals(http, Optional.of(ResourceNames.group(namespace, groupName)));
    }

    @GET
    @Path("/silent")
    @Operation(
            operationId = "getSilentMembersOfGroup",
            summary = "The members of a group that are missing heartbeats now",
            description = "Whichever node monitors them, as far as the answering node knows.")
    @APIResponse(
            responseCode = "200",
            description = "The members, the first 1,000 of them",
            content = @Content(schema = @Schema(implementation = SilentMembers.class)))
    public CompletionStage<Response> silent(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @Context RoutingContext http) {
        return silent.of(http, ResourceNames.group(namespace, groupName)::equals);
    }

    @GET
    @Path("/problems")
    @Operation(
            operationId = "getProblemsOfGroup",
            summary = "Why the leader or the shards of a group don't work",
            description = "Includes pending moves. It is what the answering node knows, with or without a majority.")
    @APIResponse(
            responseCode = "200",
            description = "At most one problem with the lead, and one with the shards",
            content = @Content(schema = @Schema(implementation = GroupProblems.class)))
    public CompletionStage<GroupProblems> problems(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @Context RoutingContext http) {
        GroupKey group = ResourceNames.group(namespace, groupName);
        return reads.readStale(http, state -> problems.of(state, group))
                .thenApply(all -> new GroupProblems(all.size(), all));
    }

    @GET
    @Path("/drains")
    @Operation(
            operationId = "getKeptDrains",
            summary = "The ids that join this group drained, until that is undone",
            description = "A drain with `keep` adds an id, whether or not such a member is in the group.")
    @APIResponse(
            responseCode = "200",
            description = "The first 1,000 of them",
            content = @Content(schema = @Schema(implementation = KeptDrains.class)))
    public CompletionStage<KeptDrains> drains(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @Context RoutingContext http) {
        GroupKey group = ResourceNames.group(namespace, groupName);
        return reads.read(http, state -> new KeptDrains(state.keptDrains(group, MAX_DRAINS)));
    }

    static Removal removal(RemovalRecord record, boolean kept) {
        long silentMillis = record.evidence().lastAckMillisAgo();
        Optional<CommandResult> command = record.evidence().command();
        return new Removal(
                record.memberId(),
                record.incarnation(),
                record.view(),
                record.reason().word(),
                record.monitor(),
                record.committedBy(),
                Instant.ofEpochMilli(record.removedAtMillis()).toString(),
                silentMillis < 0 ? null : silentMillis,
                record.evidence().probes().stream()
                        .map(probe -> new Removal.Probe(probe.by(), probe.path(), probe.result()))
                        .toList(),
                command.isPresent() ? Map.of() : record.evidence().monitorHealth(),
                kept ? true : null,
                command.orElse(null));
    }

    @GET
    @Path("/policy")
    @Operation(
            operationId = "getPolicy",
            summary = "The policy of a group",
            description = "How the group's members are monitored, and how large it may grow. A group without a policy"
                    + " of its own has the default.")
    @APIResponse(
            responseCode = "200",
            description = "The policy",
            content = @Content(schema = @Schema(implementation = Policy.class)))
    public CompletionStage<Policy> policy(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @Context RoutingContext http) {
        GroupKey group = ResourceNames.group(namespace, groupName);
        return reads.read(http, state -> PolicyHandler.describe(state, group));
    }

    @PUT
    @Path("/policy")
    @Consumes(MediaType.APPLICATION_JSON)
    @Operation(
            operationId = "putPolicy",
            summary = "Set the policy of a group",
            description = "Replaces the whole policy. Absent fields get their defaults. `intervalMillis` is 100 to"
                    + " 60,000, `misses` 1 to 10, `maxMembers` 1 to 1,000,000. If the lease is too short to"
                    + " outlast the death of a monitor, three nodes monitor each member.")
    @RequestBody(required = true, content = @Content(schema = @Schema(implementation = Policy.class)))
    @APIResponse(
            responseCode = "200",
            description = "The new policy",
            content = @Content(schema = @Schema(implementation = Policy.class)))
    @APIResponse(responseCode = "507", ref = "Full")
    public CompletionStage<Policy> putPolicy(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @Context RoutingContext http) {
        GroupKey group = ResourceNames.group(namespace, groupName);
        return policies.put(http, group);
    }
}
