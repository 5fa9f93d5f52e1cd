package io.groupmembership.node.detection;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.Disconnection;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.availability.UnavailableMembers;
import io.groupmembership.membership.detection.ClusterTiming;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.monitor.FailureDetector;
import io.groupmembership.node.monitor.MonitorListener;
import io.groupmembership.node.plans.FailoverRunner;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.raft.progress.Subsystem;
import io.groupmembership.node.recent.AvailabilityTracker;
import io.groupmembership.protocol.heartbeat.Availability;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends this node's findings to the leader and the other nodes, and passes their messages to this node's detector.
 * Messages are sent on a separate thread, so the event loop never waits. If {@value #MAX_QUEUED} messages are queued,
 * further ones are dropped: all of them are repeated anyway.
 */
public final class PeerMessenger implements MonitorListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerMessenger.class);
    private static final int MAX_QUEUED = 4_096;
    private static final int MAX_ITEMS_PER_MESSAGE = 1_000;

    private final String nodeId;
    private final long bootId;
    private final Duration tick;
    private final RaftNode raft;
    private final LeaderLoop leaderLoop;
    private final AvailabilityTracker missed;
    private final FailoverRunner failover;
    private final ThreadPoolExecutor sender;
    private volatile @Nullable FailureDetector detector;

    /** @param bootId a random number of this process */
    public PeerMessenger(
            String nodeId,
            long bootId,
            ClusterTiming timing,
            RaftNode raft,
            LeaderLoop leaderLoop,
            AvailabilityTracker missed,
            FailoverRunner failover) {
        this.failover = failover;
        this.missed = missed;
        this.nodeId = nodeId;
        this.bootId = bootId;
        this.tick = Duration.ofMillis(timing.tickMillis());
        this.raft = raft;
        this.leaderLoop = leaderLoop;
        this.sender = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_QUEUED),
                Thread.ofPlatform().daemon().name("peer-talk").factory(),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    public void setDetector(FailureDetector failureDetector) {
        detector = failureDetector;
        missed.setProber(member -> failureDetector.probe(member, FailureDetector.THIS_NODE));
    }

    // ---- findings of this node

    @Override
    public void onSuspected(List<Command.Removal> targets) {
        LOG.info("{} members are suspected, the first is {}", targets.size(), name(targets.getFirst()));
        sendInChunks(targets, chunk -> raft.mailbox().sendToLeader(new PeerMessage.Suspicions(chunk)));
    }

    @Override
    public void onSeatReports(List<PeerMessage.SeatReport> reports) {
        sendInChunks(reports, chunk -> raft.mailbox().sendToLeader(new PeerMessage.SeatReports(chunk)));
    }

    private static String name(Command.Removal target) {
        return target.group() + "/" + target.memberId() + " incarnation " + target.incarnation();
    }

    @Override
    public void reassign(List<Command.Assignment> assignments) {
        sendInChunks(assignments, chunk -> propose(new Command.Assign(chunk), chunk.size()));
    }

    @Override
    public void moveSeats(List<Command.SeatMove> moves) {
        sendInChunks(moves, chunk -> propose(new Command.MoveSeats(chunk), chunk.size()));
    }

    private void propose(Command command, int members) {
        var _ = raft.submit(new CommandRequest(Optional.empty(), command)).whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.info("{} members could not get another monitor: {}", members, failure.getMessage());
            }
        });
    }

    @Override
    public void requestProbes(List<PeerMessage.ProbeRequest> questions) {
        sendInChunks(questions, chunk -> {
            sendProbeRequests(chunk);
            failover.run(succession -> succession.onSilent(chunk));
        });
    }

    private void sendProbeRequests(List<PeerMessage.ProbeRequest> questions) {
        PeerMessage.ProbeRequests asked = new PeerMessage.ProbeRequests(nodeId, questions);
        recordMissed(asked);
        raft.mailbox().sendToOthers(asked);
    }

    @Override
    public void onDisconnected(Map<PeerMessage.ProbeRequest, Disconnection> members) {
        FailureDetector current = detector;
        if (current != null) {
            failover.run(succession ->
                    sendInChunks(succession.onDisconnected(members, current::onReplaceable), chunk -> {
                        sendProbeRequests(chunk);
                        chunk.forEach(one -> missed.onProbeResult(
                                one.incarnation(),
                                Objects.requireNonNull(members.get(one)).availability()));
                    }));
        }
    }

    @Override
    public void onAvailability(Map<Long, Availability> answers) {
        sender.execute(() -> answers.forEach(missed::onProbeResult));
    }

    @Override
    public void sendProbeResults(String requester, List<PeerMessage.ProbeResult> findings) {
        if (requester.equals(LeaderLoop.REJOIN_REQUESTER)) {
            leaderLoop.onProbeResults(findings);
            return;
        }

        sendInChunks(findings, chunk -> raft.mailbox().sendTo(requester, new PeerMessage.ProbeResults(nodeId, chunk)));
    }

    @Override
    public void onBeat(long nonce, Map<GroupKey, Integer> missing) {
        sender.execute(() -> {
            raft.recordLoopIteration(Subsystem.MONITOR, tick);
            raft.mailbox()
                    .sendToLeader(new PeerMessage.NodeReport(
                            new Command.Beat(nodeId, bootId, nonce, raft.read(MembershipState::appliedIndex)),
                            missing));
        });
    }

    private <T> void sendInChunks(List<T> items, Consumer<List<T>> send) {
        for (int from = 0; from < items.size(); from += MAX_ITEMS_PER_MESSAGE) {
            List<T> chunk = List.copyOf(items.subList(from, Math.min(items.size(), from + MAX_ITEMS_PER_MESSAGE)));
            sender.execute(() -> send.accept(chunk));
        }
    }

    // ---- messages of other nodes

    /** Dispatches a message from a node. It may be called on any thread. */
    public void onMessage(PeerMessage message) {
        switch (message) {
            case PeerMessage.NodeReport report -> leaderLoop.onReport(report);
            case PeerMessage.Suspicions suspicions -> leaderLoop.onSuspected(suspicions.targets());
            case PeerMessage.SeatReports seats -> leaderLoop.onSeatReports(seats.reports());
            case PeerMessage.ProbeRequests questions -> {
                recordMissed(questions);
                probe(questions);
            }
            case PeerMessage.ProbeResults findings -> {
                FailureDetector current = detector;
                if (current != null) {
                    current.onProbeResults(findings.by(), findings.results());
                }
            }
        }
    }

    /** Records which members miss heartbeats, for the log and the page. */
    private void recordMissed(PeerMessage.ProbeRequests questions) {
        raft.read(state -> {
            missed.onMonitorReport(questions, state, System.nanoTime());
            return questions;
        });
    }

    private void probe(PeerMessage.ProbeRequests questions) {
        FailureDetector current = detector;
        if (current == null) {
            return;
        }
        List<MonitoredMember> members = raft.read(state -> questions.requests().stream()
                .flatMap(question -> state
                        .member(question.group(), question.memberId())
                        .filter(member -> member.incarnation() == question.incarnation())
                        .filter(member -> UnavailableMembers.seatsOf(nodeId, member, state) == 0)
                        .map(member -> new MonitoredMember(question.group(), member, state.policy(question.group()), 0)
                                .withFingerprint(state.fingerprint(question.group(), member)))
                        .stream())
                .toList());
        members.forEach(member -> current.probe(member, questions.requester()));
    }

    @Override
    public void close() {
        sender.shutdownNow();
    }
}
