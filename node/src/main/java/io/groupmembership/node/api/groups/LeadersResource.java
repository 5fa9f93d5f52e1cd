package io.groupmembership.node.api.groups;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeaderTerm;
import io.groupmembership.membership.MemberChangeType;
import io.groupmembership.membership.RemovalRecord;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.http.request.QueryParameters;
import io.groupmembership.node.http.request.ResourceNames;
import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.node.http.response.LargeResponses;
import io.groupmembership.protocol.api.LeadRequest;
import io.groupmembership.protocol.api.LeadResponse;
import io.groupmembership.protocol.api.Leaders;
import io.groupmembership.protocol.api.RemovalReason;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.time.Instant;
import java.util.HashMap;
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

/** Serves the history of a group's leaders, and requests to transfer the lead. */
@Path("/v1/namespaces/{namespace}/groups/{group}/leaders")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "groups")
public class LeadersResource {
    /** The estimated heap size of one term in the response, including its strings. */
    private static final int TERM_BYTES = 512;

    private final StateReader reads;
    private final JsonBodyEncoder bodies;
    private final LeadTransferHandler moves;

    LeadersResource(StateReader reads, JsonBodyEncoder bodies, LeadTransferHandler moves) {
        this.moves = moves;
        this.reads = reads;
        this.bodies = bodies;
    }

    @GET
    @Operation(
            operationId = "getLeaders",
            summary = "Who led a group, when, and why that ended",
            description =
                    "The newest first. The cluster keeps up to 1,000 terms of a group," + " and 20,000 of all groups.")
    @Parameter(
            name = "at",
            in = ParameterIn.QUERY,
            description = "Only the term at this time, RFC 3339; none if nobody led then, or the record begins later",
            schema = @Schema(type = SchemaType.STRING, format = "date-time"))
    @Parameter(
            name = "brief",
            in = ParameterIn.QUERY,
            description = "Leave out the details of removals. The right to read the group is then enough",
            schema = @Schema(type = SchemaType.BOOLEAN))
    @APIResponse(
            responseCode = "200",
            description = "The terms",
            content = @Content(schema = @Schema(implementation = Leaders.class)))
    @APIResponse(responseCode = "404", ref = "NotFound")
    public CompletionStage<Response> leaders(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @Context RoutingContext http) {
        GroupKey group = ResourceNames.group(namespace, groupName);
        Optional<Long> at = RemovalsResource.millis(http, "at");
        boolean brief = QueryParameters.isTrue(http, "brief");
        return LargeResponses.of(
                http,
                reads.read(http, state -> leaders(state, group, at, brief)).thenCompose(found -> {
                    Leaders leaders = found.orElseThrow(() -> GroupResource.unknown(group));
                    return bodies.unshared(
                            http,
                            leaders.terms().size(),
                            TERM_BYTES,
                            json -> StrictJson.mapper().writeValue(json, leaders));
                }));
    }

    @POST
    @Consumes(MediaType.APPLICATION_JSON)
    @Operation(
            operationId = "moveLead",
            summary = "Move the lead to a member",
            description = "The member becomes next in line, and the leader is asked to hand over. It keeps the lead"
                    + " until its application has stopped leading. Nobody loses traffic or shards. Naming the leader"
                    + " withdraws a request that its agent has not seen. A member that is silent, stopping or disconnected"
                    + " is refused.")
    @RequestBody(required = true, content = @Content(schema = @Schema(implementation = LeadRequest.class)))
    @APIResponse(
            responseCode = "200",
            description = "The member leads, or is next",
            content = @Content(schema = @Schema(implementation = LeadResponse.class)))
    @APIResponse(responseCode = "404", ref = "NotFound")
    @APIResponse(responseCode = "409", ref = "Conflict")
    public CompletionStage<LeadResponse> moveLead(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @Context RoutingContext http) {
        return moves.move(http, ResourceNames.group(namespace, groupName));
    }

    private static Optional<Leaders> leaders(MembershipState state, GroupKey group, Optional<Long> at, boolean brief) {
        if (state.changedAtMillis(group).isEmpty()) {
            return Optional.empty();
        }
        Map<Long, RemovalRecord> removals = new HashMap<>();
        if (!brief) {
            state.removals(Optional.of(group), Long.MIN_VALUE)
                    .forEach(removal -> removals.put(removal.incarnation(), removal));
        }
        List<Leaders.Term> terms = state.terms(group).reversed().stream()
                .filter(term -> at.map(term::includes).orElse(true))
                .map(term -> term(term, Optional.ofNullable(removals.get(term.incarnation()))))
                .toList();
        return Optional.of(new Leaders(true, terms));
    }

    private static Leaders.Term term(LeaderTerm term, Optional<RemovalRecord> removal) {
        LeaderTerm.End end = term.end();
        return new Leaders.Term(
                term.memberId(),
                term.token(),
                term.view() == LeaderTerm.EARLIER ? null : term.view(),
                Instant.ofEpochMilli(term.sinceMillis()).toString(),
                end == null
                        ? null
                        : new Leaders.TermEnd(
                                end.view(),
                                Instant.ofEpochMilli(end.atMillis()).toString(),
                                end.reason().word(),
                                end.reason().phrase(1) + evidence(removal, end.reason())));
    }

    /** Returns the details of a removal, or "" if they add nothing to the reason or are no longer on record. */
    private static String evidence(Optional<RemovalRecord> record, MemberChangeType reason) {
        return record.filter(removal -> reason == MemberChangeType.CRASHED
                        || reason == MemberChangeType.EVICTED
                        || (reason == MemberChangeType.LEFT
                                && removal.evidence().command().isPresent()))
                .map(removal -> ": " + RemovalReason.of(GroupResource.removal(removal, false)))
                .orElse("");
    }
}
