package io.groupmembership.node.api.groups;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.availability.UnavailableMembers;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.recent.AvailabilityTracker;
import io.groupmembership.protocol.api.SilentMembers;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.concurrent.CompletionStage;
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

    private final StateReader reads;
    private final AvailabilityTracker tracker;

    SilentMembersResource(StateReader reads, AvailabilityTracker tracker) {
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
    public CompletionStage<SilentMembers> silent() {
        return reads.readLocal(state -> tracker.silentMembers(state, System.nanoTime()))
                .thenApply(SilentMembersResource::answer);
    }

    /** Returns the silent members of one group, for {@link GroupResource}. */
    CompletionStage<SilentMembers> of(GroupKey group) {
        return reads.readLocal(state -> tracker.silentMembers(state, System.nanoTime()))
                .thenApply(all -> answer(all.stream()
                        .filter(one -> one.member().group().equals(group))
                        .toList()));
    }

    private static SilentMembers answer(List<UnavailableMembers.Report> missing) {
        return new SilentMembers(
                missing.size(),
                missing.stream()
                        .sorted(UnavailableMembers.Report.ORDER)
                        .limit(MAX_MEMBERS)
                        .map(one -> new SilentMembers.Silent(
                                one.member().group().namespace(),
                                one.member().group().name(),
                                one.member().memberId(),
                                one.member().incarnation(),
                                one.monitor(),
                                one.rounds(),
                                one.policy().misses()))
                        .toList());
    }
}
