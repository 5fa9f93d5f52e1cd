package io.groupmembership.node.api.groups;

import com.fasterxml.jackson.core.JsonGenerator;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.RemovalRecord;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.QueryParameters;
import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.node.http.response.LargeResponses;
import io.groupmembership.protocol.api.Removal;
import io.groupmembership.protocol.api.RemovalReason;
import io.groupmembership.protocol.api.Removals;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/** Lists the members that were removed from any group. {@link GroupResource} uses it for a single group. */
@ApplicationScoped
@Path("/v1/removals")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "groups")
public class RemovalsResource {
    private final StateReader reads;
    private final JsonBodyEncoder bodies;

    RemovalsResource(StateReader reads, JsonBodyEncoder bodies) {
        this.reads = reads;
        this.bodies = bodies;
    }

    @GET
    @Operation(
            operationId = "getAllRemovals",
            summary = "Who left, when and why, in all groups",
            description =
                    "The newest first. The cluster keeps the latest 20,000, and the last one of each member without an"
                            + " agent.")
    @Parameter(
            name = "since",
            in = ParameterIn.QUERY,
            description = "Only removals from this time on, RFC 3339",
            schema = @Schema(type = SchemaType.STRING, format = "date-time"))
    @APIResponse(
            responseCode = "200",
            description = "The removals",
            content = @Content(schema = @Schema(implementation = Removals.class)))
    public CompletionStage<Response> all(@Context RoutingContext http) {
        return removals(http, Optional.empty());
    }

    /** @param group empty for all groups */
    CompletionStage<Response> removals(RoutingContext http, Optional<GroupKey> group) {
        long sinceMillis = millis(http, "since").orElse(Long.MIN_VALUE);
        return LargeResponses.of(
                http,
                reads.read(http, state -> state.removals(group, sinceMillis))
                        .thenCompose(records -> bodies.unshared(
                                http, records.size(), JsonBodyEncoder.REFERENCE_BYTES, json -> write(json, records))));
    }

    static Optional<Long> millis(RoutingContext http, String parameter) {
        try {
            return QueryParameters.single(http, parameter).map(Instant::parse).map(Instant::toEpochMilli);
        } catch (DateTimeException | ArithmeticException e) {
            throw Problems.invalidParameter(parameter, "must be a time in UTC, as in 2026-01-31T12:00:00Z");
        }
    }

    /** Writes {@link Removals} one by one: all of them as objects would take megabytes. */
    private static void write(JsonGenerator json, List<RemovalRecord> records) throws IOException {
        json.writeStartObject();
        json.writeArrayFieldStart("removals");
        for (RemovalRecord record : records) {
            StrictJson.mapper().writeValue(json, removed(record));
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private static Removals.Removed removed(RemovalRecord record) {
        Removal removal = GroupResource.removal(record, false);
        return new Removals.Removed(
                record.group().namespace(),
                record.group().name(),
                removal.memberId(),
                removal.incarnation(),
                removal.view(),
                removal.reason(),
                removal.removedAt(),
                RemovalReason.of(removal),
                removal.command());
    }
}
