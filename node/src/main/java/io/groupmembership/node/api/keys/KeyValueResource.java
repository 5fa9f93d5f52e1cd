package io.groupmembership.node.api.keys;

import io.groupmembership.membership.kv.KvCondition;
import io.groupmembership.membership.kv.KvEntry;
import io.groupmembership.node.api.state.StateReader;
import io.groupmembership.node.http.memory.EncodedBody;
import io.groupmembership.node.http.memory.SharedBuffers;
import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.http.request.EntityTags;
import io.groupmembership.node.http.request.RequestHeaders;
import io.groupmembership.node.http.request.Requester;
import io.groupmembership.node.http.request.ResourceNames;
import io.groupmembership.node.http.response.ResponseCleanup;
import io.groupmembership.protocol.api.KeyVersion;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.impl.BufferImpl;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.headers.Header;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/** The key-value store: linearizable put, get, delete and compare-and-set. */
@Path(KeyValueResource.STORE)
@Tag(name = "kv", description = "A linearizable key-value store; values are raw bytes, up to 512 KiB")
public class KeyValueResource {
    public static final String STORE = "/v1/namespaces/{namespace}/kv";
    public static final String KEY = "/{key:.+}";
    private static final String IF_NONE_MATCH = "If-None-Match";

    /** A connection copies a value of up to this size, which is quicker than sharing it. */
    private static final int COPIED_BYTES = 16 * 1024;

    private final StateReader reads;
    private final KeyWriteHandler writes;
    private final SharedBuffers buffers;

    KeyValueResource(StateReader reads, KeyWriteHandler writes, SharedBuffers buffers) {
        this.buffers = buffers;
        this.reads = reads;
        this.writes = writes;
    }

    @GET
    @Path(KEY)
    @Operation(
            operationId = "getValue",
            summary = "The value of a key",
            description = "The bytes as they were written. The entity tag is the version; each write has a new one."
                    + " With `watch=true`, a stream of the value and its changes.")
    @APIResponse(
            responseCode = "200",
            description = "The value",
            headers = @Header(name = "ETag", description = "The version", schema = @Schema(type = SchemaType.STRING)),
            content =
                    @Content(
                            mediaType = MediaType.APPLICATION_OCTET_STREAM,
                            schema = @Schema(type = SchemaType.STRING, format = "binary")))
    @APIResponse(responseCode = "304", description = "If-None-Match names the version that the key has")
    @APIResponse(responseCode = "404", ref = "NotFound")
    public CompletionStage<Response> get(
            @PathParam("namespace") String namespace, @PathParam("key") String key, @Context RoutingContext http) {
        String storeKey = ResourceNames.storeKey(namespace, key);
        KeyParameters.refuseMistakenConditions(http);
        KvCondition condition =
                EntityTags.condition(Optional.empty(), RequestHeaders.single(http.request(), IF_NONE_MATCH));
        var loop = http.vertx().getOrCreateContext();
        return reads.lookUp(http, state -> state.kv(storeKey)).thenCompose(found -> {
            KvEntry entry = found.orElseThrow(() -> Problems.notFound("key-not-found", "the key does not exist"));
            if (!condition.holds(entry.version())) {
                return CompletableFuture.completedFuture(tagged(Response.notModified(), entry));
            }
            return entry.value().length <= COPIED_BYTES
                    ? CompletableFuture.completedFuture(answer(entry.value(), entry))
                    : CompletableFuture.supplyAsync(
                            () -> answer(shared(storeKey, entry, http), entry),
                            task -> loop.runOnContext(_ -> task.run()));
        });
    }

    private EncodedBody shared(String storeKey, KvEntry entry, RoutingContext http) {
        record Value(String key, long version) {}
        EncodedBody body = buffers.share(
                Requester.namespaceOf(http.request()),
                new Value(storeKey, entry.version()),
                BufferImpl.buffer(Unpooled.wrappedBuffer(entry.value())));
        ResponseCleanup.onEnd(http, body::release);
        return body;
    }

    private static Response answer(Object value, KvEntry entry) {
        return tagged(Response.ok(value, MediaType.APPLICATION_OCTET_STREAM_TYPE), entry);
    }

    private static Response tagged(Response.ResponseBuilder answer, KvEntry entry) {
        return answer.header("ETag", EntityTags.of(entry.version())).build();
    }

    @PUT
    @Path(KEY)
    @Operation(
            operationId = "putValue",
            summary = "Write a value",
            description = "Unconditional by default. `If-None-Match: *` only creates; `If-Match: \"version\"` is a"
                    + " compare-and-set.")
    @RequestBody(
            description = "The value: any bytes of any type",
            content =
                    @Content(
                            mediaType = MediaType.APPLICATION_OCTET_STREAM,
                            schema = @Schema(type = SchemaType.STRING, format = "binary")))
    @APIResponse(
            responseCode = "201",
            description = "The key is new",
            headers = @Header(name = "ETag", description = "The version", schema = @Schema(type = SchemaType.STRING)),
            content =
                    @Content(
                            mediaType = MediaType.APPLICATION_JSON,
                            schema = @Schema(implementation = KeyVersion.class)))
    @APIResponse(
            responseCode = "200",
            description = "The key has a new value",
            headers = @Header(name = "ETag", description = "The version", schema = @Schema(type = SchemaType.STRING)),
            content =
                    @Content(
                            mediaType = MediaType.APPLICATION_JSON,
                            schema = @Schema(implementation = KeyVersion.class)))
    @APIResponse(responseCode = "412", ref = "ConditionFailed")
    @APIResponse(responseCode = "507", ref = "Full")
    public CompletionStage<Response> put(
            @PathParam("namespace") String namespace, @PathParam("key") String key, @Context RoutingContext http) {
        return writes.put(namespace, key, Optional.empty(), http);
    }

    @DELETE
    @Path(KEY)
    @Operation(
            operationId = "deleteValue",
            summary = "Delete a key",
            description = "With `If-Match: \"version\"`, only if the key still has this version.")
    @APIResponse(responseCode = "204", description = "The key is deleted")
    @APIResponse(responseCode = "404", ref = "NotFound")
    @APIResponse(responseCode = "412", ref = "ConditionFailed")
    public CompletionStage<Response> delete(
            @PathParam("namespace") String namespace, @PathParam("key") String key, @Context RoutingContext http) {
        return writes.delete(namespace, key, Optional.empty(), http);
    }
}
