package io.groupmembership.node.raft.configuration;

import io.groupmembership.node.raft.DivisionStatus;
import io.groupmembership.node.raft.LeadershipTransfer;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.raft.RaftPeers;
import io.groupmembership.node.raft.commit.BatchSender;
import io.groupmembership.node.raft.replica.RefusedException;
import io.groupmembership.node.raft.replica.UnavailableException;
import io.groupmembership.protocol.api.RaftState;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;

/**
 * Changes the Raft group on the leader. It trusts no caller: it checks that each change is safe, based on Raft's own
 * configuration and on what the leader knows about the peers.
 */
public final class RaftAdministrator implements RaftAdministration {
    /** A peer that was silent for longer does not count towards the majority after a change. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(2);

    /** How long a change may take. A new peer has to fetch a snapshot first. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(90);

    /** A follower that is further behind has to fetch a snapshot, or needs a long time to catch up. */
    private static final long MAX_LAG_ENTRIES = 10_000;

    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);

    private final RaftNode raft;
    private final Duration maxSilence;
    private final Duration transferTimeout;

    /** Whether a change is in progress. Ratis does not know this between two steps. */
    private final AtomicBoolean changing = new AtomicBoolean();

    private final AtomicBoolean resetting = new AtomicBoolean();

    public RaftAdministrator(RaftNode raft) {
        this(raft, MAX_SILENCE, TRANSFER_TIMEOUT);
    }

    public RaftAdministrator(RaftNode raft, Duration maxSilence, Duration transferTimeout) {
        this.raft = raft;
        this.maxSilence = maxSilence;
        this.transferTimeout = transferTimeout;
    }

    @Override
    public CompletableFuture<RaftState> changeConfiguration(
            Optional<List<String>> expectedPeerIds, List<RaftState.Peer> peers) {
        return runOnLeader((server, division) -> {
            if (!changing.compareAndSet(false, true)) {
                throw new RefusedException(ConfigurationCheck.CHANGE_IN_PROGRESS);
            }
            return CompletableFuture.completedFuture(expectedPeerIds)
                    .thenCompose(expected -> begin(server, division, expected, peers))
                    .whenComplete((_, _) -> {
                        raft.formatHold().release();
                        changing.set(false);
                    });
        });
    }

    private CompletableFuture<RaftState> begin(
            RaftServer server,
            RaftServer.Division division,
            Optional<List<String>> expectedPeerIds,
            List<RaftState.Peer> wanted) {
        RaftState before = raft.status().state();
        return ConfigurationCheck.refusal(
                        before.peers(),
                        !before.oldPeers().isEmpty(),
                        expectedPeerIds,
                        wanted,
                        healthyPeers(before),
                        before.peerId())
                .<CompletableFuture<RaftState>>map(
                        refusal -> CompletableFuture.failedFuture(new RefusedException(refusal)))
                .orElseGet(() -> checkNewPeers(before, wanted)
                        .thenCompose(
                                _ -> runSteps(server, division, wanted, System.nanoTime() + CHANGE_TIMEOUT.toNanos()))
                        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                                withPartialResult(BatchSender.causeOf(failure), before))));
    }

    private CompletableFuture<Void> checkNewPeers(RaftState current, List<RaftState.Peer> wanted) {
        List<RaftState.Peer> added =
                wanted.stream().filter(peer -> !current.peers().contains(peer)).toList();
        // a DNS lookup would block the carrier of a virtual thread
        return CompletableFuture.runAsync(
                () -> new NewPeerCheck(raft).await(added),
                Thread.ofPlatform().name("new-peer-check").daemon()::start);
    }

    /**
     * Runs the remaining steps to the wanted configuration. Ratis refuses each step until the previous one is committed
     * in its own term.
     */
    private CompletableFuture<RaftState> runSteps(
            RaftServer server, RaftServer.Division division, List<RaftState.Peer> wanted, long deadlineNanos) {
        RaftState current = raft.status().state();
        Optional<List<RaftState.Peer>> next =
                ConfigurationSteps.next(current.peers(), wanted, healthyPeers(current), current.peerId());
        if (next.isEmpty()) {
            return CompletableFuture.completedFuture(current);
        }
        SetConfigurationRequest request = new SetConfigurationRequest(
                ClientId.randomId(),
                division.getId(),
                division.getGroup().getGroupId(),
                CallId.getAndIncrement(),
                SetConfigurationRequest.Arguments.newBuilder()
                        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                        .setServersInCurrentConf(
                                current.peers().stream().map(RaftPeers::peer).toList())
                        .setServersInNewConf(
                                next.get().stream().map(RaftPeers::peer).toList())
                        .build());
        Duration left = Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime()));
        // Ratis completes the future while it holds the lock that the next step needs
        return call(() -> server.setConfigurationAsync(request), left)
                .thenComposeAsync(_ -> runSteps(server, division, wanted, deadlineNanos), Thread::startVirtualThread);
    }

    /**
     * Adds the new configuration to a refusal if some steps were made: otherwise a refusal means that nothing was
     * changed.
     */
    private Throwable withPartialResult(Throwable failure, RaftState before) {
        RaftState after = raft.status().state();
        return failure instanceof RefusedException && !after.peers().equals(before.peers())
                ? new RefusedException(failure.getMessage() + "; the configuration is now "
                        + after.peers().stream().map(RaftState.Peer::peerId).toList())
                : failure;
    }

    /**
     * Returns the peerIds that the leader has heard from recently and that have nearly caught up, including its own.
     */
    private Set<String> healthyPeers(RaftState current) {
        Map<String, DivisionStatus.Follower> followers = raft.knownFollowers();
        Set<String> healthyPeers = new HashSet<>(Set.of(current.peerId()));
        for (RaftState.Peer peer : current.peers()) {
            DivisionStatus.Follower follower = followers.get(RaftPeers.nodeId(RaftPeerId.valueOf(peer.peerId())));
            if (follower != null
                    && follower.silence().compareTo(maxSilence) < 0
                    && follower.missingEntries() < MAX_LAG_ENTRIES) {
                healthyPeers.add(peer.peerId());
            }
        }
        return healthyPeers;
    }

    @Override
    public CompletableFuture<Void> transferLeadership(String nodeId) {
        return runOnLeader((server, division) -> {
            RaftPeerId target = raft.status().state().peers().stream()
                    .map(peer -> RaftPeerId.valueOf(peer.peerId()))
                    .filter(peerId -> RaftPeers.nodeId(peerId).equals(nodeId))
                    .findFirst()
                    .orElseThrow(() -> new RefusedException(nodeId + " is not in the configuration"));
            if (target.equals(division.getId())) {
                return CompletableFuture.completedFuture(null);
            }
            return call(
                    () -> LeadershipTransfer.transferTo(target, server, division, transferTimeout), transferTimeout);
        });
    }

    @Override
    public void acceptClusterSize(int peers) {
        raft.acceptClusterSize(peers);
    }

    @Override
    public CompletableFuture<RaftState> recover(long recoveryEpoch) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return raft.recover(recoveryEpoch);
                    } catch (IOException e) {
                        throw new UnavailableException("the volume can't be written: " + e.getMessage(), true);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                        throw new UnavailableException("this node is stopping", false);
                    }
                },
                command -> Thread.ofPlatform().name("recovery").start(command));
    }

    @Override
    public CompletableFuture<Void> reset(List<RaftState.Peer> configuration, long stateBytes) {
        if (!resetting.compareAndSet(false, true)) {
            return CompletableFuture.failedFuture(new UnavailableException("a reset is already in progress", false));
        }
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        raft.reset(configuration, stateBytes);
                    } catch (IOException e) {
                        throw new UnavailableException("the volume can't be written: " + e.getMessage(), true);
                    } finally {
                        resetting.set(false);
                    }
                },
                command -> Thread.ofPlatform().name("reset").start(command));
    }

    private interface Action<T> {
        CompletableFuture<T> run(RaftServer server, RaftServer.Division division) throws IOException;
    }

    private <T> CompletableFuture<T> runOnLeader(Action<T> action) {
        Optional<RaftServer> server = raft.server();
        Optional<RaftServer.Division> division = raft.division();
        if (server.isEmpty() || division.isEmpty()) {
            return CompletableFuture.failedFuture(new UnavailableException("this node is starting", false));
        }
        if (!division.get().getInfo().isLeader()) {
            return CompletableFuture.failedFuture(raft.status()
                    .leaderNodeId()
                    .<RuntimeException>map(leader -> new RefusedException(leader + " leads: use that node"))
                    .orElseGet(() -> new UnavailableException("no node leads now", false)));
        }
        try {
            return action.run(server.get(), division.get());
        } catch (RefusedException e) {
            return CompletableFuture.failedFuture(e);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(new UnavailableException(String.valueOf(e.getMessage()), true));
        }
    }

    /** A call to Ratis. */
    private interface Request {
        CompletableFuture<RaftClientReply> send() throws IOException;
    }

    /**
     * Completes if Ratis reports success. Otherwise fails with the exception that {@link AdministrationFailure}
     * returns.
     */
    private static CompletableFuture<Void> call(Request request, Duration timeout) {
        CompletableFuture<RaftClientReply> reply;
        try {
            reply = request.send();
        } catch (IOException | RuntimeException e) {
            reply = CompletableFuture.failedFuture(e);
        }
        return reply.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).handle((answer, failure) -> {
            if (failure != null) {
                throw AdministrationFailure.of(BatchSender.causeOf(failure));
            }
            if (!answer.isSuccess()) {
                throw AdministrationFailure.of(answer.getException());
            }
            return null;
        });
    }
}
