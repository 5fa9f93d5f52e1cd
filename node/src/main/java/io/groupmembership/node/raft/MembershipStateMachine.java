package io.groupmembership.node.raft;

import io.groupmembership.membership.FormatSupport;
import io.groupmembership.membership.LogEntry;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.StateSize;
import io.groupmembership.membership.format.EntryCodec;
import io.groupmembership.membership.format.ResultCodec;
import io.groupmembership.membership.peers.LogPosition;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.state.SnapshotCodec;
import io.groupmembership.membership.wire.CorruptDataException;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.raft.ratis.CacheEvictionPatch;
import io.groupmembership.node.raft.ratis.CommitNotificationPolicy;
import io.groupmembership.node.raft.ratis.FollowerConfigurationPatch;
import io.groupmembership.node.raft.ratis.InboundReachability;
import io.groupmembership.node.raft.ratis.LargeEntryQueue;
import io.groupmembership.node.raft.ratis.LogPurge;
import io.groupmembership.node.raft.ratis.TransportHooks;
import io.groupmembership.node.raft.ratis.VoteWritePatch;
import io.groupmembership.node.raft.replica.StateHolder;
import io.groupmembership.node.raft.storage.DamagedDataException;
import io.groupmembership.node.raft.storage.RaftVolume;
import io.groupmembership.node.raft.storage.SnapshotStorage;
import io.groupmembership.node.raft.storage.Snapshotter;
import io.groupmembership.node.raft.storage.StorageFlusher;
import java.io.BufferedInputStream;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adapts the replicated state to Ratis: applies log entries, returns their results, and saves and loads snapshots.
 *
 * <p>The leader decodes a batch before it appends it, because an entry that can't be applied would stop every node that
 * reads it, at each start. Later failures go to {@link Callbacks}, which ends the process: Ratis would keep it running
 * with a closed division.
 */
