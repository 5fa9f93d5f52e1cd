package io.groupmembership.node.watch;

import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.protocol.api.Streams;
import io.smallrye.common.annotation.NonBlocking;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.util.Comparator;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/** Says which namespaces hold this node's streams. */
@Path("/v1/streams")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "namespaces")
public class StreamsResource {
    private static final int MAX_NAMESPACES = 1_000;

    private final StreamLimiter limiter;
    private final String nodeId;

    StreamsResource(StreamLimiter limiter, NodeIdentity identity) {
        this.limiter = limiter;
        this.nodeId = identity.nodeId();
    }

    @GET
    @Operation(
            operationId = "getStreams",
            summary = "Which namespaces hold this node's streams",
            description =
                    "Each node has its own streams, of watchers and of agents. It answers with or without a majority.")
    @APIResponse(
            responseCode = "200",
            description = "The namespaces",
            content = @Content(schema = @Schema(implementation = Streams.class)))
    @NonBlocking
    public Streams streams() {
        return new Streams(
                nodeId,
                limiter.percentUsed(),
                limiter.countsByNamespace().entrySet().stream()
                        .map(one -> new Streams.Holder(one.getKey(), one.getValue()))
                        .sorted(Comparator.comparingLong(Streams.Holder::streams)
                                .reversed())
                        .limit(MAX_NAMESPACES)
                        .toList());
    }
}
