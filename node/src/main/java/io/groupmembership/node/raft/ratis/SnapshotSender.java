package io.groupmembership.node.raft.ratis;

import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends snapshots to one follower, on its appender's thread, with Ratis's messages but not with its loop. That loop
 * ({@code GrpcLogAppender.installSnapshot}) keeps every chunk on the heap for 24 s, notices a failure only after as
 * long, leaves the file open then, and tries again at once.
 */
final class SnapshotSender {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);
    private static final int MAX_CHUNKS_IN_FLIGHT = 8;
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration MIN_BACKOFF = Duration.ofSeconds(1);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(16);

    private final GrpcLogAppender appender;
    private final AtomicLong acknowledgedChunks = new AtomicLong();
    private Duration backoff = MIN_BACKOFF;
    private long notBeforeNanos = System.nanoTime();

    SnapshotSender(GrpcLogAppender appender) {
        this.appender = appender;
    }

    /** Returns the number of acknowledged chunks over all attempts. Any thread may call it. */
    long acknowledgedChunks() {
        return acknowledgedChunks.get();
    }

    /** Sends the snapshot, except during the backoff after a failure, or if the follower does not answer heartbeats. */
    void sendIfDue(SnapshotInfo snapshot) {
        FollowerInfo follower = appender.getFollower();
        long startNanos = System.nanoTime();
        if (startNanos - notBeforeNanos < 0
                || follower.getLastRpcResponseTime().elapsedTimeMs()
                        >= appender.getServer().properties().minRpcTimeoutMs()) {
            return;
        }
        long kibibytes = snapshot.getFiles().getFirst().getFileSize() >> 10;
        try {
            send(snapshot);
            follower.setSnapshotIndex(snapshot.getIndex());
            follower.setAttemptedToInstallSnapshot();
            backoff = MIN_BACKOFF;
            LOG.info(
                    "sent the snapshot at entry {} ({} KiB) to {} in {} ms",
                    snapshot.getIndex(),
                    kibibytes,
                    follower.getId(),
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "could not send the snapshot at entry {} ({} KiB) to {}: {}; trying again in {} s",
                    snapshot.getIndex(),
                    kibibytes,
                    follower.getId(),
                    e.getCause() == null ? e.getMessage() : e.getMessage() + " (" + e.getCause() + ")",
                    backoff.toSeconds());
            notBeforeNanos = System.nanoTime() + backoff.toNanos();
            backoff = backoff.compareTo(MAX_BACKOFF) < 0 ? backoff.multipliedBy(2) : backoff;
        }
    }

    /** Returns once the follower has the snapshot, or all entries in it. */
    private void send(SnapshotInfo snapshot) throws IOException, InterruptedException {
        Optional<LogEntryProto> configuration = appliedConfiguration();
        Replies replies = new Replies();
        StreamObserver<InstallSnapshotRequestProto> stream =
                RatisInternals.connection(appender).installSnapshot(replies);
        Iterator<InstallSnapshotRequestProto> chunks = appender.newInstallSnapshotRequests(
                        UUID.randomUUID().toString(), snapshot)
                .iterator();
        try {
            int inFlight = 0;
            do {
                for (; inFlight < MAX_CHUNKS_IN_FLIGHT && chunks.hasNext(); inFlight++) {
                    InstallSnapshotRequestProto.Builder chunk = chunks.next().toBuilder();
                    configuration.ifPresent(chunk::setLastRaftConfigurationLogEntryProto);
                    // checked last: a chunk names the present term, in which another node may lead
                    if (!appender.isRunning()) {
                        throw new IOException("this node no longer sends to it");
                    }
                    stream.onNext(chunk.build());
                    appender.getFollower().updateLastRpcSendTime(false);
                }
                inFlight--;
            } while (handleReply(replies.next()) && (inFlight > 0 || chunks.hasNext()));
            stream.onCompleted();
        } catch (IOException | InterruptedException | RuntimeException e) {
            stream.onError(Status.CANCELLED.withCause(e).asException());
            throw e;
        } finally {
            // Ratis closes the file only at its end
            chunks.forEachRemaining(_ -> {});
        }
    }

    /**
     * Returns the configuration that this node has applied last, if any. Ratis would send its latest one, which the next
     * leader may replace, and the follower would save that as committed.
     */
    private Optional<LogEntryProto> appliedConfiguration() throws IOException {
        RaftStorageImpl storage = (RaftStorageImpl) appender.getServer().getRaftStorage();
        return Optional.ofNullable(storage.readRaftConfiguration())
                .map(applied -> LogProtoUtils.toLogEntryProto(applied, null, applied.getLogEntryIndex()));
    }

    private boolean handleReply(InstallSnapshotReplyProto reply) throws IOException {
        appender.getFollower().updateLastRpcResponseTime();
        acknowledgedChunks.incrementAndGet();
        return switch (reply.getResult()) {
            case SUCCESS -> true;
            case ALREADY_INSTALLED -> false;
            case NOT_LEADER -> {
                boolean _ = appender.onFollowerTerm(reply.getTerm());
                throw new IOException("it follows another leader, in term " + reply.getTerm());
            }
            default -> throw new IOException("it answered " + reply.getResult());
        };
    }

    /** The follower's replies, one for each chunk. */
    private static final class Replies implements StreamObserver<InstallSnapshotReplyProto> {
        private static final InstallSnapshotReplyProto END = InstallSnapshotReplyProto.getDefaultInstance();

        private final BlockingQueue<InstallSnapshotReplyProto> received = new LinkedBlockingQueue<>();
        private volatile @Nullable Throwable failure;

        @SuppressWarnings("ReferenceEquality") // a real answer may equal the default
        InstallSnapshotReplyProto next() throws IOException, InterruptedException {
            InstallSnapshotReplyProto reply = received.poll(REPLY_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
            if (reply == null) {
                throw new IOException("no answer for " + REPLY_TIMEOUT.toSeconds() + " s");
            }
            if (reply == END) {
                Throwable cause = failure;
                throw cause == null
                        ? new IOException("it ended the transfer early")
                        : new IOException(cause.getMessage(), cause.getCause());
            }
            return reply;
        }

        @Override
        public void onNext(InstallSnapshotReplyProto reply) {
            received.add(reply);
        }

        @Override
        public void onError(Throwable cause) {
            failure = cause;
            received.add(END);
        }

        @Override
        public void onCompleted() {
            received.add(END);
        }
    }
}
