package io.groupmembership.node.api.members;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Evidence;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.api.state.IdempotencyKeys;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.http.body.CollectedBody;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.RequestHeaders;
import io.groupmembership.node.http.request.ResourceNames;
import io.groupmembership.node.recent.AvailabilityTracker;
import io.groupmembership.protocol.Durations;
import io.groupmembership.protocol.api.EvidenceRequest;
import io.groupmembership.protocol.api.EvidenceResponse;
import io.groupmembership.protocol.heartbeat.Availability;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/**
 * Accepts reports that members' processes have ended, from a kubelet or a person. Such evidence is stronger than missed
 * heartbeats.
 */
@Path("/v1/namespaces/{namespace}/groups/{group}")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "members", description = "Join and leave a group")
public class EvidenceResource {
    private final EvidenceRemovals removals;
    private final AvailabilityTracker tracker;
    private final PodRunChecker runs;
    private final StateReader reads;

    EvidenceResource(EvidenceRemovals removals, AvailabilityTracker tracker, PodRunChecker runs, StateReader reads) {
        this.reads = reads;
        this.removals = removals;
        this.tracker = tracker;
        this.runs = runs;
    }

    @POST
    @Path("/evidence")
    @Consumes(MediaType.APPLICATION_JSON)
    @Operation(
            operationId = "giveEvidence",
            summary = "Report that members' processes have ended",
            description = "For an operator that watches the containers. Ends exactly the named incarnations, at once"
                    + " and in one view; those that have already ended are skipped. This does not wait for heartbeats,"
                    + " so report only what is certain.")
    @RequestBody(required = true, content = @Content(schema = @Schema(implementation = EvidenceRequest.class)))
    @APIResponse(
            responseCode = "200",
            description = "How many memberships ended",
            content = @Content(schema = @Schema(implementation = EvidenceResponse.class)))
    @APIResponse(responseCode = "409", ref = "Conflict")
    public CompletionStage<EvidenceResponse> give(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @Context RoutingContext http) {
        GroupKey group = ResourceNames.group(namespace, groupName);
        // checked here, because nothing is proposed if all of them have already ended
        IdempotencyKeys.check(RequestHeaders.single(http.request(), IdempotencyKeys.HEADER));
        EvidenceRequest request = CollectedBody.json(http, EvidenceRequest.class);
        List<EvidenceValidation.Ended> ended = EvidenceValidation.ended(request);
        boolean byPerson = Boolean.TRUE.equals(request.byPerson());
        CompletableFuture<Void> checked =
                byPerson ? requireNoAnswer(group, ended) : CompletableFuture.completedFuture(null);
        return checked.thenCompose(_ -> removals.remove(http, group, state -> {
                    List<Command.Removal> targets = targets(state, group, ended, byPerson ? "person" : "kubelet");
                    if (byPerson) {
                        requireSilence(state, targets);
                    }
                    return targets;
                }))
                .thenApply(EvidenceResponse::new);
    }

    @POST
    @Path("/evidence:look")
    @Consumes(MediaType.APPLICATION_JSON)
    @Operation(
            operationId = "lookAtPods",
            summary = "Check members' pods",
            description = "For an operator that has seen containers end, but does not know whether they run again. The"
                    + " node checks each pod. If no container of the member is running, its membership ends at once;"
                    + " all of these end in one view. If one is running again, the membership ends when its lease"
                    + " expires. If the containers are still those that joined, the member stays.")
    @RequestBody(required = true, content = @Content(schema = @Schema(implementation = EvidenceRequest.class)))
    @APIResponse(
            responseCode = "200",
            description = "How many memberships ended, or will end when their leases expire",
            content = @Content(schema = @Schema(implementation = EvidenceResponse.class)))
    @APIResponse(responseCode = "404", ref = "NotFound")
    public CompletionStage<EvidenceResponse> checkPods(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @Context RoutingContext http) {
        GroupKey group = ResourceNames.group(namespace, groupName);
        IdempotencyKeys.check(RequestHeaders.single(http.request(), IdempotencyKeys.HEADER));
        return runs.checkPods(group, EvidenceValidation.ended(CollectedBody.json(http, EvidenceRequest.class)))
                .thenApply(EvidenceResponse::new);
    }

    private CompletableFuture<Void> requireNoAnswer(GroupKey group, List<EvidenceValidation.Ended> ended) {
        return reads.readLatest(state -> ended.stream()
                        .flatMap(one -> state
                                .member(group, one.memberId())
                                .filter(member -> member.incarnation() == one.incarnation())
                                .stream())
                        .toList())
                .thenCompose(members -> CompletableFuture.allOf(members.stream()
                        .map(member -> tracker.probe(group, member).thenAcceptAsync(answer -> {
                            if (answer != Availability.SILENT) {
                                throw Problems.conflict(
                                        "still-answering",
                                        member.memberId() + " is not missing heartbeats, so it stays");
                            }
                        }))
                        .toArray(CompletableFuture[]::new)));
    }

    private void requireSilence(MembershipState state, List<Command.Removal> targets) {
        Set<Long> silent = tracker.silentMembers(state, System.nanoTime()).stream()
                .map(one -> one.member().incarnation())
                .collect(Collectors.toSet());
        for (Command.Removal target : targets) {
            if (!silent.contains(target.incarnation())) {
                throw Problems.conflict(
                        "still-answering",
                        target.memberId()
                                + " is not missing heartbeats, so it stays. If it has only just stopped, try again in "
                                + Durations.text(
                                        2 * state.policy(target.group()).intervalMillis()));
            }
        }
    }

    private static List<Command.Removal> targets(
            MembershipState state, GroupKey group, List<EvidenceValidation.Ended> ended, String source) {
        return ended.stream()
                .flatMap(one -> state
                        .member(group, one.memberId())
                        .filter(member -> member.incarnation() == one.incarnation())
                        .map(member -> target(group, member, one, source))
                        .stream())
                .toList();
    }

    private static Command.Removal target(
            GroupKey group, Member member, EvidenceValidation.Ended ended, String source) {
        return new Command.Removal(
                group,
                member.spec().memberId(),
                member.incarnation(),
                member.assignmentEpoch(),
                ended.failed() ? LeaveReason.CRASHED : LeaveReason.LEFT,
                new Evidence(-1, List.of(new Evidence.Probe(ended.by(), source, ended.detail())), Map.of()));
    }
}
