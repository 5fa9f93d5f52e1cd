package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command.Joiner;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Result;
import io.groupmembership.node.api.state.IdempotencyKeys;
import io.groupmembership.node.api.state.Refusals;
import io.groupmembership.node.http.body.CollectedBody;
import io.groupmembership.node.http.request.RequestHeaders;
import io.groupmembership.node.http.request.ResourceNames;
import io.groupmembership.node.monitor.MemberKeyProvider;
import io.groupmembership.node.watch.OwnEvent;
import io.groupmembership.protocol.api.AmendRequest;
import io.groupmembership.protocol.api.AmendResponse;
import io.groupmembership.protocol.api.BatchJoinRequest;
import io.groupmembership.protocol.api.BatchJoinResponse;
import io.groupmembership.protocol.api.JoinRequest;
import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.api.LeaveResponse;
import io.groupmembership.protocol.api.PendingResponse;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.headers.Header;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/** Serves the requests to join a group, to change a member, and to leave. */
@Path(MembersResource.GROUP)
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "members", description = "Join and leave a group")
public class MembersResource {
    public static final String GROUP = "/v1/namespaces/{namespace}/groups/{group}";

    /** Longer bodies are parsed off the event loop. */
    private static final int LONG_BODY_BYTES = 64 * 1024;

