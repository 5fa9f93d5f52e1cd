package io.groupmembership.node.raft.adversary;

import io.groupmembership.node.identity.ClusterFormation;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.identity.VolumeMetadata;
import io.groupmembership.node.raft.LogWriterProbe;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.raft.RaftPeers;
import io.groupmembership.node.raft.TestCluster;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;

/** A shipped node behind a {@link Relay}. It can crash, and then starts again on what its disk had at that moment. */
final class ObservedNode implements AutoCloseable {
    /** From the first of a node's ports to its last. */
    private static final int PORTS = 51;

    /** The first ports of closed nodes. A long run would otherwise use up the ports of all tests. */
    private static final Queue<Integer> RELEASED_PORTS = new ConcurrentLinkedQueue<>();

    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(100);
    private static final int ENTRIES_AFTER_SNAPSHOT = 5;

    private final String id;
    private final Path volume;
    private final RaftState.Peer peer;
    private final int basePort = Optional.ofNullable(RELEASED_PORTS.poll()).orElseGet(() -> FreePorts.row(PORTS));
    private final Observer observer;
    private final Scheduler scheduler;
    private final Findings findings;
    private volatile @Nullable Run current;
    private volatile boolean isLeaving;
    private CompletableFuture<Void> restart = CompletableFuture.completedFuture(null);
    private boolean isClosed;

    ObservedNode(
            String id,
            Path volume,
            ClusterFormation formation,
            Observer observer,
            Scheduler scheduler,
            Findings findings)
            throws IOException {
        this.id = id;
        this.volume = volume;
        this.observer = observer;
        this.scheduler = scheduler;
        this.findings = findings;
        VolumeMetadata.open(volume, id).form(formation, volume);
        this.peer = identity().self().peer();
    }

    String id() {
        return id;
    }

    RaftState.Peer peer() {
        return peer;
    }

    private NodeIdentity identity() {
        return NodeIdentity.ofVolume(
                volume, VolumeMetadata.open(volume, id), Relay.ANNOUNCED_HOST, Relay.NODE_HOST, basePort);
    }

    /** Returns the node unless it is down. What it answers counts only if this still returns it afterwards. */
    Optional<RaftNode> running() {
        return Optional.ofNullable(current).map(run -> run.node);
    }

    /** Lets the node exit because it was removed. */
    void allowRemoval() {
        isLeaving = true;
    }

    void start() throws IOException, ReflectiveOperationException {
        Run run = new Run();
        run.start();
        current = run;
    }

    /** Returns at once; the node starts again by itself. */
    synchronized void crash() {
        Run run = current;
        if (run == null || isClosed) {
            return;
        }
        run.cutOff();
        findings.count("crashes");
        restart = CompletableFuture.runAsync(
                () -> restart(run), Thread.ofPlatform().name("restart")::start);
    }

    private void restart(Run crashed) {
        try {
            VolumeImage image = VolumeImage.of(volume);
            crashed.stop();
            image.restore();
            start();
        } catch (IOException | ReflectiveOperationException | RuntimeException e) {
            findings.require(false, "%s could not start again: %s", id, e);
        }
    }

    /** Shows the observer the new commits, and returns the index of the last write among them; -1 if there is none. */
    long reportCommits() {
        Run run = current;
        try {
            return run == null ? -1 : run.reportCommits();
        } catch (IllegalStateException | IndexOutOfBoundsException _) {
            return -1; // the log has just been closed or purged
        }
    }

    @Override
    public void close() {
        CompletableFuture<Void> restarting;
        synchronized (this) {
            isClosed = true;
            restarting = restart;
        }
        restarting.orTimeout(2, TimeUnit.MINUTES).join();
        Run run = current;
        if (run != null) {
            run.cutOff();
            run.stop();
        }
        RELEASED_PORTS.add(basePort);
    }

    /** The node from one start to its crash. */
    private final class Run {
        private final NodeIdentity identity = identity();
        private final RaftNode node = new RaftNode(
                identity,
                TestCluster.settings(identity, ELECTION_TIMEOUT),
                Optional.empty(),
                (_, line) -> onExit(line));
        private final CountDownLatch stopping = new CountDownLatch(1);
        private volatile boolean isCutOff;
        private @Nullable Relay relay;
        private long reportedIndex = -1;

        void start() throws IOException, ReflectiveOperationException {
            node.start();
            RaftServer.Division division = node.division().orElseThrow();
            LogWriterProbe.keepAfterSnapshot(division, ENTRIES_AFTER_SNAPSHOT);
            LogWriterProbe.beforeFlush(division, this::beforeFlush);
            RaftStorageMetadata vote =
                    division.getRaftStorage().getMetadataFile().getMetadata();
            RaftLog log = division.getRaftLog();
            observer.onStart(
                    id,
                    vote.getTerm(),
                    vote.getVotedFor().toString().isEmpty() ? "" : RaftPeers.nodeId(vote.getVotedFor()),
                    entries(log, 0, log.getNextIndex()).stream()
                            .map(LogEntryHeader::getTermIndex)
                            .toList());
            relay = new Relay(identity.self(), observer, scheduler);
        }

        private void beforeFlush(List<TermIndex> entries) {
            try {
                if (!stopping.await(scheduler.flushDelayMillis(id), TimeUnit.MILLISECONDS) && isCutOff) {
                    // the crash loses these entries
                    var _ = stopping.await(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            if (!isCutOff) {
                observer.onFlush(id, entries);
            }
        }

        private void onExit(String line) {
            if (!isCutOff) {
                findings.require(isLeaving && line.contains("was removed"), "%s exited: %s", id, line);
                crash();
            }
        }

        /** From now on, nothing that the node sends or answers counts. */
        void cutOff() {
            current = null;
            observer.onCrash(id);
            isCutOff = true;
        }

        void stop() {
            stopping.countDown();
            Optional.ofNullable(relay).ifPresent(Relay::close);
            node.stop(Duration.ZERO);
        }

        long reportCommits() {
            RaftServer.Division division = node.division().orElseThrow();
            long committed = division.getRaftLog().getLastCommittedIndex();
            List<LogEntryHeader> entries = entries(division.getRaftLog(), reportedIndex + 1, committed + 1);
            // a received snapshot commits its index, but not what the log has below it
            long covered = Optional.ofNullable(division.getStateMachine().getLatestSnapshot())
                    .map(SnapshotInfo::getIndex)
                    .orElse(-1L);
            covered = Math.max(covered, division.getRaftLog().getSnapshotIndex());
            long term = division.getInfo().getCurrentTerm();
            long lastWrite = -1;
            for (LogEntryHeader entry : entries) {
                if (entry.getIndex() > covered
                        && !isCutOff
                        && observer.onCommit(id, entry.getTermIndex(), term)
                        && entry.getLogEntryBodyCase() == LogEntryBodyCase.STATEMACHINELOGENTRY) {
                    lastWrite = entry.getIndex();
                }
            }
            reportedIndex = committed;
            return lastWrite;
        }
    }

    private static List<LogEntryHeader> entries(RaftLog log, long from, long to) {
        long start = Math.max(from, log.getStartIndex());
        return log.getStartIndex() < 0 || start >= to
                ? List.of()
                : Stream.of(log.getEntries(start, to)).toList();
    }
}
