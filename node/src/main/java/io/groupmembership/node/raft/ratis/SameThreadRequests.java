package io.groupmembership.node.raft.ratis;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Submits requests on the caller's thread. Ratis's server hands each to another thread and waits for that, which costs
 * two thread switches and frees no thread. It also keeps the streams of other nodes open while a new leader is not ready.
 */
public record SameThreadRequests(RaftServer server) implements InvocationHandler {
    /** Returns a proxy of the server that submits client requests on the caller's thread. */
    static RaftServer of(RaftServer server) {
        return (RaftServer) Proxy.newProxyInstance(
                SameThreadRequests.class.getClassLoader(),
                new Class<?>[] {RaftServer.class},
                new SameThreadRequests(server));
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

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("submitClientRequestAsync")) {
            RaftClientRequest request = (RaftClientRequest) arguments[0];
            return submitInTurn(server, request).thenApply(reply -> withoutNotReadyReason(request, reply));
        }
        try {
            return method.invoke(server, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
