package io.groupmembership.node.raft.ratis;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;

/**
 * Submits requests on the caller's thread. Ratis's server hands each to another thread and waits for that, which costs
 * two thread switches and frees no thread. It also keeps the streams of other nodes open while a new leader is not ready.
 */
public final class SameThreadRequests {
    private SameThreadRequests() {}

    /** Submits a request that another node has sent. */
    static CompletableFuture<RaftClientReply> submitForPeer(RaftServer server, RaftClientRequest request) {
        return submitInTurn(server, request).thenApply(reply -> withoutNotReadyReason(request, reply));
    }

    /** Submits a request, after its wait in the {@link LargeEntryQueue} if it is a large batch. */
    public static CompletableFuture<RaftClientReply> submitInTurn(RaftServer server, RaftClientRequest request) {
        try {
            return TransportHooks.of(server.getDivision(request.getRaftGroupId()))
                    .largeEntries()
                    .submit(request, () -> submit(server, request));
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(new CompletionException(e));
        }
    }

    public static CompletableFuture<RaftClientReply> submit(RaftServer server, RaftClientRequest request) {
        try {
            return ((RaftClientAsynchronousProtocol) server.getDivision(request.getRaftGroupId()))
                    .submitClientRequestAsync(request);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(new CompletionException(e));
        }
    }

    /**
     * Submits a leadership transfer or a change of the configuration. On Ratis's thread, it could deadlock: it needs the
     * division's lock, and a leader that has removed itself holds that while it waits for its threads to end.
     */
    static CompletableFuture<RaftClientReply> administer(RaftServer server, RaftClientRequest request) {
        try {
            return RatisInternals.administer(server.getDivision(request.getRaftGroupId()), request);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(new CompletionException(e));
        }
    }

    /**
     * Removes the reason from the refusal of a new leader that is still applying its log. Ratis's client would give up
     * its stream for that reason, so each retry would cost both nodes a TLS handshake.
     */
    private static RaftClientReply withoutNotReadyReason(RaftClientRequest request, RaftClientReply reply) {
        return reply.getLeaderNotReadyException() == null ? reply : refusal(request);
    }

    /** Returns a refusal without a reason, after which the client keeps its stream. */
    static RaftClientReply refusal(RaftClientRequest request) {
        return RaftClientReply.newBuilder().setRequest(request).build();
    }
}