public final class MembershipStateMachine extends BaseStateMachine implements TransportHooks {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipStateMachine.class);

    private final UUID clusterId;
    private final String nodeId;
    private final StateHolder holder;
    private final Supplier<FormatSupport> formats;
    private final Callbacks callbacks;
    private final SnapshotStorage storage = new SnapshotStorage();
    private final long logBytes;
    private final Snapshotter snapshotter;
    private final CommitNotificationPolicy urgency = new CommitNotificationPolicy();
    private final LargeEntryQueue largeEntries = new LargeEntryQueue();
    private volatile @Nullable StorageFlusher flusher;

    /** What the state machine reports to its node, and what it needs from it. */
    interface Callbacks {
        /** The Raft server can't continue. */
        void onFatalError(String what, @Nullable Throwable cause);

        /** Ratis no longer uses the state machine. */
        void onClosed();

        long startingNanos();

        boolean isFitToLead();

        LogPosition.Condition condition();

        boolean isJoining();

        boolean shouldExitIfRemoved();

        long savedCommitIndex();

        void onDivergence(RaftPeerId leader, String difference);

        InboundReachability reachability();

        StateSize capacity();

        /** There is a new leader, perhaps this node. */
        void onLeaderChanged(RaftPeerId leader);

        /** A message from another node has arrived; must return at once. */
        void onPeerMessage(PeerMessage message);

        /**
         * There is a new configuration, other than the joint one in the middle of a change.
         *
         * @param isCommitted false if it came with a snapshot that does not cover it, or is not installed yet
         */
        void onConfiguration(List<RaftPeerId> peers, boolean isCommitted);
    }

    MembershipStateMachine(
            NodeIdentity identity,
            long snapshotEntries,
            StateHolder holder,
            Supplier<FormatSupport> formats,
            Callbacks callbacks) {
        this.clusterId = identity.clusterId();
        this.nodeId = identity.nodeId();
        this.logBytes = RaftSettings.logBytes(identity.dataDirectory());
        this.snapshotter = new Snapshotter(
                holder,
                storage,
                new Snapshotter.Thresholds(
                        RaftSettings.staggeredThreshold(snapshotEntries, nodeId),
                        RaftSettings.staggeredThreshold(logBytes, nodeId),
                        RaftSettings.staggeredThreshold(RaftSettings.SNAPSHOT_AGE.toNanos(), nodeId)),
                System::nanoTime);
        this.holder = holder;
        this.formats = formats;
        this.callbacks = callbacks;
    }

    @Override
    public CommitNotificationPolicy urgency() {
        return urgency;
    }

    @Override
    public LargeEntryQueue largeEntries() {
        return largeEntries;
    }

    static LogPosition.Condition conditionOf(RaftServer.Division division) {
        return ((MembershipStateMachine) division.getStateMachine()).callbacks.condition();
    }

    @Override
    public LogPosition position(RaftServer.Division division) {
        return DivisionStatus.position(division);
    }

    @Override
    public InboundReachability reachability() {
        return callbacks.reachability();
    }

    @Override
    public long startingNanos() {
        return callbacks.startingNanos();
    }

    @Override
    public boolean isFitToLead() {
        return callbacks.isFitToLead();
    }

    @Override
    public boolean isJoining() {
        return callbacks.isJoining();
    }

    @Override
    public boolean shouldExitIfRemoved() {
        return callbacks.shouldExitIfRemoved();
    }

    @Override
    public long savedCommitIndex() {
        return callbacks.savedCommitIndex();
    }

    @Override
    public void onDivergence(RaftPeerId leader, String difference) {
        callbacks.onDivergence(leader, difference);
    }

    static FormatSupport formatSupportOf(RaftServer.Division division) {
        return ((MembershipStateMachine) division.getStateMachine()).formats.get();
    }

    static StateSize capacityOf(RaftServer.Division division) {
        return ((MembershipStateMachine) division.getStateMachine()).callbacks.capacity();
    }

    // ---- lifecycle

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage newRaftStorage) throws IOException {
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            super.initialize(server, groupId, newRaftStorage);
                            flusher = new StorageFlusher(VoteWritePatch.wrap(newRaftStorage));
                            storage.init(newRaftStorage);
                            load(storage.getLatestSnapshot());
                        },
                        IOException.class);
    }

    /** Ratis calls this when another node's snapshot was received, and is about to replace the log. */
    @Override
    public void pause() {
        flushOrHalt("the received part of a snapshot", StorageFlusher::flushReceivedChunks);
        storage.beforeInstall();
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    /** Ratis calls this after another node's snapshot was installed. */
    @Override
    public void reinitialize() throws IOException {
        load(storage.loadLatestSnapshot());
        if (getLifeCycleState() == LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    // ---- entries

    /** Runs on the leader: decodes the batch and adds the leader's stamp. */
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        ByteString stamped = ByteString.copyFrom(EntryCodec.stamp(nodeId, System.currentTimeMillis()))
                .concat(request.getMessage().getContent());
        TransactionContext.Builder transaction = TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setServerRole(RaftPeerRole.LEADER)
                .setLogData(stamped);
        try {
            LogEntry entry = EntryCodec.decode(stamped.toByteArray());
            return transaction.setStateMachineContext(entry).build();
        } catch (CorruptDataException e) {
            TransactionContext refused = transaction.build();
            refused.setException(new IOException("not a batch: " + e.getMessage()));
            return refused;
        }
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto logEntry = transaction.getLogEntry();
        ByteString data = logEntry.getStateMachineLogEntry().getLogData();
        LogEntry entry = transaction.getStateMachineContext() instanceof LogEntry decoded
                ? decoded
                : EntryCodec.decode(data.toByteArray());
        urgency.onCommit(entry.batch(), logEntry.getIndex());
        List<Result> results = holder.apply(entry, logEntry.getIndex());
        updateLastAppliedTermIndex(logEntry.getTerm(), logEntry.getIndex());
        snapshotter.onApplied(data.size());
        // followers have no client to answer
        return CompletableFuture.completedFuture(
                transaction.getServerRole() == RaftPeerRole.LEADER
                        ? Message.valueOf(ByteString.copyFrom(ResultCodec.encode(results)))
                        : Message.EMPTY);
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        super.notifyTermIndexUpdated(term, index);
        holder.advanceAppliedIndex(index);
    }

    // ---- messages of other nodes

    /** Receives another node's message, which {@link PeerMessageSender} sends as a stale read. */
    @Override
    public CompletableFuture<Message> queryStale(Message request, long minIndex) {
        try {
            callbacks.onPeerMessage(PeerMessageSender.decode(request));
            return CompletableFuture.completedFuture(Message.EMPTY);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    // ---- snapshots

    /**
     * Ratis calls this after each round of entries, and when it stops. It purges the log up to the index that this
     * returns.
     */
    @Override
    public long takeSnapshot() throws IOException {
        TermIndex applied = getLastAppliedTermIndex();
        if (applied == null || applied.getIndex() < 0) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        boolean stops = getServer().join().getLifeCycleState().isClosingOrClosed();
        OptionalLong taken = stops ? snapshotter.takeNow(applied) : snapshotter.poll(applied);
        if (taken.isPresent()) {
            storage.allowCleanup();
            LogPurge.keepAtMost(logBytes, division(getGroupId()), taken.getAsLong());
        }
        return taken.orElse(RaftLog.INVALID_LOG_INDEX);
    }

    private void load(@Nullable SingleFileSnapshotInfo snapshot) throws IOException {
        if (snapshot == null) {
            return;
        }
        File file = snapshot.getFile().getPath().toFile();
        try (BufferedInputStream in = new BufferedInputStream(new FileInputStream(file), 1 << 16)) {
            TermIndex last = SimpleStateMachineStorage.getTermIndexFromSnapshotFile(file);
            holder.replace(() -> SnapshotCodec.read(in, file.length(), clusterId), last.getIndex());
            setLastAppliedTermIndex(last);
            snapshotter.resetAt(last.getIndex());
            LOG.info("loaded the snapshot at entry {} ({} KiB)", last.getIndex(), file.length() >> 10);
        } catch (CorruptDataException e) {
            throw new DamagedDataException(
                    "the snapshot " + file + " can't be read (" + e.getMessage() + "). " + RaftVolume.advice(nodeId),
                    e);
        }
    }

    // ---- writes that must be durable before others rely on them

    private interface FlushAction {
        void run(StorageFlusher flusher) throws IOException;
    }

    /** Makes a write durable. Ends the node if that fails, because it would forget what it is about to tell others. */
    private void flushOrHalt(String what, FlushAction action) {
        try {
            action.run(Objects.requireNonNull(flusher));
        } catch (IOException e) {
            callbacks.onFatalError(what + " can't be saved", e);
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void beforeVote() {
        flushOrHalt("a vote", StorageFlusher::flushVote);
    }

    @Override
    public void beforeSnapshotIsConfirmed() {
        flushOrHalt("a snapshot", StorageFlusher::flushSnapshot);
    }

    /** Saves the new term. Ratis calls this before the first entry of a term is appended. */
    @Override
    public void notifyLeaderChanged(RaftGroupMemberId groupMemberId, RaftPeerId newLeaderId) {
        flushOrHalt(
                "the new term",
                files -> files.saveTerm(
                        division(groupMemberId.getGroupId()).getInfo().getCurrentTerm()));
        LOG.info("{} leads", RaftPeers.nodeId(newLeaderId));
        callbacks.onLeaderChanged(newLeaderId);
    }

    /**
     * Flushes the configuration. At this point Ratis has saved it. Ratis calls this when it applies the entry, and with
     * the leader's configuration after each chunk of a snapshot.
     */
    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        flushOrHalt("the configuration", files -> {
            RaftServer.Division division = division(getGroupId());
            files.flushConfiguration(index);
            FollowerConfigurationPatch.restoreIfOutdated(division, term, index, configuration);
            if (configuration.getOldPeersCount() == 0) {
                callbacks.onConfiguration(
                        configuration.getPeersList().stream()
                                .map(peer -> RaftPeerId.valueOf(peer.getId()))
                                .toList(),
                        index <= division.getRaftLog().getLastCommittedIndex());
            }
        });
    }

    private RaftServer.Division division(RaftGroupId groupId) throws IOException {
        return getServer().join().getDivision(groupId);
    }

    // ---- failures

    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto failedEntry) {
        callbacks.onFatalError("the Raft log failed", cause);
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
        callbacks.onFatalError("the Raft server shut down", null);
    }

    /**
     * Ratis calls this before it closes the log. It also closes a division for good after an unexpected error, and this
     * is the only notification.
     */
    @Override
    public void close() throws IOException {
        super.close();
        callbacks.onClosed();
        CacheEvictionPatch.stop(division(getGroupId()));
    }

    @Override
    public void notifyGroupRemove() {
        callbacks.onFatalError("this node was removed from its group", null);
    }

    /** Nothing to do: Ratis answers the pending requests with an exception. */
    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {}
}
