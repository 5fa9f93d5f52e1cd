package io.groupmembership.node.api.keys;

import io.groupmembership.membership.kv.KvEntry;
import io.groupmembership.node.api.groups.JsonBodyEncoder;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.QueryParameters;
import io.groupmembership.node.http.request.ResourceNames;
import io.groupmembership.node.http.request.StrictJson;
import io.groupmembership.node.http.response.LargeResponses;
import io.groupmembership.protocol.Names;
import io.groupmembership.protocol.api.Keys;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/** Lists the keys of a namespace, page by page. */
@Path("/v1/namespaces/{namespace}/kv")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "kv")
public class KeyListResource {
    /** The size of a page. It is limited because no log entry is applied while the keys are collected. */
    public static final int MAX_KEYS = 1_000;

    /** The limit on the total size of the values in a page. Even the largest value fits. */
    private static final int MAX_VALUE_BYTES = 1024 * 1024;

    /** The estimated heap size of one key that was found. */
    private static final int FOUND_BYTES = 32;

    private final StateReader reads;
    private final JsonBodyEncoder bodies;

    KeyListResource(StateReader reads, JsonBodyEncoder bodies) {
        this.bodies = bodies;
        this.reads = reads;
    }

    @GET
    @Operation(
            operationId = "getKeys",
            summary = "The keys of a namespace",
            description = "In order, 1,000 at most. Use `after` to get the next ones. With `watch=true`, a stream of"
                    + " the values and their changes.")
    @Parameter(
            name = "values",
            in = ParameterIn.QUERY,
            description = "`true` adds the values, up to 1 MiB in one answer",
            schema = @Schema(type = SchemaType.BOOLEAN))
    @Parameter(
            name = "prefix",
            in = ParameterIn.QUERY,
            description = "The prefix of the keys; all keys of the namespace if absent",
            schema = @Schema(type = SchemaType.STRING))
    @Parameter(
            name = "after",
            in = ParameterIn.QUERY,
            description = "The last key of the previous answer",
            schema = @Schema(type = SchemaType.STRING))
    @APIResponse(
            responseCode = "200",
            description = "The keys",
            content = @Content(schema = @Schema(implementation = Keys.class)))
    public CompletionStage<Response> keys(@PathParam("namespace") String name, @Context RoutingContext http) {
        String namespace = ResourceNames.namespace(name) + "/";
        String prefix = KeyParameters.prefix(http);
        String after = QueryParameters.single(http, "after").orElse("");
        boolean values = QueryParameters.isTrue(http, "values");
        if (!after.isEmpty()) {
            Names.keyProblem(after).ifPresent(phrase -> {
                throw Problems.invalidParameter("after", phrase);
            });
        }
        return LargeResponses.of(
                http,
                reads.read(
                                http,
                                state -> state.keys(
                                        namespace + prefix, after.isEmpty() ? "" : namespace + after, MAX_KEYS + 1))
                        .thenCompose(found -> bodies.unshared(
                                http,
                                found.size() + (values ? JsonBodyEncoder.itemsOf(valueBytes(found)) : 0),
                                FOUND_BYTES,
                                json -> StrictJson.mapper().writeValue(json, page(name, found, values)))));
    }

    /** Returns about how many bytes of values the page has. */
    private static long valueBytes(List<Map.Entry<String, KvEntry>> found) {
        return Math.min(
                MAX_VALUE_BYTES,
                found.stream().mapToLong(one -> one.getValue().value().length).sum());
    }

    private static Keys page(String namespace, List<Map.Entry<String, KvEntry>> found, boolean values) {
        List<Keys.Key> keys = new ArrayList<>();
        long valueBytes = 0;
        for (Map.Entry<String, KvEntry> one : found) {
            String key = one.getKey().substring(namespace.length() + 1);
            KvEntry entry = one.getValue();
            valueBytes += entry.value().length;
            if (keys.size() == MAX_KEYS || (values && valueBytes > MAX_VALUE_BYTES)) {
                break;
            }
            keys.add(
                    values
                            ? Keys.Key.withValue(key, entry.version(), entry.value())
                            : new Keys.Key(key, entry.version(), entry.value().length, null, null));
        }
        return new Keys(namespace, keys, keys.size() < found.size());
    }
}
