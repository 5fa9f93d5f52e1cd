package io.groupmembership.node.api.groups;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.ShardMap;
import io.groupmembership.membership.ShardSummary;
import io.groupmembership.node.api.state.Refusals;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.api.state.StateWriter;
import io.groupmembership.node.http.auth.HeartbeatKeyAccess;
import io.groupmembership.node.http.body.CollectedBody;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.IncarnationParameters;
import io.groupmembership.node.http.request.QueryParameters;
import io.groupmembership.node.http.request.ResourceNames;
import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.node.http.response.LargeResponses;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.protocol.api.ShardReport;
import io.groupmembership.protocol.api.ShardSettings;
import io.groupmembership.protocol.api.ShardTable;
import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.ShardList;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
import org.jspecify.annotations.Nullable;

/** Serves the shards of a group. {@code WatchRoutes} serves the stream of a member's own shards. */
@Path("/v1/namespaces/{namespace}/groups/{group}")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "shards", description = "Work that is divided among the members of a group")
public class ShardsResource {
    /** The estimated heap size of one member that takes shards, or of the current and next owners of 16 shards. */
    private static final int ITEM_BYTES = 256;

    private final StateReader reads;
    private final StateWriter writes;
    private final JsonBodyEncoder bodies;
    private final HeartbeatKeyAccess outage;

    ShardsResource(StateReader reads, StateWriter writes, JsonBodyEncoder bodies, HeartbeatKeyAccess outage) {
        this.outage = outage;
        this.reads = reads;
        this.writes = writes;
        this.bodies = bodies;
    }

    @GET
    @Path("/shards")
    @Operation(
            operationId = "getShards",
            summary = "Who owns which shard",
            description = "A key's shard is the first four bytes of SHA-256 of its UTF-8, unsigned and big-endian,"
                    + " modulo `count`. A group without shards has the count 0.")
    @Parameter(
            name = "summary",
            in = ParameterIn.QUERY,
            description = "`true` leaves out the owners",
            schema = @Schema(type = SchemaType.BOOLEAN))
    @APIResponse(
            responseCode = "200",
            description = "The table",
            content = @Content(schema = @Schema(implementation = ShardTable.class)))
    public CompletionStage<Response> shards(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @Context RoutingContext http) {
        GroupKey group = ResourceNames.group(namespace, groupName);
        if (QueryParameters.isTrue(http, "summary")) {
            return reads.read(http, state -> state.shardSummary(group).orElse(ShardSummary.NONE))
                    .thenApply(summary -> Response.ok(summary.describe(System.currentTimeMillis(), null))
                            .build());
        }
        return LargeResponses.of(
                http,
                reads.read(http, state -> state.shards(group).orElse(ShardMap.NONE))
                        .thenCompose(map -> bodies.unshared(
                                http,
                                map.summary().takers().size() + map.summary().count() / 16,
                                ITEM_BYTES,
                                json -> StrictJson.mapper()
                                        .writeValue(json, map.describe(System.currentTimeMillis())))));
    }

    @PUT
    @Path("/shards")
    @Consumes(MediaType.APPLICATION_JSON)
    @Operation(
            operationId = "putShards",
            summary = "Set the number of shards",
            description = "Another count maps keys to other shards, so it applies only after all owners have released"
                    + " theirs. The count 0 ends sharding.")
    @RequestBody(required = true, content = @Content(schema = @Schema(implementation = ShardSettings.class)))
    @APIResponse(
            responseCode = "200",
            description = "The new settings",
            content = @Content(schema = @Schema(implementation = ShardSettings.class)))
    @APIResponse(responseCode = "409", ref = "Conflict")
    @APIResponse(responseCode = "507", ref = "Full")
    public CompletionStage<ShardSettings> putShards(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @Context RoutingContext http) {
        GroupKey group = ResourceNames.group(namespace, groupName);
        ShardSettings settings = CollectedBody.json(http, ShardSettings.class);
        int count = upTo("count", settings.count(), Limits.SHARDS);
        return writes.propose(
                        http,
                        List.of(namespace, groupName, "shards"),
                        digest -> digest.add(count),
                        new Command.PutShards(group, count))
                .thenAccept(Refusals::requireAccepted)
                .thenApply(_ -> settings);
    }