    private final Executor readers = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("gm-parse-", 0).factory());

    private final JoinHandler joins;
    private final MemberKeyProvider keys;
    private final AmendHandler amendments;
    private final LeaveHandler leaves;
    private final AgentlessPodHandler pods;
    private final IdleStateReader idleStates;

    MembersResource(
            JoinHandler joins,
            MemberKeyProvider keys,
            AmendHandler amendments,
            LeaveHandler leaves,
            AgentlessPodHandler pods,
            IdleStateReader idleStates) {
        this.joins = joins;
        this.keys = keys;
        this.amendments = amendments;
        this.leaves = leaves;
        this.pods = pods;
        this.idleStates = idleStates;
    }

    @POST
    @Path("/members")
    @Consumes(MediaType.APPLICATION_JSON)
    @Operation(
            operationId = "join",
            summary = "Join a group",
            description = "Makes a process a member. Sending the same instance again (without an agent: the same"
                    + " request) returns the same membership. To take over a memberId that is in use, another instance"
                    + " must name the current incarnation in `replaces`.")
    @RequestBody(required = true, content = @Content(schema = @Schema(implementation = JoinRequest.class)))
    @APIResponse(
            responseCode = "201",
            description = "The process is a member; its incarnation is larger than all earlier ones",
            headers =
                    @Header(
                            name = "Location",
                            description = "The membership",
                            schema = @Schema(type = SchemaType.STRING)),
            content = @Content(schema = @Schema(implementation = JoinResponse.class)))
    @APIResponse(
            responseCode = "200",
            description = "This instance was already a member",
            content = @Content(schema = @Schema(implementation = JoinResponse.class)))
    @APIResponse(
            responseCode = "202",
            description = "The replaced incarnation may still believe that it is a member, so the join waits for its"
                    + " lease to expire. Send the same request again after `Retry-After` seconds",
            content = @Content(schema = @Schema(implementation = PendingResponse.class)))
    @APIResponse(responseCode = "409", ref = "Conflict")
    @APIResponse(responseCode = "425", ref = "TooEarly")
    @APIResponse(responseCode = "507", ref = "Full")
    public CompletionStage<Response> join(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @Context RoutingContext http) {
        GroupKey group = ResourceNames.group(namespace, groupName);
        JoinHandler.ValidatedJoin request =
                JoinHandler.ValidatedJoin.one(group, CollectedBody.json(http, JoinRequest.class));
        Joiner joiner = request.joiners().getFirst();
        return joins.join(http, request).thenCompose(results -> {
            Result result = results.results().getFirst();
            return idleStates
                    .read(http, group, joiner.spec(), result)
                    .thenApply(state -> joined(group, joiner, result, state));
        });
    }

    private Response joined(GroupKey group, Joiner joiner, Result result, Optional<OwnEvent> state) {
        Refusals.requireAccepted(result);
        if (result instanceof Result.Revoked predecessor) {
            return Response.status(202)
                    .header("Retry-After", "1")
                    .entity(new PendingResponse(
                            group.namespace(), group.name(), joiner.spec().memberId(), predecessor.incarnation()))
                    .build();
        }
        Result.Joined joined = (Result.Joined) result;
        JoinResponse membership = JoinResponses.response(
                group, joiner, joined, keys, joiner.spec().hasAgent() && joins.outlasts(group));
        Response.ResponseBuilder answer = Response.status(JoinResponses.status(joined))
                .entity(state.<Object>map(own -> new IdleStateReader.Answer(membership, own))
                        .orElse(membership));
        if (joined.created()) {
            answer.header(
                    "Location",
                    "/v1/namespaces/" + group.namespace() + "/groups/" + group.name() + "/members/"
                            + joiner.spec().memberId());
        }
        return answer.build();
    }

    @POST
    @Path("/pods")
    @Consumes(MediaType.APPLICATION_JSON)
    @Operation(
            operationId = "addPod",
            summary = "Add a labelled pod that has no sidecar",
            description = "For the operator. The request has only `memberId` (the pod's name), `address` and `metadata`"
                    + " with `kubernetes.io/pod-uid`. The node confirms them with the API server, and connects to the"
                    + " address. The pod becomes a member without an agent that never leads.")
    @RequestBody(required = true, content = @Content(schema = @Schema(implementation = JoinRequest.class)))
    @APIResponse(
            responseCode = "201",
            description = "The pod is a member",
            content = @Content(schema = @Schema(implementation = JoinResponse.class)))
    @APIResponse(
            responseCode = "200",
            description = "This run of its application was already a member",
            content = @Content(schema = @Schema(implementation = JoinResponse.class)))
    @APIResponse(responseCode = "404", ref = "NotFound")
    @APIResponse(responseCode = "409", ref = "Conflict")
    @APIResponse(responseCode = "425", ref = "TooEarly")
    @APIResponse(responseCode = "507", ref = "Full")
    public CompletionStage<Response> addPod(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @Context RoutingContext http) {
        GroupKey group = ResourceNames.group(namespace, groupName);
        IdempotencyKeys.check(RequestHeaders.single(http.request(), IdempotencyKeys.HEADER));
        Joiner joiner = AgentlessPodHandler.joiner(CollectedBody.json(http, JoinRequest.class));
        return pods.add(http, group, joiner.spec())
                .thenApply(result -> joined(group, joiner, result, Optional.empty()));
    }

    @POST
    @Path("/members:batch")
    @Consumes(MediaType.APPLICATION_JSON)
    @Operation(
            operationId = "joinBatch",
            summary = "Join up to 1,000 members at once",
            description = "All of them join in one view. Each has a result of its own, in order, with the status that a"
                    + " single join would return. If any part of the request is invalid, nobody joins.")
    @RequestBody(required = true, content = @Content(schema = @Schema(implementation = BatchJoinRequest.class)))
    @APIResponse(
            responseCode = "200",
            description = "A result for each member, in order",
            content = @Content(schema = @Schema(implementation = BatchJoinResponse.class)))
    public CompletionStage<Response> joinBatch(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @Context RoutingContext http) {
        GroupKey group = ResourceNames.group(namespace, groupName);
        byte[] body = CollectedBody.bytes(http);
        Supplier<JoinHandler.ValidatedJoin> parse =
                () -> JoinHandler.ValidatedJoin.batch(group, CollectedBody.json(http, BatchJoinRequest.class));
        CompletableFuture<JoinHandler.ValidatedJoin> parsed = body.length <= LONG_BODY_BYTES
                ? CompletableFuture.completedFuture(parse.get())
                : CompletableFuture.supplyAsync(parse, readers);
        return parsed.thenCompose(request -> joins.join(http, request)
                .thenApply(result -> Response.ok(JoinResponses.batch(group, request.joiners(), result.results(), keys))
                        .build()));
    }

    @DELETE
    @Path("/members/{memberId}")
    @Operation(
            operationId = "leave",
            summary = "Leave a group",
            description = "Ends a membership. With `incarnation` the member itself leaves: it is removed at once, with"
                    + " the reason `left`. Without it, a member with a lease is evicted: its lease is no longer"
                    + " renewed, and it is removed when the lease expires, with the reason `evicted`. `instance` is for"
                    + " a process that does not know whether its join was accepted, or that is still waiting to replace"
                    + " another. If its join is still in progress, it may be accepted afterwards, and that membership"
                    + " ends like a crash.")
    @Parameter(
            name = "incarnation",
            in = ParameterIn.QUERY,
            description =
                    "The incarnation that leaves, so that a successor is not removed by mistake. If absent, the member"
                            + " that has the memberId now.",
            schema = @Schema(type = SchemaType.INTEGER, format = "int64", minimum = "1"))
    @Parameter(
            name = "exitCode",
            in = ParameterIn.QUERY,
            description = "With `incarnation` and `ranMillis`: how the member's command ended. It is recorded with the"
                    + " removal",
            schema = @Schema(type = SchemaType.INTEGER, format = "int32"))
    @Parameter(
            name = "ranMillis",
            in = ParameterIn.QUERY,
            description = "With `exitCode`: how long the command ran",
            schema = @Schema(type = SchemaType.INTEGER, format = "int64", minimum = "0"))
    @Parameter(
            name = "revoke",
            in = ParameterIn.QUERY,
            description = "Instead of `incarnation`: the incarnation whose agent exits while its application may still"
                    + " rely on the lease. It is removed when the lease expires, or at once if it is a pod whose"
                    + " application is known to have ended",
            schema = @Schema(type = SchemaType.INTEGER, format = "int64", minimum = "1"))
    @Parameter(
            name = "running",
            in = ParameterIn.QUERY,
            description = "With `revoke`: the application is known to run, so even a pod stays until its lease expires",
            schema = @Schema(type = SchemaType.BOOLEAN))
    @Parameter(
            name = "instance",
            in = ParameterIn.QUERY,
            description = "Instead of the incarnation: the instance whose join is withdrawn",
            schema = @Schema(type = SchemaType.STRING, format = "uuid"))
    @Parameter(
            name = "fenced",
            in = ParameterIn.QUERY,
            description = "With `instance`: the incarnation on whose lease nothing relies any more."
                    + " It is removed at once, as crashed or with the reason of its revocation. The answer is 204",
            schema = @Schema(type = SchemaType.INTEGER, format = "int64", minimum = "1"))
    @APIResponse(
            responseCode = "200",
            description = "The membership has ended; the view is the first without it",
            content = @Content(schema = @Schema(implementation = LeaveResponse.class)))
    @APIResponse(
            responseCode = "202",
            description = "It may still believe that it is a member: it will be removed when its lease expires",
            content = @Content(schema = @Schema(implementation = PendingResponse.class)))
    @APIResponse(
            responseCode = "204",
            description =
                    "There was no such member. The instance no longer waits to join, and a member that joined with"
                            + " `keep` does not rejoin")
    @APIResponse(responseCode = "404", ref = "NotFound")
    @APIResponse(responseCode = "409", ref = "Conflict")
    @APIResponse(responseCode = "425", ref = "TooEarly")
    public CompletionStage<Response> leave(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @PathParam("memberId") String memberId,
            @Context RoutingContext http) {
        GroupKey group = ResourceNames.group(namespace, groupName);
        String id = ResourceNames.memberId(memberId);
        return leaves.leave(http, group, id);
    }

    @POST
    @Path("/members/{memberId}")
    @Consumes(MediaType.APPLICATION_JSON)
    @Operation(
            operationId = "amend",
            summary = "Change a member in place",
            description =
                    "With `drained`, the member gets no more work and can't lead. If it leads, it keeps the lead until"
                            + " its agent has told the application and given the lead back. `metadata` replaces the"
                            + " member's metadata; it keeps its incarnation. A member gives up the lead with"
                            + " `lead` false and its `token`")
    @Parameter(
            name = "incarnation",
            in = ParameterIn.QUERY,
            description = "The incarnation to change. If absent, the member that has the memberId now.",
            schema = @Schema(type = SchemaType.INTEGER, format = "int64", minimum = "1"))
    @Parameter(
            name = "report",
            in = ParameterIn.QUERY,
            description =
                    "Sent by a pod's agent, with `incarnation`: a number that grows with each of its requests. Unless it is"
                            + " the highest so far, `ready` true and `lead` true have no effect. With it, they need no valid token.",
            schema = @Schema(type = SchemaType.INTEGER, format = "int64", minimum = "1"))
    @RequestBody(required = true, content = @Content(schema = @Schema(implementation = AmendRequest.class)))
    @APIResponse(
            responseCode = "200",
            description = "The member as it is now",
            content = @Content(schema = @Schema(implementation = AmendResponse.class)))
    @APIResponse(responseCode = "404", ref = "NotFound")
    @APIResponse(responseCode = "409", ref = "Conflict")
    public CompletionStage<Response> amend(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @PathParam("memberId") String memberId,
            @Context RoutingContext http) {
        GroupKey group = ResourceNames.group(namespace, groupName);
        String id = ResourceNames.memberId(memberId);
        return amendments
                .amend(http, group, id)
                .thenApply(amended -> Response.ok(amended).build());
    }
}
