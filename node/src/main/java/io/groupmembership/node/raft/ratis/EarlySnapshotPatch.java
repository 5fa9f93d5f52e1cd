package io.groupmembership.node.raft.ratis;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds back each chunk of a snapshot until the follower has applied its committed entries.
 *
 * <p>Ratis 3.3.1 writes {@code raft-meta.conf} with each chunk, and from another thread whenever it applies a
 * configuration. So a node that is still applying earlier entries could overwrite the snapshot's configuration with an
 * older one, and would count the wrong peers after its next restart.
 *
 * <p>It must not refuse the chunk at once: a leader up to 0.2.0 would retry without a pause, and run out of memory.
 */
record EarlySnapshotPatch(Supplier<RaftServer> server) implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(EarlySnapshotPatch.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                if (message instanceof InstallSnapshotRequestProto chunk && !awaitApplied(chunk)) {
                    LOG.warn("this node can't accept a snapshot yet, because it is still applying its own log");
                    call.close(Status.UNAVAILABLE.withDescription("it is still applying its own log"), new Metadata());
                } else {
                    super.onMessage(message);
                }
            }
        };
    }

    /** Returns false after the timeout, or if the leader has cancelled the transfer. */
    private boolean awaitApplied(InstallSnapshotRequestProto chunk) {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (Divisions.of(server.get(), chunk.getServerRequest())
                .filter(EarlySnapshotPatch::isApplying)
                .isPresent()) {
            if (System.nanoTime() - deadlineNanos > 0 || Context.current().isCancelled()) {
                return false;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        return true;
    }

    private static boolean isApplying(RaftServer.Division division) {
        return division.getInfo().getLastAppliedIndex() < division.getRaftLog().getLastCommittedIndex();
    }
}
