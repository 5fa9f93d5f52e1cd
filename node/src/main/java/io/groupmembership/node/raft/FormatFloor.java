package io.groupmembership.node.raft;

import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.raft.progress.Subsystem;
import io.groupmembership.node.raft.replica.FormatGate;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.protocol.api.RaftState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps clients away until {@link FloorDecision} lets this node serve them, and raises an older cluster to
 * {@link FormatLevel#FLOOR}. Once open, it stays open until the process ends.
 *
 * <p>A blocked node still votes, replicates and monitors. But as the Raft leader it would renew no leases, so it hands
 * the leadership to an old node. It can't just abstain, because its log may be the longest.
 */
final class FormatFloor {
    private static final Logger LOG = LoggerFactory.getLogger(FormatFloor.class);
    private static final long RETRY_MILLIS = 100;

    private static final String REMEDY = ": stop all nodes, and start them with this release (on Kubernetes: delete all"
            + " pods of the GM nodes), or go back, and upgrade to 0.6.0 first (docs/older-releases.md)";

    private record Obstacle(String reason, long sinceNanos) {}

    private final Replica replica;
    private final Function<CommandRequest, CompletableFuture<Result>> log;
    private final Consumer<List<String>> handOver;
    private final ScheduledExecutorService scheduler;

    private volatile boolean hasLevel;
    private volatile Optional<Obstacle> obstacle = Optional.empty();
    private Optional<CompletableFuture<Void>> decided = Optional.empty();

    /**
     * @param log proposes a request without the checks of {@link FormatGate}
     * @param handOver transfers the leadership to one of these nodes, if this node leads; must return at once
     */
    FormatFloor(
            Replica replica,
            Function<CommandRequest, CompletableFuture<Result>> log,
            Consumer<List<String>> handOver,
            ScheduledExecutorService scheduler) {
        this.replica = replica;
        this.log = log;
        this.handOver = handOver;
        this.scheduler = scheduler;
    }

    /** Before the first decision, the level alone counts, so that a node without a majority can serve stale reads. */
    boolean isOpen() {
        if (!hasLevel
                && replica.tryRead(MembershipState::level)
                        .filter(FormatFloor::isEnough)
                        .isPresent()) {
            hasLevel = true;
        }
        return hasLevel && obstacle.isEmpty();
    }

    /** Returns why old nodes keep this one from serving, and what to do. */
    Optional<RaftState.Stall> stall() {
        return obstacle.map(found -> new RaftState.Stall(
                Subsystem.UPGRADE.word(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - found.sinceNanos),
                found.reason));
    }

    /**
     * Keeps trying until this node may serve. Call this once it has caught up; further calls start nothing.
     *
     * @return completes once the floor is open or blocked
     */
    synchronized CompletableFuture<Void> decide() {
        if (decided.isEmpty()) {
            decided = Optional.of(new CompletableFuture<>());
            attempt(decided.get());
        }
        return decided.get();
    }

    private void attempt(CompletableFuture<Void> done) {
        var _ = askPeers()
                .thenComposeAsync(decision -> carryOut(decision, done), scheduler)
                .exceptionally(_ -> false)
                .thenAccept(isOpen -> {
                    if (!isOpen && !scheduler.isShutdown()) {
                        var _ = scheduler.schedule(() -> attempt(done), RETRY_MILLIS, TimeUnit.MILLISECONDS);
                    }
                });
    }

    private CompletableFuture<FloorDecision> askPeers() {
        FormatLevel level = replica.read(MembershipState::level);
        // no old node can have reached this level
        if (level.includes(FormatLevel.LEVEL_9)) {
            return CompletableFuture.completedFuture(new FloorDecision.Serve());
        }
        return replica.awaitFormatSupport(FormatGate.QUERY_TIMEOUT)
                .thenApply(answers -> FloorDecision.of(level, answers));
    }

    /** Completes with whether the floor is open. */
    private CompletableFuture<Boolean> carryOut(FloorDecision decision, CompletableFuture<Void> done) {
        if (decision instanceof FloorDecision.Serve) {
            return raise().thenApply(_ -> {
                obstacle.ifPresent(_ -> LOG.info("no old node is in the way any more, so this node serves clients"));
                hasLevel = true;
                obstacle = Optional.empty();
                done.complete(null);
                return true;
            });
        }
        if (decision instanceof FloorDecision.Blocked(List<String> oldNodes, String reason)) {
            block(reason + REMEDY);
            handOver.accept(oldNodes);
            done.complete(null);
        }
        return CompletableFuture.completedFuture(false);
    }

    private void block(String reason) {
        if (!obstacle.map(Obstacle::reason).equals(Optional.of(reason))) {
            LOG.warn(reason);
            obstacle = Optional.of(
                    new Obstacle(reason, obstacle.map(Obstacle::sinceNanos).orElseGet(System::nanoTime)));
        }
    }

    private CompletableFuture<Void> raise() {
        FormatLevel level = replica.read(MembershipState::level);
        if (isEnough(level)) {
            return CompletableFuture.completedFuture(null);
        }
        return log.apply(new CommandRequest(Optional.empty(), FormatLevel.FLOOR.raisingCommand()))
                .thenCompose(_ -> replica.barrier())
                .thenRun(() -> LOG.info(
                        "the format level has risen from {} to {}, so a node of 0.2.0 or earlier can't take part",
                        level.number(),
                        FormatLevel.FLOOR.number()));
    }

    private static boolean isEnough(FormatLevel level) {
        return level.includes(FormatLevel.FLOOR);
    }
}
