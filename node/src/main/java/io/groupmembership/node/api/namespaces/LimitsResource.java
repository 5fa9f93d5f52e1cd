package io.groupmembership.node.api.namespaces;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.NamespaceLimitSetting;
import io.groupmembership.membership.state.NamespaceUsageReader;
import io.groupmembership.node.api.state.Refusals;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.api.state.StateWriter;
import io.groupmembership.node.http.body.CollectedBody;
import io.groupmembership.node.http.request.RequestId;
import io.groupmembership.protocol.api.NamespaceLimits;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the limits of namespaces. The path is outside any namespace, so that no right within one can raise them. */
@Path("/v1/limits")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "namespaces")
public class LimitsResource {
    private static final Logger LOG = LoggerFactory.getLogger(LimitsResource.class);

    private final StateReader reads;
    private final StateWriter writes;

    LimitsResource(StateReader reads, StateWriter writes) {
        this.reads = reads;
        this.writes = writes;
    }

    @GET
    @Operation(
            operationId = "getLimits",
            summary = "The limits of namespaces",
            description = "Each limit of a namespace is its own, or else the default, or else there is none.")
    @APIResponse(
            responseCode = "200",
            description = "All limits",
            content = @Content(schema = @Schema(implementation = NamespaceLimits.class)))
    public CompletionStage<NamespaceLimits> limits(@Context RoutingContext http) {
        return reads.read(http, state -> new NamespaceUsageReader(state).limits());
    }

    @POST
    @Consumes(MediaType.APPLICATION_JSON)
    @Operation(
            operationId = "changeLimits",
            summary = "Change some limits of namespaces",
            description = "Changes the limits that the request names; null removes one. Refused while the limits are"
                    + " managed.")
    @RequestBody(required = true, content = @Content(schema = @Schema(implementation = NamespaceLimits.class)))
    @APIResponse(
            responseCode = "200",
            description = "All limits",
            content = @Content(schema = @Schema(implementation = NamespaceLimits.class)))
    @APIResponse(responseCode = "409", ref = "Conflict")
    @APIResponse(responseCode = "507", ref = "Full")
    public CompletionStage<NamespaceLimits> change(@Context RoutingContext http) {
        return put(http, false);
    }

    @PUT
    @Consumes(MediaType.APPLICATION_JSON)
    @Operation(
            operationId = "putLimits",
            summary = "Replace all limits of namespaces",
            description = "For a program that manages the limits, such as the operator. They can't be changed one by"
                    + " one until it puts an empty object.")
    @RequestBody(required = true, content = @Content(schema = @Schema(implementation = NamespaceLimits.class)))
    @APIResponse(
            responseCode = "200",
            description = "All limits",
            content = @Content(schema = @Schema(implementation = NamespaceLimits.class)))
    @APIResponse(responseCode = "409", ref = "Conflict")
    public CompletionStage<NamespaceLimits> replace(@Context RoutingContext http) {
        return put(http, true);
    }

    private CompletionStage<NamespaceLimits> put(RoutingContext http, boolean whole) {
        Command.PutLimits put =
                new Command.PutLimits(whole, LimitValidation.settings(CollectedBody.json(http, NamespaceLimits.class)));
        String requestId = RequestId.of(http);
        return writes.propose(http, List.of("limits"), digest -> digest.add(fingerprintText(put)), put)
                .thenAccept(Refusals::requireAccepted)
                .thenRun(() -> LOG.info("request {} has set limits: {}", requestId, words(put.settings())))
                .thenCompose(_ -> reads.readLatest(state -> new NamespaceUsageReader(state).limits()));
    }

    /** Returns the text that is hashed for the idempotency key. It must be the same on nodes of all releases. */
    static String fingerprintText(Command.PutLimits put) {
        List<String> settings = put.settings().stream()
                .map(one -> "LimitSetting[namespace=%s, limit=%s, max=%s]"
                        .formatted(one.namespace(), one.limit(), one.max()))
                .toList();
        return "PutLimits[whole=" + put.replacesAll() + ", settings=" + settings + "]";
    }

    /**
     * Formats the limits for the log. The audit line can't name them, because it is written before the body is read.
     */
    private static List<String> words(List<NamespaceLimitSetting> settings) {
        return settings.stream()
                .map(one -> (one.namespace().equals(NamespaceLimitSetting.DEFAULTS) ? "(defaults)" : one.namespace())
                        + " " + one.limit().word() + "="
                        + (one.max() == NamespaceLimitSetting.NONE ? "unset" : one.max()))
                .toList();
    }
}
