package io.groupmembership.node.api.namespaces;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.state.NamespaceUsageReader;
import io.groupmembership.node.api.state.Refusals;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.api.state.StateWriter;
import io.groupmembership.node.http.request.QueryParameters;
import io.groupmembership.node.http.request.ResourceNames;
import io.groupmembership.protocol.api.Namespaces;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/** Lists and deletes the namespaces that have data. */
@Path("/v1/namespaces")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "namespaces")
public class NamespacesResource {
    private final StateReader reads;
    private final StateWriter writes;

    NamespacesResource(StateReader reads, StateWriter writes) {
        this.reads = reads;
        this.writes = writes;
    }

    @GET
    @Operation(
            operationId = "listNamespaces",
            summary = "How much each namespace uses",
            description = "The namespaces that have groups or keys, by name, with the limits that apply to them.")
    @Parameter(
            name = "after",
            in = ParameterIn.QUERY,
            description = "`next` of the previous page",
            schema = @Schema(type = SchemaType.STRING))
    @APIResponse(
            responseCode = "200",
            description = "Up to 1,000 namespaces",
            content = @Content(schema = @Schema(implementation = Namespaces.class)))
    public CompletionStage<Namespaces> list(@Context RoutingContext http) {
        String after = QueryParameters.single(http, "after").orElse("");
        return reads.read(http, state -> new NamespaceUsageReader(state).page(after));
    }

    @DELETE
    @Path("/{namespace}")
    @Operation(
            operationId = "deleteNamespace",
            summary = "Delete all groups and keys of a namespace",
            description = "Nothing is deleted while the namespace has members. Its limits and removals stay on record."
                    + " If its name is used again, tokens, view numbers and versions continue above the earlier ones.")
    @Parameter(
            name = "evict",
            in = ParameterIn.QUERY,
            description = "`true` evicts its members; those with a lease stay until it has expired",
            schema = @Schema(type = SchemaType.BOOLEAN))
    @APIResponse(responseCode = "204", description = "The namespace has no data any more")
    @APIResponse(
            responseCode = "202",
            description = "This is left: repeat the request, with a new Idempotency-Key if it had one",
            content = @Content(schema = @Schema(implementation = Namespaces.Usage.class)))
    @APIResponse(responseCode = "404", ref = "NotFound")
    @APIResponse(responseCode = "409", ref = "Conflict")
    public CompletionStage<Response> delete(@PathParam("namespace") String namespace, @Context RoutingContext http) {
        Command.DeleteNamespace delete =
                new Command.DeleteNamespace(ResourceNames.namespace(namespace), QueryParameters.isTrue(http, "evict"));
        return writes.propose(http, List.of(namespace), digest -> digest.add(delete.toString()), delete)
                .thenAccept(Refusals::requireAccepted)
                .thenCompose(_ -> reads.readLatest(state -> {
                    NamespaceUsageReader meter = new NamespaceUsageReader(state);
                    return meter.hasData(namespace)
                            ? Response.accepted(meter.describe(namespace))
                            : Response.noContent();
                }))
                .thenApply(Response.ResponseBuilder::build);
    }
}
