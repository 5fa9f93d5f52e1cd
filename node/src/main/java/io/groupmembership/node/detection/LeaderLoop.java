package io.groupmembership.node.detection;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.detection.ClusterTiming;
import io.groupmembership.membership.detection.LeaderProposer;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.detection.NodeFlapHistory;
import io.groupmembership.membership.detection.NodeLiveness;
import io.groupmembership.membership.detection.RemovalBatcher;
import io.groupmembership.membership.detection.SeatVoteCounter;
import io.groupmembership.membership.detection.UnstableNodes;
import io.groupmembership.membership.format.RemoveCommandPacker;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.state.KeptMembers;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.raft.RaftRole;
import io.groupmembership.node.raft.progress.Subsystem;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the node table up to date, and removes members that are gone. Every node registers itself. While this node
 * leads it collects the nodes' reports: beats are added to ticks, a node without beats is declared down
 * ({@link NodeLiveness}), and members that are suspected together are removed together ({@link RemovalBatcher},
 * {@link SeatVoteCounter}). Kept members that answer again rejoin ({@link KeptMemberRejoiner}). All of this runs on one
 * thread.
 */
public final class LeaderLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLoop.class);
    private static final long PERIOD_MILLIS = 50;

    /**
     * The period on a registered node that doesn't lead. It is longer, so that an idle cluster needs little processor
     * time.
     */
    private static final long FOLLOWER_PERIOD_MILLIS = 250;

    private static final int MAX_WAITING = 4_096;

    private static final CompletableFuture<Result> COMPLETED = CompletableFuture.completedFuture(new Result.Done());

    /** The requester of probes for members that may rejoin. No node has this name. */
    public static final String REJOIN_REQUESTER = "";

    /** The state of a term in which this node leads. */
    private record LeaderTerm(long term, LeaderProposer rounds, KeptMemberRejoiner rejoiner) {}

    private final class TermLog implements LeaderProposer.Log {
        private final long term;

        TermLog(long term) {
            this.term = term;
        }

        @Override
        public <T> T read(Function<MembershipState, T> reader) {
            return raft.read(reader);
        }

        @Override
        public BooleanSupplier proposeAboutNodes(List<Command> commands) {
            return all(commands.stream().map(command -> propose(term, command)))::isDone;
        }

        @Override
        public BooleanSupplier proposeAboutSeats(List<Command> commands) {
            CompletableFuture<Void> ending = all(commands.stream()
                    .flatMap(command -> command instanceof Command.Remove(List<Command.Removal> targets)
                            ? removalsWithCauses(targets).stream()
                            : Stream.of(command))
                    .map(command -> raft.submitInTerm(term, command)));
            // the reports for the next step may arrive first
            var _ = ending.thenRun(() -> onSeatReports(List.of()));
            commands.forEach(LeaderLoop::logRemoval);
            return ending::isDone;
        }

        @Override
        public BooleanSupplier remove(List<Command.Removal> targets) {
            return all(removalsWithCauses(targets).stream().map(LeaderLoop.this::remove))::isDone;
        }

        private static CompletableFuture<Void> all(Stream<CompletableFuture<Result>> proposals) {
            return CompletableFuture.allOf(proposals.toArray(CompletableFuture[]::new));
        }
    }

    private final class RejoinActions implements KeptMemberRejoiner.Actions {
        @Override
        public <T> T read(Function<MembershipState, T> reader) {
            return raft.read(reader);
        }

        @Override
        public void probe(MonitoredMember member) {
            prober.accept(member);
        }

        @Override
        public void join(KeptMembers.KeptMember kept) {
            raft.read(state -> KeptMembers.rejoin(state, kept)).ifPresent(command -> {
                var _ = LeaderLoop.this.submit(command).thenAccept(result -> logRejoin(kept, result));
            });
        }

        private static void logRejoin(KeptMembers.KeptMember kept, Result result) {
            if (result instanceof Result.Joins joins
                    && joins.results().getFirst() instanceof Result.Joined joined
                    && joined.created()) {
                LOG.info(
                        "{}/{} answers again and has rejoined",
                        kept.group(),
                        kept.spec().memberId());
            }
        }

        @Override
        public void submit(Command command) {
            var _ = LeaderLoop.this.submit(command);
        }
    }

    private final RaftNode raft;
    private final Command.NodeUp self;
    private final ClusterTiming timing;
    private final LongSupplier clock;
    private final NodeFlapHistory nodeReturns = new NodeFlapHistory();
    private final UnstableNodes settlingNodes = new UnstableNodes();
    private final ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().name("leader-duty").daemon().factory());

    /** Whether a count of the votes is queued. One count serves all waiting reports. */
    private boolean isCountQueued;

    private volatile Consumer<MonitoredMember> prober = _ -> {};
    private volatile UnaryOperator<Command.Removal> explainer = UnaryOperator.identity();
    private @Nullable LeaderTerm leaderTerm;
    private CompletableFuture<Result> registering = COMPLETED;
    private boolean registered;

    /**
     * @param self this node's registration
     * @param clock nanoseconds; it must keep running while the machine is suspended
     */
    public LeaderLoop(RaftNode raft, Command.NodeUp self, ClusterTiming timing, LongSupplier clock) {
        this.raft = raft;
        this.self = self;
        this.timing = timing;
        this.clock = clock;
    }

    /** Sets the action that probes members that may rejoin, for {@link #REJOIN_REQUESTER}. */
    public void setProber(Consumer<MonitoredMember> newProber) {
        prober = newProber;
    }

    /** Sets the function that adds what this node knows to the evidence of a removal. */
    public void setExplainer(UnaryOperator<Command.Removal> newExplainer) {
        explainer = newExplainer;
    }

    public void start() {
        executor.execute(this::runAndReschedule);
    }

    private void runAndReschedule() {
        runOnce();
        try {
            long delayMillis = leaderTerm == null && registered ? FOLLOWER_PERIOD_MILLIS : PERIOD_MILLIS;
            raft.recordLoopIteration(Subsystem.LEADER_LOOP, Duration.ofMillis(delayMillis));
            var _ = executor.schedule(this::runAndReschedule, delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("this node is stopping", e);
        }
    }

    // ---- reports of nodes; dropped if too many wait

    public void onReport(PeerMessage.NodeReport report) {
        runIfLeader(current ->
                current.rounds().onBeat(report.beat(), report.missing(), raft.configuredNodes(), clock.getAsLong()));
    }

    public void onSuspected(List<Command.Removal> targets) {
        runIfLeader(current -> targets.forEach(target -> current.rounds().onSuspicion(target, clock.getAsLong())));
    }

    public void onSeatReports(List<PeerMessage.SeatReport> reports) {
        runIfLeader(current -> {
            reports.forEach(report -> current.rounds().onSeatReport(report, clock.getAsLong()));
            if (!isCountQueued) {
                isCountQueued = true;
                executor.execute(() -> {
                    isCountQueued = false;
                    countVotes(current);
                });
            }
        });
    }

    /** Receives the results of probes for members that may rejoin. */
    public void onProbeResults(List<PeerMessage.ProbeResult> findings) {
        runIfLeader(current -> current.rejoiner().onProbeResult(findings, clock.getAsLong()));
    }

    private void runIfLeader(Consumer<LeaderTerm> task) {
        if (executor.getQueue().size() > MAX_WAITING) {
            return;
        }
        try {
            executor.execute(() -> {
                if (leaderTerm == null) {
                    // the sender believes that this node leads
                    runOnce();
                }
                LeaderTerm current = leaderTerm;
                if (current != null) {
                    task.accept(current);
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("this node is stopping", e);
        }
    }

    // ---- turns

    private void runOnce() {
        try {
            RaftRole role = raft.role();
            updateTerm(role);
            if (role.ready()) {
                register();
                List<NodeRecord> nodes = raft.read(MembershipState::nodes);
                nodeReturns.observe(nodes, clock.getAsLong());
                List<String> settling = settlingNodes.observe(nodes, raft.configuredNodes(), clock.getAsLong());
                raft.setSettlingNodes(raft.read(MembershipState::hasSeats) ? settling : List.of());
            }
            LeaderTerm current = leaderTerm;
            if (current != null) {
                countVotes(current);
            }
            // a recovering survivor confirms nobody until all leases that others may have granted have expired
            if (current != null
                    && raft.servesClients()
                    && current.rounds().tick(raft.commitIndex(), clock.getAsLong())) {
                current.rejoiner().runOnce(clock.getAsLong());
            }
        } catch (RuntimeException e) {
            LOG.warn("the node table could not be updated: {}", e.toString());
        }
    }

    private void updateTerm(RaftRole role) {
        if (!role.isLeader()) {
            leaderTerm = null;
        } else if (leaderTerm == null || leaderTerm.term() != role.term()) {
            leaderTerm = new LeaderTerm(
                    role.term(),
                    new LeaderProposer(
                            new TermLog(role.term()),
                            new NodeLiveness(timing, nodeReturns, clock.getAsLong()),
                            new RemovalBatcher(timing),
                            new SeatVoteCounter(clock.getAsLong())),
                    new KeptMemberRejoiner(new RejoinActions(), clock.getAsLong()));
        }
    }

    private void register() {
        if (!registering.isDone()) {
            return;
        }
        Optional<NodeRecord> known = raft.read(state -> state.node(self.nodeId()));
        registered = known.isPresent() && isRegisteredAs(known.get(), self);
        if (!registered) {
            registering = submit(self);
        }
    }

    private static boolean isRegisteredAs(NodeRecord record, Command.NodeUp wanted) {
        return record.address().equals(wanted.address())
                && record.udpAddress().equals(wanted.udpAddress())
                && record.hashKey().equals(wanted.hashKey());
    }

    private CompletableFuture<Result> propose(long term, Command command) {
        CompletableFuture<Result> committed = raft.submitInTerm(term, command);
        return command instanceof Command.NodeDown down
                ? committed.whenComplete((result, _) -> {
                    if (result instanceof Result.Done) {
                        LOG.info(
                                "{} is declared down: no valid beat for {} ms",
                                down.nodeId(),
                                timing.nodeTimeoutMillis());
                    }
                })
                : committed;
    }

    private void countVotes(LeaderTerm current) {
        current.rounds().countVotes(raft.servesClients(), clock.getAsLong());
    }

    private static void logRemoval(Command command) {
        if (command instanceof Command.RevokeSuspected(List<Command.SuspectedMember> members)) {
            Command.SuspectedMember first = members.getFirst();
            LOG.info(
                    "{} members are silent at two seats, the first is {}/{} incarnation {}",
                    members.size(),
                    first.group(),
                    first.memberId(),
                    first.incarnation());
        } else if (command instanceof Command.Remove(List<Command.Removal> targets)) {
            LOG.info("removing {} members", targets.size());
        }
    }

    /** Adds the causes to the removals, and only then packs them into commands, because causes take space too. */
    private List<Command.Remove> removalsWithCauses(List<Command.Removal> targets) {
        return RemoveCommandPacker.of(targets.stream().map(explainer).toList());
    }

    private CompletableFuture<Result> remove(Command.Remove command) {
        int members = command.targets().size();
        LOG.info("removing {} members", members);
        return submit(command).whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.info("{} removals were not committed: {}", members, failure.getMessage());
            }
        });
    }

    private CompletableFuture<Result> submit(Command command) {
        return raft.submit(new CommandRequest(Optional.empty(), command));
    }

    // ---- shutdown

    /**
     * Announces that this node is leaving, so that others take over its members at once. Waits at most this long. The
     * node must have stopped its beats before.
     */
    public void leave(Duration timeout) {
        executor.shutdownNow();
        Optional<NodeRecord> known = raft.read(state -> state.node(self.nodeId()));
        if (known.isEmpty() || !known.get().live()) {
            return;
        }
        try {
            Result result = submit(
                            new Command.NodeDown(self.nodeId(), known.get().liveness()))
                    .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            LOG.debug("this node announced its shutdown: {}", result);
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("this node could not announce its shutdown: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
