package io.groupmembership.node.api.groups;

import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.node.http.response.LargeResponses;
import io.groupmembership.node.recent.RecentChanges;
import io.groupmembership.protocol.api.Changes;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** Serves the latest changes of all groups. */
@ApplicationScoped
@Path("/v1/changes")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "groups")
public class ChangesResource {
    private final RecentChanges recent;
    private final JsonBodyEncoder bodies;

    ChangesResource(RecentChanges recent, JsonBodyEncoder bodies) {
        this.recent = recent;
        this.bodies = bodies;
    }

    @GET
    @Operation(
            operationId = "getChanges",
            summary = "The latest changes of all groups",
            description = "Up to 4,096 changes, newest first, as counts; a group's stream says who joined and who left."
                    + " This node answers from its own memory, even without a majority.")
    @APIResponse(
            responseCode = "200",
            description = "The changes",
            content = @Content(schema = @Schema(implementation = Changes.class)))
    public CompletionStage<Response> changes(@Context RoutingContext http) {
        return of(http, GroupScope.CLUSTER);
    }

    CompletionStage<Response> of(RoutingContext http, GroupScope scope) {
        List<RecentChanges.Change> all = recent.newestFirst();
        String forgottenBefore = forgottenBefore(all);
        List<RecentChanges.Change> changes =
                all.stream().filter(change -> scope.includes(change.group())).toList();
        return LargeResponses.of(
                http,
                bodies.unshared(
                        http,
                        changes.size(),
                        JsonBodyEncoder.REFERENCE_BYTES,
                        json -> StrictJson.mapper().writeValue(json, answer(changes, forgottenBefore))));
    }

    private static @Nullable String forgottenBefore(List<RecentChanges.Change> newestFirst) {
        if (newestFirst.size() < RecentChanges.MAX_CHANGES) {
            return null;
        }
        return Instant.ofEpochMilli(newestFirst.reversed().stream()
                        .flatMapToLong(change -> change.atMillis().stream())
                        .findFirst()
                        .orElseGet(System::currentTimeMillis))
                .toString();
    }

    private static Changes answer(List<RecentChanges.Change> changes, @Nullable String forgottenBefore) {
        return new Changes(
                Instant.now().toString(),
                changes.stream().map(ChangesResource::change).toList(),
                forgottenBefore);
    }

    private static Changes.Change change(RecentChanges.Change change) {
        Map<String, Integer> left = new TreeMap<>();
        change.left().forEach((reason, count) -> left.put(reason.word(), count));
        return new Changes.Change(
                change.group().namespace(),
                change.group().name(),
                change.view(),
                change.atMillis().isPresent()
                        ? Instant.ofEpochMilli(change.atMillis().getAsLong()).toString()
                        : null,
                change.leader().orElse(null),
                change.joined(),
                left,
                change.members(),
                change.summary());
    }
}
