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
import io.groupmembership.node.raft.progress.Part;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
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
 * ({@link NodeLiveness}), and members that are suspected together are removed together ({@link RemovalBatcher}, {@link SeatVoteCounter}).
 * Kept members that answer again rejoin ({@link ReturningMembers}). All of this runs on one thread.
 */
public final class LeaderLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLoop.class);
    private static final long PERIOD_MILLIS = 50;

    /** On a registered node that doesn't lead, so that an idle cluster needs little processor time. */
    private static final long FOLLOWER_PERIOD_MILLIS = 250;

    private static final int MAX_WAITING = 4_096;

    private static final CompletableFuture<Result> NOTHING = CompletableFuture.completedFuture(new Result.Done());

    /** The requester of probes for members that may rejoin. No node has this name. */
    public static final String RETURNS = "";

    /** The state of a term in which this node leads. */
    private record LeaderTerm(long term, LeaderProposer rounds, ReturningMembers returning) {}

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
                            ? explained(targets).stream()
                            : Stream.of(command))
                    .map(command -> raft.submitInTerm(term, command)));
            // the reports for the next step may arrive first
            var _ = ending.thenRun(() -> voted(List.of()));
            commands.forEach(LeaderLoop::logEnd);
            return ending::isDone;
        }

        @Override
        public BooleanSupplier remove(List<Command.Removal> targets) {
            return all(explained(targets).stream().map(LeaderLoop.this::remove))::isDone;
        }

        private static CompletableFuture<Void> all(Stream<CompletableFuture<Result>> proposals) {
            return CompletableFuture.allOf(proposals.toArray(CompletableFuture[]::new));
        }
    }

    private final class Returns implements ReturningMembers.Actions {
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
                var _ = LeaderLoop.this.submit(command).thenAccept(result -> rejoined(kept, command, result));
            });
        }

        /** The older command lets a member in that is no longer kept, so that one leaves again. */
        private void rejoined(KeptMembers.KeptMember kept, Command command, Result result) {
            if (result instanceof Result.Joins joins
                    && joins.results().getFirst() instanceof Result.Joined joined
                    && joined.created()) {
                String memberId = kept.spec().memberId();
                LOG.info("{}/{} answers again and has rejoined", kept.group(), memberId);
                if (command instanceof Command.Join
                        && !raft.read(state -> KeptMembers.isKept(state, kept.group(), memberId))) {
                    submit(new Command.Leave(kept.group(), memberId, OptionalLong.of(joined.incarnation())));
                }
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

    /** Whether the votes are about to be counted: once for all reports that wait. */
    private boolean isCountQueued;

    private volatile Consumer<MonitoredMember> prober = _ -> {};
    private volatile UnaryOperator<Command.Removal> explainer = UnaryOperator.identity();
    private @Nullable LeaderTerm leading;
    private CompletableFuture<Result> registering = NOTHING;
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

    /** Sets the action that probes members that may rejoin, for {@link #RETURNS}. */
    public void setProber(Consumer<MonitoredMember> newProber) {
        prober = newProber;
    }

    /** Sets the function that adds what this node knows to the evidence of a removal. */
    public void setExplainer(UnaryOperator<Command.Removal> newExplainer) {
        explainer = newExplainer;
    }

    public void start() {
        executor.execute(this::turns);
    }

    private void turns() {
        turn();
        try {
            long pause = leading == null && registered ? FOLLOWER_PERIOD_MILLIS : PERIOD_MILLIS;
            raft.turned(Part.LEADER_LOOP, Duration.ofMillis(pause));
            var _ = executor.schedule(this::turns, pause, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("this node is stopping", e);
        }
    }

    // ---- reports of nodes; dropped if too many wait

    public void heard(PeerMessage.NodeReport report) {
        hear(now -> now.rounds().onBeat(report.beat(), report.missing(), raft.configuredNodes(), clock.getAsLong()));
    }

    public void suspected(List<Command.Removal> targets) {
        hear(now -> targets.forEach(target -> now.rounds().onSuspicion(target, clock.getAsLong())));
    }

    public void voted(List<PeerMessage.SeatReport> reports) {
        hear(now -> {
            reports.forEach(report -> now.rounds().onSeatReport(report, clock.getAsLong()));
            if (!isCountQueued) {
                isCountQueued = true;
                executor.execute(() -> {
                    isCountQueued = false;
                    countVotes(now);
                });
            }
        });
    }

    /** The results of probes for members that may rejoin. */
    public void found(List<PeerMessage.ProbeResult> findings) {
        hear(now -> now.returning().found(findings, clock.getAsLong()));
    }

    private interface Hearing {
        void by(LeaderTerm leading);
    }

    private void hear(Hearing hearing) {
        if (executor.getQueue().size() > MAX_WAITING) {
            return;
        }
        try {
            executor.execute(() -> {
                if (leading == null) {
                    // the sender believes that this node leads
                    turn();
                }
                LeaderTerm now = leading;
                if (now != null) {
                    hearing.by(now);
                }
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("this node is stopping", e);
        }
    }

    // ---- turns

    private void turn() {
        try {
            RaftRole standing = raft.standing();
            lead(standing);
            if (standing.ready()) {
                register();
                List<NodeRecord> nodes = raft.read(MembershipState::nodes);
                nodeReturns.observe(nodes, clock.getAsLong());
                List<String> settling = settlingNodes.observe(nodes, raft.configuredNodes(), clock.getAsLong());
                raft.settling(raft.read(MembershipState::hasSeats) ? settling : List.of());
            }
            LeaderTerm now = leading;
            if (now != null) {
                countVotes(now);
            }
            // a recovering survivor confirms nobody until all leases that others may have granted have expired
            if (now != null && raft.servesClients() && now.rounds().tick(raft.commitIndex(), clock.getAsLong())) {
                now.returning().turn(clock.getAsLong());
            }
        } catch (RuntimeException e) {
            LOG.warn("the node table could not be updated: {}", e.toString());
        }
    }

    private void lead(RaftRole standing) {
        if (!standing.leads()) {
            leading = null;
        } else if (leading == null || leading.term() != standing.term()) {
            leading = new LeaderTerm(
                    standing.term(),
                    new LeaderProposer(
                            new TermLog(standing.term()),
                            new NodeLiveness(timing, nodeReturns, clock.getAsLong()),
                            new RemovalBatcher(timing),
                            new SeatVoteCounter(clock.getAsLong())),
                    new ReturningMembers(new Returns(), clock.getAsLong()));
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
        CompletableFuture<Result> agreed = raft.submitInTerm(term, command);
        return command instanceof Command.NodeDown down
                ? agreed.whenComplete((_, failure) -> {
                    if (failure == null) {
                        LOG.info(
                                "{} is declared down: no valid beat for {} ms",
                                down.nodeId(),
                                timing.nodeTimeoutMillis());
                    }
                })
                : agreed;
    }

    private void countVotes(LeaderTerm now) {
        now.rounds().countVotes(raft.servesClients(), clock.getAsLong());
    }

    private static void logEnd(Command command) {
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

    /** Packs the removals after their causes are added, because those take room too. */
    private List<Command.Remove> explained(List<Command.Removal> targets) {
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
    public void leave(Duration limit) {
        executor.shutdownNow();
        Optional<NodeRecord> known = raft.read(state -> state.node(self.nodeId()));
        if (known.isEmpty() || !known.get().live()) {
            return;
        }
        try {
            Result result = submit(
                            new Command.NodeDown(self.nodeId(), known.get().liveness()))
                    .get(limit.toMillis(), TimeUnit.MILLISECONDS);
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
