package io.groupmembership.sidecar.rules.shard;

import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.ShardList;
import io.groupmembership.sidecar.rules.application.ApplicationState;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.AgentContextSupport;
import io.groupmembership.sidecar.rules.lease.LeaseRelease;
import io.groupmembership.sidecar.rules.promise.Candidacy.Goodbye;
import io.groupmembership.sidecar.rules.promise.Ownership;
import io.groupmembership.sidecar.rules.reader.ReaderRegistry;
import io.groupmembership.sidecar.rules.timing.RequestRetrier;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tells the application which shards it has, as the {@link Ownership} of the current incarnation decides. Once the
 * application has asked, it reports to the nodes. The member's lists of shards come with its state.
 */
public final class MemberShards extends AgentContextSupport {

    /**
     * What the member tells the nodes: how many shards it can take, which it has released, and which are failing.
     *
     * @param failures empty if the nodes know them, or can't store them
     */
    public record Report(int capacity, List<Grant> released, Optional<List<ShardFailure>> failures) {}

    /** The reader's name for the agent's own commands. No request to the local API can use it. */
    private static final String COMMAND_READER = "the command";

    private final ApplicationState application;
    private final LeaseRelease leaseRelease;
    private final ReaderRegistry readers;
    private final Runnable expectWork;
    private final RequestRetrier<Report> reports;
    private final ShardFailureTracker failing;
    private Ownership ownership = new Ownership(0);
    private boolean wasRequested;
    private Runnable onFirstRequest = () -> {};
    private boolean lacksShards;
    private List<ShardFailure> failures = List.of();

    /** Requests whose client is still connected. */
    private final Set<Poll> open = new HashSet<>();

    /** Whether a reader has been connected since the membership began to end. */
    private boolean isListening;

    public MemberShards(
            AgentContext context,
            ApplicationState application,
            LeaseRelease leaseRelease,
            ReaderRegistry readers,
            Supplier<Optional<Long>> watchedIncarnation,
            Runnable expectWork) {
        super(context);
        this.application = application;
        this.leaseRelease = leaseRelease;
        this.readers = readers;
        this.expectWork = expectWork;
        reports = new RequestRetrier<>(timer, log, factory.random(), watchedIncarnation, this::report);
        failing = new ShardFailureTracker(timer, () -> true);
        ownership.end();
    }

    // ---- the membership

    public void onAdmitted() {
        ownership = factory.ownership(timer.now());
        wasRequested = false;
    }

    public void onMembershipEnded() {
        ownership.end();
        isListening = !open.isEmpty();
    }

    public Goodbye leaveMode(boolean applicationEnded) {
        if (!ownership.isHeld(timer.now()) || (applicationEnded && !isListening)) {
            return Goodbye.LEAVE;
        }
        return isListening ? Goodbye.WAIT : Goodbye.REVOKE;
    }

    // ---- the nodes

    /**
     * Sets an action that runs once, when shards are first requested. So members without shards need no thread
     * for them.
     */
    public void onFirstRequest(Runnable action) {
        onFirstRequest = action;
    }

    private void markRequested() {
        if (!wasRequested) {
            wasRequested = true;
            expectWork.run();
            onFirstRequest.run();
            onFirstRequest = () -> {};
            timer.signalChange();
        }
    }

    public RequestRetrier<Report> reports() {
        return reports;
    }

    public boolean wasRequested() {
        return wasRequested;
    }

    public boolean isInUse() {
        return ownership.isInUse(timer.now());
    }

    /** Counts the member's shards that the application runs, or is still stopping. */
    public int countInUse() {
        int released = ownership
                .report(timer.now())
                .map(report -> report.released().size())
                .orElse(0);
        return ownership.list().kept().size() + ownership.list().recalled().size() - released;
    }

    public boolean hasList() {
        return ownership.list().position() >= 0;
    }

    public void setFailures(List<ShardFailure> latest) {
        if (!latest.equals(failures)) {
            if (failures.isEmpty()
                    && settings.movesFailingShards()
                    && ownership.list().failures() == null) {
                log.warn("--move-failing has no effect until the cluster has format level 8");
            }
            failures = latest;
            timer.signalChange();
        }
    }

    private Optional<Report> report() {
        timer.wakeIn(ownership.nanosUntilDue(timer.now()));
        ShardList list = ownership.list();
        Optional<List<ShardFailure>> unreported = Optional.of(failures)
                .filter(own -> list.capacity() > 0 && list.failures() != null && !own.equals(list.failures()));
        return ownership
                .report(timer.now())
                .map(report -> new Report(report.capacity(), report.released(), unreported))
                .or(() -> unreported.map(_ -> new Report(list.capacity(), List.of(), unreported)));
    }

