package io.groupmembership.node.raft.ratis;

import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends snapshots to one follower, on its appender's thread, with Ratis's messages but not with its loop. That loop
 * ({@code GrpcLogAppender.installSnapshot}) keeps every part on the heap for 24 s, notices a failure only after as
 * long, leaves the file open then, and tries again at once.
 */
final class SnapshotSender {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);
    private static final int UNANSWERED_PARTS = 8;
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(16);

    private final GrpcLogAppender appender;
    private final AtomicLong answeredParts = new AtomicLong();
    private Duration pause = FIRST_PAUSE;
    private long notBeforeNanos = System.nanoTime();

    SnapshotSender(GrpcLogAppender appender) {
        this.appender = appender;
    }

    /** Counts over all attempts. Any thread may ask. */
    long answeredParts() {
        return answeredParts.get();
    }

    /** Does nothing during the pause after a failure, or if the follower does not answer heartbeats. */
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
            pause = FIRST_PAUSE;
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
                    pause.toSeconds());
            notBeforeNanos = System.nanoTime() + pause.toNanos();
            pause = pause.compareTo(LONGEST_PAUSE) < 0 ? pause.multipliedBy(2) : pause;
        }
    }

    /** Returns once the follower has the snapshot, or all entries in it. */
    private void send(SnapshotInfo snapshot) throws IOException, InterruptedException {
        Answers answers = new Answers();
        StreamObserver<InstallSnapshotRequestProto> stream =
                RatisInternals.connection(appender).installSnapshot(answers);
        Iterator<InstallSnapshotRequestProto> parts = appender.newInstallSnapshotRequests(
                        UUID.randomUUID().toString(), snapshot)
                .iterator();
        try {
            int unanswered = 0;
            do {
                for (; unanswered < UNANSWERED_PARTS && parts.hasNext(); unanswered++) {
                    InstallSnapshotRequestProto part = parts.next();
                    // checked last: a part names the present term, in which another node may lead
                    if (!appender.isRunning()) {
                        throw new IOException("this node no longer sends to it");
                    }
                    stream.onNext(part);
                    appender.getFollower().updateLastRpcSendTime(false);
                }
                unanswered--;
            } while (needsMore(answers.next()) && (unanswered > 0 || parts.hasNext()));
            stream.onCompleted();
        } catch (IOException | InterruptedException | RuntimeException e) {
            stream.onError(Status.CANCELLED.withCause(e).asException());
            throw e;
        } finally {
            // Ratis closes the file only at its end
            parts.forEachRemaining(_ -> {});
        }
    }

    private boolean needsMore(InstallSnapshotReplyProto answer) throws IOException {
        appender.getFollower().updateLastRpcResponseTime();
        answeredParts.incrementAndGet();
        return switch (answer.getResult()) {
            case SUCCESS -> true;
            case ALREADY_INSTALLED -> false;
            case NOT_LEADER -> {
                boolean _ = appender.onFollowerTerm(answer.getTerm());
                throw new IOException("it follows another leader, in term " + answer.getTerm());
            }
            default -> throw new IOException("it answered " + answer.getResult());
        };
    }

    /** The follower's answers, one for each part. */
    private static final class Answers implements StreamObserver<InstallSnapshotReplyProto> {
        private static final InstallSnapshotReplyProto END = InstallSnapshotReplyProto.getDefaultInstance();

        private final BlockingQueue<InstallSnapshotReplyProto> received = new LinkedBlockingQueue<>();
        private volatile @Nullable Throwable failure;

        @SuppressWarnings("ReferenceEquality") // a real answer may equal the default
        InstallSnapshotReplyProto next() throws IOException, InterruptedException {
            InstallSnapshotReplyProto answer = received.poll(ANSWER_LIMIT.toNanos(), TimeUnit.NANOSECONDS);
            if (answer == null) {
                throw new IOException("no answer for " + ANSWER_LIMIT.toSeconds() + " s");
            }
            if (answer == END) {
                Throwable why = failure;
                throw why == null
                        ? new IOException("it ended the transfer early")
                        : new IOException(why.getMessage(), why.getCause());
            }
            return answer;
        }

        @Override
        public void onNext(InstallSnapshotReplyProto answer) {
            received.add(answer);
        }

        @Override
        public void onError(Throwable why) {
            failure = why;
            received.add(END);
        }

        @Override
        public void onCompleted() {
            received.add(END);
        }
    }
}