    @POST
    @Path("/members/{memberId}/shards")
    @Consumes(MediaType.APPLICATION_JSON)
    @Operation(
            operationId = "reportShards",
            summary = "Ask for shards, or release some",
            description = "For agents. A release lets the next owner start at once, so send it only after all work on"
                    + " the shard has stopped.")
    @Parameter(
            name = "incarnation",
            in = ParameterIn.QUERY,
            required = true,
            schema = @Schema(type = SchemaType.INTEGER, format = "int64", minimum = "1"))
    @RequestBody(required = true, content = @Content(schema = @Schema(implementation = ShardReport.class)))
    @APIResponse(responseCode = "204", description = "The report is applied")
    @APIResponse(responseCode = "404", ref = "NotFound")
    @APIResponse(responseCode = "409", ref = "Conflict")
    public CompletionStage<Response> report(
            @PathParam("namespace") String namespace,
            @PathParam("group") String groupName,
            @PathParam("memberId") String memberId,
            @Context RoutingContext http) {
        ShardReport report = CollectedBody.json(http, ShardReport.class);
        Command.ReportShards requested = new Command.ReportShards(
                ResourceNames.group(namespace, groupName),
                ResourceNames.memberId(memberId),
                IncarnationParameters.required(http),
                upTo("capacity", report.capacity(), Limits.SHARDS),
                grants(Objects.requireNonNullElse(report.released(), List.of())),
                Optional.ofNullable(report.failures()).map(ShardsResource::failures));
        return (HeartbeatKeyAccess.isByHeartbeatKey(http)
                        ? restrictToReleases(http, requested)
                        : CompletableFuture.completedFuture(requested))
                .thenCompose(command -> writes.propose(
                        http,
                        List.of(namespace, groupName, "members", memberId, "shards"),
                        digest -> digest.add(requested.toString()),
                        command))
                .thenAccept(Refusals::requireAccepted)
                .thenApply(_ -> Response.noContent().build());
    }

    /**
     * Restricts a report that was admitted by a heartbeat key, which may not raise the capacity. Its releases still
     * apply, because other members wait for them.
     */
    private CompletableFuture<Command.ReportShards> restrictToReleases(
            RoutingContext http, Command.ReportShards requested) {
        return reads.readLatest(
                        state -> state.shardsOf(requested.group(), requested.memberId(), requested.incarnation()))
                .thenApply(list -> {
                    int capacity = Math.min(
                            requested.capacity(), list.orElse(ShardList.NONE).capacity());
                    outage.checkBody(
                            http,
                            capacity == requested.capacity()
                                    || !requested.released().isEmpty());
                    return new Command.ReportShards(
                            requested.group(),
                            requested.memberId(),
                            requested.incarnation(),
                            capacity,
                            requested.released(),
                            requested.failures());
                });
    }

    private static List<Grant> grants(List<ShardReport.@Nullable Released> released) {
        if (released.size() > Limits.SHARDS) {
            throw Problems.invalidField("released", "must have at most " + Limits.SHARDS + " entries");
        }
        List<Grant> grants = new ArrayList<>();
        for (ShardReport.Released one : released) {
            String field = "released[" + grants.size() + "]";
            if (one == null || one.token() == null || one.token() < 1) {
                throw Problems.invalidField(field + ".token", "must be a positive integer");
            }
            grants.add(new Grant(upTo(field + ".shard", one.shard(), Limits.SHARDS - 1), one.token()));
        }
        return grants;
    }

    private static List<ShardFailure> failures(List<ShardReport.@Nullable FailedShard> failed) {
        if (failed.size() > ShardFailure.MAX) {
            throw Problems.invalidField("failures", "must have at most " + ShardFailure.MAX + " entries");
        }
        Map<Integer, ShardFailure> failures = new LinkedHashMap<>();
        for (ShardReport.FailedShard one : failed) {
            String field = "failures[" + failures.size() + "]";
            if (one == null) {
                throw Problems.invalidField(field, "is required");
            }
            ShardFailure failure = new ShardFailure(
                    upTo(field + ".shard", one.shard(), Limits.SHARDS - 1),
                    upTo(field + ".exitCode", one.exitCode(), ShardFailure.LAST_EXIT_CODE),
                    Boolean.TRUE.equals(one.avoided()));
            if (failures.put(failure.shard(), failure) != null) {
                throw Problems.invalidField(field + ".shard", "is listed twice");
            }
        }
        return List.copyOf(failures.values());
    }

    private static int upTo(String field, @Nullable Integer number, int max) {
        if (number == null || number < 0 || number > max) {
            throw Problems.invalidField(field, number == null ? "is required" : "must be 0 to " + max);
        }
        return number;
    }
}
