package io.groupmembership.node.raft.ratis;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Sends a leader's entries to one follower, and tells it of a commit at once.
 *
 * <p>In Ratis 3.3.1, the commit index is sent with the next entry, or else with the next heartbeat. In a quiet cluster,
 * a follower would therefore see a change, and serve a read, up to half an election timeout late. (Ratis's appenders do
 * wake up for a commit, but send an empty request only if a heartbeat is due; and a signal that arrives while they are
 * busy is lost.) Commits without {@link CommitNotificationPolicy} wait a moment for the next entry.
 *
 * <p>While a large entry fills the connection for entries, it sends only heartbeats. Ratis would wait with the next
 * entry, and send none. On a slow link, that lasts long enough for an election.
 *
 * <p>It also carries out what {@link FollowerReconnectPolicy} and {@link LostReplyDetector} decide, and leaves
 * snapshots to {@link SnapshotSender}.
 */
final class PatchedAppender extends GrpcLogAppender {
    private static final long STOP_TIMEOUT_MILLIS = 1_000;

    private static final Duration CONNECTION_CHECK_INTERVAL = Duration.ofMillis(500);

    /** The maximum time that an entry waits for the reply to earlier ones, which may be slow if nodes are far apart. */
    private static final long LINGER_MILLIS = 5;

    /** How long after an entry was sent its commit index may wait to travel with the next entry. */
    private static final long COMMIT_DELAY_MILLIS = 5;

    private final SnapshotSender snapshots = new SnapshotSender(this);
    private final LostReplyDetector lostReply = new LostReplyDetector();
    private final AwaitForSignal signal;
    private final CommitNotificationPolicy urgency;
    /**
     * Whether a new commit index waits for the next entry. Only the appender's thread changes this, and it checks for
     * work once more after clearing it.
     */
    private volatile boolean delayingCommit;
    /** Only the appender's thread changes this. */
    private volatile long lastCommitSent = -1;

    /** Whether the follower gets only heartbeats, because it needs a snapshot. Used by the appender's thread only. */
    private boolean needsSnapshot;

    PatchedAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
        super(server, state, follower);
        signal = new RememberedSignal(follower.getName());
        urgency = TransportHooks.of(server).urgency();
    }

    @Override
    public void run() throws IOException {
        Runnable wake = signal::signal;
        urgency.addListener(wake);
        Thread reconnecting = Thread.startVirtualThread(this::reconnectWhileSilent);
        try {
            super.run();
        } catch (IOException | RuntimeException e) {
            if (!isRunning()) {
                throw e;
            }
            AppenderReplacement.replace(this, e);
        } finally {
            reconnecting.interrupt();
            urgency.removeListener(wake);
        }
    }

    /**
     * Limits the wait of a leader that has removed itself. It closes under the division's lock, which this appender
     * needs for each chunk of a snapshot. Once it has the lock, the appender sees that it was stopped, and sends nothing.
     */
    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        CompletableFuture<LifeCycle.State> stopped = super.stopAsync();
        boolean closesUnderLock =
                Thread.holdsLock(getServer()) && !getServer().getInfo().isAlive();
        return closesUnderLock
                ? stopped.copy().completeOnTimeout(LifeCycle.State.CLOSING, STOP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                : stopped;
    }

    /** Ratis calls this for each entry, answer and commit. */
    @Override
    public void notifyLogAppender() {
        if (!isDelayingCommit() || isRequestDue()) {
            signal.signal();
        }
    }

    private boolean isRequestDue() {
        try {
            return shouldSendAppendEntries();
        } catch (IllegalStateException _) {
            return false; // the log is closed, but answers still arrive while this node stops
        }
    }

    private boolean isDelayingCommit() {
        return delayingCommit && !urgency.isUrgent(lastCommitSent);
    }

    private PatchedServerRpc peers() {
        return (PatchedServerRpc) getServer().getRaftServer().getServerRpc();
    }

    /** Unwraps Ratis's own RPC service. The super constructor calls this too. */
    @Override
    public GrpcServicesImpl getServerRpc() {
        return peers().grpc();
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return signal;
    }

    /**
     * Creates an empty request for each new commit index, if the follower is missing nothing else. Creates none if
     * a pending entry will bring a later commit index, or while entries are gathered.
     */
    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        if (needsSnapshot || isEntryStreamFull()) {
            return getHeartbeatWaitTimeMs() > 0 ? null : super.newAppendEntriesRequest(callId, true);
        }
        resendIfReplyLost();
        if (!heartbeat && lingerMillis() > 0) {
            return null;
        }
        if (heartbeat || shouldSendAppendEntries()) {
            AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat);
            if (request != null && request.getEntriesCount() > 0) {
                delayingCommit = true;
            }
            return request;
        }
        long commitIndex = getRaftLog().getLastCommittedIndex();
        if (commitIndex == lastCommitSent || isDelayingCommit() || hasUncommitted() || hasPendingDataRequests()) {
            return null;
        }
        lastCommitSent = commitIndex;
        return super.newAppendEntriesRequest(callId, true);
    }

    @Override
    public long getWaitTimeMs() {
        if (needsSnapshot) {
            return getHeartbeatWaitTimeMs();
        }
        if (isEntryStreamFull()) {
            // nothing signals that there is room again, so Ratis polls too
            return 1;
        }
        long linger = lingerMillis();
        long millis = linger > 0 ? linger : super.getWaitTimeMs();
        if (!delayingCommit) {
            return millis;
        }
        long left = COMMIT_DELAY_MILLIS - getFollower().getLastRpcSendTime().elapsedTimeMs();
        delayingCommit = left > 0;
        return Math.min(millis, left);
    }

    private boolean isEntryStreamFull() {
        return RatisInternals.isEntryStreamFull(this);
    }

    /**
     * Ratis forgets a request after three seconds. Its heartbeats would then name an entry that is still being sent, and
     * the follower's refusal would make it send that entry again.
     */
    @Override
    public boolean hasPendingDataRequests() {
        return super.hasPendingDataRequests() || isEntryStreamFull();
    }

    /**
     * Returns how much longer to collect entries, unless the follower replies first. Each request costs both nodes
     * dozens of thread switches, however many entries it has.
     */
    private long lingerMillis() {
        return hasPendingDataRequests() && getHeartbeatWaitTimeMs() > 0
                ? LINGER_MILLIS - getFollower().getLastRpcSendTime().elapsedTimeMs()
                : 0;
    }

    /**
     * Replaces dead connections. Nothing else would notice them, because a leader can work without one of its
     * followers. This needs its own thread, because a dead connection for heartbeats can block the appender.
     */
    private void reconnectWhileSilent() {
        FollowerReconnectPolicy policy = new FollowerReconnectPolicy(System.nanoTime());
        try {
            while (isRunning()) {
                policy.setTimeoutFactor(ElectionTimeout.factor(getServer()));
                long stored = getFollower().getMatchIndex();
                boolean isDead = policy.checkReconnect(
                        Duration.ofMillis(getFollower().getLastRpcResponseTime().elapsedTimeMs()),
                        stored + snapshots.acknowledgedChunks(),
                        stored < getRaftLog().getFlushIndex(),
                        System.nanoTime());
                if (peers().takeMisdirection(getFollowerId()) || isDead) {
                    peers().reconnect(getFollowerId());
                }
                checkStagingTimeout();
                Thread.sleep(CONNECTION_CHECK_INTERVAL);
            }
        } catch (InterruptedException _) {
            // the appender has ended
        }
    }

    /**
     * Makes the leader check whether a new peer has been silent for too long. Ratis does that only if the peer answers
     * or the leader is idle. So a new peer that has died would block all changes of the configuration.
     */
    private void checkStagingTimeout() {
        if (getLeaderState().isFollowerBootstrapping(getFollower())) {
            // for such a follower, this only schedules the check
            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
        }
    }

    /**
     * Sends a snapshot if the follower needs one. Ratis calls this before each request. It always gets null, so that it
     * never sends a snapshot itself.
     */
    @Override
    public @Nullable SnapshotInfo shouldInstallSnapshot() {
        SnapshotInfo snapshot = super.shouldInstallSnapshot();
        needsSnapshot = snapshot != null;
        if (snapshot != null) {
            snapshots.sendIfDue(snapshot);
        }
        return null;
    }

    private void resendIfReplyLost() {
        long sent = getFollower().getNextIndex() - 1;
        boolean nothingFollows = !hasPendingDataRequests() && !hasAppendEntries();
        if (lostReply.checkResend(sent, getFollower().getMatchIndex(), nothingFollows, System.nanoTime())) {
            getFollower().decreaseNextIndex(sent);
        }
    }

    private boolean hasUncommitted() {
        TermIndex last = getRaftLog().getLastEntryTermIndex();
        return last != null && last.getIndex() > getRaftLog().getLastCommittedIndex();
    }

    /** A signal that is kept until the waiting thread takes it. Only one thread may wait. */
    private static final class RememberedSignal extends AwaitForSignal {
        private final Semaphore given = new Semaphore(0);

        private RememberedSignal(Object name) {
            super(name);
        }

        @Override
        public void await() throws InterruptedException {
            given.acquire();
            var _ = given.drainPermits();
        }

        @Override
        public boolean await(long time, TimeUnit unit) throws InterruptedException {
            boolean woken = given.tryAcquire(time, unit);
            var _ = given.drainPermits();
            return woken;
        }

        @Override
        public void signal() {
            given.release();
        }
    }
}
