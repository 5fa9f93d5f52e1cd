package io.groupmembership.node.raft.ratis;

import java.io.File;
import java.io.IOException;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.FileUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the chunks of snapshots whose transfer broke off. Ratis 3.3.1 receives each attempt in a directory of its own
 * ({@code SnapshotManager.appendSnapshot}) and leaves it there, so a few failed attempts would fill the volume.
 */
record PartialSnapshotCleaner(Supplier<RaftServer> server) implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(PartialSnapshotCleaner.class);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private @Nullable InstallSnapshotRequestProto first;

            @Override
            public void onMessage(Q message) {
                if (first == null && message instanceof InstallSnapshotRequestProto chunk) {
                    first = chunk;
                    // the connection of an earlier attempt may have died without a reset, but a deposed leader
                    // must not disturb its successor's attempt
                    delete(chunk, (term, _) -> chunk.getLeaderTerm() >= term);
                }
                super.onMessage(message);
            }

            @Override
            public void onCancel() {
                super.onCancel();
                onEnded();
            }

            @Override
            public void onComplete() {
                super.onComplete();
                onEnded();
            }

            private void onEnded() {
                if (first != null) {
                    String attempt = first.getSnapshotChunk().getRequestId();
                    delete(first, (_, name) -> name.endsWith(attempt));
                }
            }
        };
    }

    /** Deletes the attempts that a filter selects, given this node's term and the name of a directory. */
    private void delete(InstallSnapshotRequestProto chunk, BiPredicate<Long, String> filter) {
        Divisions.of(server.get(), chunk.getServerRequest()).ifPresent(division -> {
            // Ratis holds this lock while it writes a chunk, and while it installs the snapshot
            synchronized (division) {
                long term = division.getInfo().getCurrentTerm();
                File directory = division.getRaftStorage().getStorageDir().getTmpDir();
                File[] attempts = directory.listFiles((_, name) -> filter.test(term, name));
                for (File attempt : Objects.requireNonNullElse(attempts, new File[0])) {
                    try {
                        FileUtils.deleteFully(attempt);
                    } catch (IOException e) {
                        LOG.warn("{} can't be deleted: {}", attempt, e.toString());
                    }
                }
            }
        });
    }
}
