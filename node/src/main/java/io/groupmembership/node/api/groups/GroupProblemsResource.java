package io.groupmembership.node.api.groups;

import io.groupmembership.node.api.state.FairScheduler;
import io.groupmembership.node.http.request.Requester;
import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.node.http.response.LargeResponses;
import io.groupmembership.node.recent.GroupProblemTracker;
import io.groupmembership.protocol.api.GroupProblems;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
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

/** Lists the groups whose leader or shards are not working, with the reasons. */
@ApplicationScoped
@Path("/v1/problems")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "groups")
public class GroupProblemsResource {

    private static final int MAX_PROBLEMS = 1_000;

    /** The estimated heap size of one problem in the response. */
    private static final int PROBLEM_BYTES = 512;

    private final GroupProblemTracker problems;
    private final JsonBodyEncoder bodies;

    private final FairScheduler scheduler;

    GroupProblemsResource(GroupProblemTracker problems, JsonBodyEncoder bodies, FairScheduler scheduler) {
        this.scheduler = scheduler;
        this.problems = problems;
        this.bodies = bodies;
    }

    @GET
    @Operation(
            operationId = "getProblems",
            summary = "The groups whose leader or shards don't work, and why",
            description = "Includes pending moves. It is what the answering node knows, with or without a majority.")
    @APIResponse(
            responseCode = "200",
            description = "The problems, the first 1,000 of them",
            content = @Content(schema = @Schema(implementation = GroupProblems.class)))
    public CompletionStage<Response> problems(@Context RoutingContext http) {
        return of(http, GroupScope.CLUSTER);
    }

    CompletionStage<Response> of(RoutingContext http, GroupScope scope) {
        return LargeResponses.of(
                http,
                scheduler
                        .submit(
                                Requester.of(http),
                                () -> problems.all().stream()
                                        .filter(one -> scope.includes(one.namespace()))
                                        .toList())
                        .thenApply(all -> new GroupProblems(
                                all.size(), all.stream().limit(MAX_PROBLEMS).toList()))
                        .thenCompose(answer -> bodies.unshared(
                                http,
                                answer.problems().size(),
                                PROBLEM_BYTES,
                                json -> StrictJson.mapper().writeValue(json, answer))));
    }
}
