package io.groupmembership.node.api.groups;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.availability.UnavailableMembers;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.node.http.response.LargeResponses;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.node.recent.AvailabilityTracker;
import io.groupmembership.protocol.api.SilentMembers;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/** Lists the members that are missing heartbeats, and so may be removed next. */
@ApplicationScoped
@Path("/v1/silent")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "members")
public class SilentMembersResource {
    private static final int MAX_MEMBERS = 1_000;

    /** The estimated heap size of one member in the response. */
    private static final int SILENT_BYTES = 64;

    private final JsonBodyEncoder bodies;
    private final Replica replica;
    private final StateReader reads;
    private final AvailabilityTracker tracker;

    SilentMembersResource(StateReader reads, AvailabilityTracker tracker, JsonBodyEncoder bodies, Replica replica) {
        this.replica = replica;
        this.bodies = bodies;
        this.reads = reads;
        this.tracker = tracker;
    }

    @GET
    @Operation(
            operationId = "getSilentMembers",
            summary = "The members that are missing heartbeats now",
            description = "Of all groups, whichever node monitors them, as far as the answering node knows.")
    @APIResponse(
            responseCode = "200",
            description = "The members, the first 1,000 of them",
            content = @Content(schema = @Schema(implementation = SilentMembers.class)))
    public CompletionStage<Response> silent(@Context RoutingContext http) {
        return of(http, GroupScope.CLUSTER::includes);
    }

    /** Returns the silent members of some groups. */
    CompletionStage<Response> of(RoutingContext http, Predicate<GroupKey> groups) {
        boolean hasLeader = replica.status().leaderNodeId().isPresent();
        return LargeResponses.of(
                http,
                reads.readStale(http, state -> answer(state, groups, hasLeader))
                        .thenCompose(answer -> bodies.unshared(
                                http,
                                answer.total(),
                                SILENT_BYTES,
                                json -> StrictJson.mapper().writeValue(json, answer))));
    }

    private SilentMembers answer(MembershipState state, Predicate<GroupKey> groups, boolean hasLeader) {
        List<UnavailableMembers.Report> missing = tracker.silentMembers(state, System.nanoTime()).stream()
                .filter(one -> groups.test(one.member().group()))
                .sorted(UnavailableMembers.Report.ORDER)
                .toList();
        return new SilentMembers(
                missing.size(),
                missing.stream()
                        .limit(MAX_MEMBERS)
                        .map(one -> new SilentMembers.Silent(
                                one.member().group().namespace(),
                                one.member().group().name(),
                                one.member().memberId(),
                                one.member().incarnation(),
                                one.monitor(),
                                one.rounds(),
                                one.policy().misses()))
                        .toList(),
                missing.stream()
                        .skip(MAX_MEMBERS)
                        .map(one -> one.member().incarnation())
                        .toList(),
                state.assignmentGeneration(),
                hasLeader);
    }
}