    public void onList(ShardList list) {
        ownership.listed(list);
        if (wasRequested && list.count() == 0 && !lacksShards) {
            log.warn(
                    "the group has no shards: waiting until 'gm shards --count' or spec.shards of its Group sets some");
        }
        lacksShards = wasRequested && list.count() == 0;
        timer.signalChange();
    }

    // ---- the application

    /**
     * Begins one request of the local API. The parameters are explained at {@link Ownership#asks} and {@link
     * ReaderRegistry#open}.
     *
     * @param after the version that the reader has; negative if it wants an answer at once
     */
    public Poll poll(String reader, int capacity, long after, long done, OptionalLong startedNanos) {
        if (readers.checkWithheld(startedNanos)) {
            return new Poll(reader, after, null, after == 0 ? ReaderRegistry.POLL_INTERVAL.toNanos() : 0);
        }
        ownership.asks(reader, limited(capacity), done, timer.now());
        markRequested();
        isListening = true;
        Poll poll = new Poll(reader, after, ownership, Ownership.LONGEST_WAIT_NANOS);
        poll.acknowledges = done != 0;
        open.add(poll);
        timer.signalChange();
        return poll;
    }

    /** Records which of the reader's shards keep failing. Call this with each of its requests. */
    public void reportFailing(String reader, Set<Integer> shards) {
        ownership.shardsOf(reader).filter(_ -> hasList()).ifPresent(grants -> {
            Set<Integer> held = shards.isEmpty() && failures.isEmpty()
                    ? Set.of()
                    : grants.stream().map(Grant::shard).collect(Collectors.toSet());
            failing.onReported(held, shards);
            setFailures(failing.update(held, ownership.list().count()));
        });
    }

    private int limited(int capacity) {
        return Math.min(capacity, settings.maxShards());
    }

    /** A long poll: a request that waits until the reader's shards or lease change. */
    public final class Poll {
        private final String reader;
        private final long after;
        private final long deadlineNanos;
        private boolean disconnected;

        /**
         * Whether the reader acknowledges stopped shards. Others get no grace time, because they would use it all up.
         */
        private boolean acknowledges;

        /** The ownership of the incarnation that was current when the poll began; null if the answer is withheld. */
        private final @Nullable Ownership polled;

        private Poll(String reader, long after, @Nullable Ownership polled, long waitNanos) {
            this.reader = reader;
            this.after = after;
            this.polled = polled;
            this.deadlineNanos = timer.now() + waitNanos;
        }

        /** Applies a partial confirmation that came with this request. See {@link Ownership#confirmsAllBut}. */
        public void confirmAllBut(long version, Set<Integer> stopping) {
            if (polled != null) {
                acknowledges = true;
                polled.confirmsAllBut(reader, version, stopping);
                timer.signalChange();
            }
        }

        /** Returns the answer, which is a promise; empty until it is due. */
        public Optional<Ownership.Answer> answer() {
            long nowNanos = timer.now();
            boolean isOver = disconnected || timer.isDueElseWake(deadlineNanos);
            if (polled == null) {
                return isOver ? Optional.of(new Ownership.Answer(0, 0, List.of(), nowNanos)) : Optional.empty();
            }
            boolean promises = polled.equals(ownership)
                    && !disconnected
                    && !member.candidacy().isVoid();
            long endsNanos = promises ? member.leaseEnd().orElse(nowNanos) : nowNanos;
            if (!isOver && polled.equals(ownership) && !polled.hasNews(reader, after, endsNanos, nowNanos)) {
                return Optional.empty();
            }
            open.remove(this);
            leaseRelease.recordPromise();
            if (acknowledges) {
                polled.prolong(reader, endsNanos, application.grace().toNanos(), nowNanos);
            }
            return Optional.of(polled.answer(reader, endsNanos, nowNanos));
        }

        public void onDisconnected() {
            disconnected = true;
            if (open.remove(this) && open.isEmpty()) {
                isListening = false;
            }
            timer.signalChange();
        }
    }

    /** Call this before each poll of a reader that is closing, and give that poll the capacity 0. */
    public void onClosing(String reader) {
        ownership.closes(reader, timer.now());
    }

    /** Called when the reader has stopped all shards for good. */
    public void leave(String reader) {
        ownership.leaves(reader, timer.now());
        timer.signalChange();
    }

    /** Returns the shards for which the agent should run its command. See {@link Ownership#supervise}. */
    public Ownership.Answer supervise(int capacity, Set<Grant> running) {
        long nowNanos = timer.now();
        Optional<Ownership.Report> before = ownership.report(nowNanos);
        Ownership.Answer answer = ownership.supervise(COMMAND_READER, limited(capacity), running, nowNanos);
        markRequested();
        if (!ownership.report(nowNanos).equals(before)) {
            timer.signalChange();
        }
        return answer;
    }
}
