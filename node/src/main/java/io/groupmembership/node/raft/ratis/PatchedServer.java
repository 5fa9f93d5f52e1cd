package io.groupmembership.node.raft.ratis;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Stands in front of Ratis's server, for the patches that must run around the handling of a request. An
 * interceptor of gRPC can't do that, because it neither sees a request together with its reply, nor may delay one.
 */
final class PatchedServer implements InvocationHandler {
    private final RaftServer server;
    private final EarlyConfirmationPatch confirmations = new EarlyConfirmationPatch();
    private final AtomicInteger appendsInFlight = new AtomicInteger();

    PatchedServer(RaftServer server) {
        this.server = server;
    }

    RaftServer asServer() {
        return (RaftServer)
                Proxy.newProxyInstance(PatchedServer.class.getClassLoader(), new Class<?>[] {RaftServer.class}, this);
    }

    EarlyConfirmationPatch confirmations() {
        return confirmations;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        try {
            return switch (method.getName()) {
                case "submitClientRequestAsync" ->
                    SameThreadRequests.submitForPeer(server, (RaftClientRequest) arguments[0]);
                case "transferLeadershipAsync", "setConfigurationAsync" ->
                    SameThreadRequests.administer(server, (RaftClientRequest) arguments[0]);
                case "appendEntriesAsync" -> append((AppendEntriesRequestProto) arguments[0]);
                case "installSnapshot" -> install((InstallSnapshotRequestProto) arguments[0]);
                default -> method.invoke(server, arguments);
            };
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        Optional<RaftServer.Division> found = Divisions.of(server, request.getServerRequest());
        if (found.isEmpty()) {
            return server.appendEntriesAsync(request);
        }
        RaftServer.Division division = found.get();
        return handle(division, request.getLeaderTerm(), isAccepted -> {
                    if (!isAccepted) {
                        return server.appendEntriesAsync(request);
                    }
                    DivergenceCheck.check(division, request);
                    CompletableFuture<AppendEntriesReplyProto> reply = confirmations.append(division, request);
                    appendsInFlight.incrementAndGet();
                    return reply.whenComplete((_, _) -> appendsInFlight.decrementAndGet());
                })
                .thenApply(reply -> LateAppendPatch.refuseIfDeposed(division, request, reply));
    }

    private InstallSnapshotReplyProto install(InstallSnapshotRequestProto chunk) throws IOException {
        Optional<RaftServer.Division> found = Divisions.of(server, chunk.getServerRequest());
        if (found.isEmpty()) {
            return server.installSnapshot(chunk);
        }
        RaftServer.Division division = found.get();
        // this wait may be long, so it leaves the lock to others
        EarlySnapshotPatch.awaitApplied(division, () -> false);
        return handle(division, chunk.getLeaderTerm(), isAccepted -> {
            if (isAccepted) {
                DivergenceCheck.check(division, chunk);
                EarlySnapshotPatch.awaitApplied(division, () -> appendsInFlight.get() > 0);
            }
            InstallSnapshotRequestProto safe =
                    StaleSnapshotPatch.withoutStaleConfiguration(division, chunk, isAccepted);
            if (isAccepted) {
                SnapshotInstallationPatch.prepare(division, safe);
            }
            return server.installSnapshot(safe);
        });
    }

    private static <T> T handle(RaftServer.Division division, long leaderTerm, LateAppendPatch.Handler<T> handler)
            throws IOException {
        return LateAppendPatch.handle(division, leaderTerm, isAccepted -> {
            T reply = handler.handle(isAccepted);
            JoiningNodePatch.standOnlyIfAdmitted(division);
            return reply;
        });
    }
}
