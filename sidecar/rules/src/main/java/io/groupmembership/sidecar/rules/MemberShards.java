package io.groupmembership.sidecar.rules;

import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.protocol.lease.Candidacy.Goodbye;
import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.Ownership;
import io.groupmembership.protocol.lease.ShardList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tells the application which shards it has, as the {@link Ownership} of the present incarnation decides. Once the
 * application has asked, it reports to the nodes. The member's lists of shards come with its state; older nodes send them
 * on a stream of their own.
 */
public final class MemberShards {

    /** @param failures empty if the nodes know them, or can't store them */
    public record Report(int capacity, List<Grant> released, Optional<List<ShardFailure>> failures) {}

    private final AgentState agent;
    private final RequestSlot slot;
    private final Backoff backoff;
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

    MemberShards(AgentState agent) {
        this.agent = agent;
        slot = new RequestSlot(agent.timer);
        backoff = Backoff.forRequests(agent.factory.random());
        reports = new RequestRetrier<>(agent, this::report);
        failing = new ShardFailureTracker(agent, () -> true);
        ownership.end();
    }

    // ---- the membership

    void onAdmitted() {
        ownership = agent.factory.ownership(agent.timer.now());
        wasRequested = false;
    }

    void onMembershipEnded() {
        ownership.end();
        isListening = !open.isEmpty();
    }

    Goodbye leaveMode(boolean applicationEnded) {
        if (!ownership.isHeld(agent.timer.now()) || (applicationEnded && !isListening)) {
            return Goodbye.LEAVE;
        }
        return isListening ? Goodbye.WAIT : Goodbye.REVOKE;
    }

    // ---- the nodes

    /** Runs the action once, so that members without shards need no thread and no stream for them. */
    public void onFirstRequest(Runnable action) {
        onFirstRequest = action;
    }

    private void markRequested() {
        if (!wasRequested) {
            wasRequested = true;
            agent.lifecycle().expectWork();
            onFirstRequest.run();
            onFirstRequest = () -> {};
            agent.timer.signalChange();
        }
    }

    public RequestRetrier<Report> reports() {
        return reports;
    }

    boolean wasRequested() {
        return wasRequested;
    }

    boolean isInUse() {
        return ownership.isInUse(agent.timer.now());
    }

    boolean hasList() {
        return ownership.list().position() >= 0;
    }

    void setFailures(List<ShardFailure> latest) {
        if (!latest.equals(failures)) {
            if (failures.isEmpty()
                    && agent.settings.movesFailing()
                    && ownership.list().failures() == null) {
                agent.log.warn("--move-failing has no effect until the cluster has format level 8");
            }
            failures = latest;
            agent.timer.signalChange();
        }
    }

    private Optional<Report> report() {
        agent.timer.wakeIn(ownership.nanosUntilDue(agent.timer.now()));
        ShardList list = ownership.list();
        Optional<List<ShardFailure>> news = Optional.of(failures)
                .filter(own -> list.capacity() > 0 && list.failures() != null && !own.equals(list.failures()));
        return ownership
                .report(agent.timer.now())
                .map(report -> new Report(report.capacity(), report.released(), news))
                .or(() -> news.map(_ -> new Report(list.capacity(), List.of(), news)));
    }

    /** Of the stream of lists. */
    public RequestSlot slot() {
        return slot;
    }

    /** The incarnation whose lists to read now. Report the end of the stream to {@link #onStreamEnded}. */
    public Optional<Long> nextStream() {
        return wasRequested && slot.isFree()
                ? slot.acquire(agent.lifecycle()
                        .watch()
                        .filter(WatchStage::lacksShards)
                        .map(watch -> watch.incarnation))
                : Optional.empty();
    }

    /** Returns whether to read on. */
    public boolean onList(long incarnation, ShardList list) {
        if (incarnation != agent.snapshot().incarnation()) {
            return false;
        }
        backoff.reset();
        onList(list);
        return true;
    }

    void onList(ShardList list) {
        ownership.listed(list);
        if (wasRequested && list.count() == 0 && !lacksShards) {
            agent.log.warn(
                    "the group has no shards: waiting until 'gm shards --count' or spec.shards of its Group sets some");
        }
        lacksShards = wasRequested && list.count() == 0;
        agent.timer.signalChange();
    }

    /**
     * Returns whether to try another node.
     *
     * @param moved whether the agent uses another node by now
     */
    public boolean onStreamEnded(Optional<String> failure, boolean moved) {
        if (slot.release() || moved) {
            return false;
        }
        failure.ifPresent(reason -> agent.log.warnThrottled("can't follow the member's shards: " + reason));
        slot.delayNext(backoff.next());
        return true;
    }

    // ---- the application

    /**
     * Begins one request of the local API. The parameters are explained at {@link Ownership#asks} and {@link
     * ReaderRegistry#open}.
     *
     * @param after the version that the reader has; negative if it wants an answer at once
     */
    public Poll poll(String reader, int capacity, long after, long done, OptionalLong startedNanos) {
        if (agent.readers().checkWithheld(startedNanos)) {
            return new Poll(reader, after, null, after == 0 ? ReaderRegistry.POLL_INTERVAL.toNanos() : 0);
        }
        ownership.asks(reader, limited(capacity), done, agent.timer.now());
        markRequested();
        isListening = true;
        Poll poll = new Poll(reader, after, ownership, Ownership.LONGEST_WAIT_NANOS);
        poll.acknowledges = done != 0;
        open.add(poll);
        agent.timer.signalChange();
        return poll;
    }

    /** The reader says which of its shards keep failing. Call this with each of its requests. */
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
        return Math.min(capacity, agent.settings.maxShards());
    }

    /** A request that waits for news. */
    public final class Poll {
        private final String reader;
        private final long after;
        private final long deadlineNanos;
        private boolean disconnected;

        /** A reader that never acknowledges would use up the whole grace time. */
        private boolean acknowledges;

        /** Null if the answer is withheld. */
        private final @Nullable Ownership polled;

        private Poll(String reader, long after, @Nullable Ownership polled, long waitNanos) {
            this.reader = reader;
            this.after = after;
            this.polled = polled;
            this.deadlineNanos = agent.timer.now() + waitNanos;
        }

        /** Empty until it is due. It is a promise. */
        public Optional<Ownership.Answer> answer() {
            long nowNanos = agent.timer.now();
            boolean isOver = disconnected || agent.timer.isDueElseWake(deadlineNanos);
            if (polled == null) {
                return isOver ? Optional.of(new Ownership.Answer(0, 0, List.of(), nowNanos)) : Optional.empty();
            }
            boolean promises = polled.equals(ownership)
                    && !disconnected
                    && !agent.candidacy().isVoid();
            long endsNanos = promises ? agent.leaseEnd().orElse(nowNanos) : nowNanos;
            if (!isOver && polled.equals(ownership) && !polled.hasNews(reader, after, endsNanos, nowNanos)) {
                return Optional.empty();
            }
            open.remove(this);
            agent.leaseRelease().recordPromise();
            if (acknowledges) {
                polled.prolong(reader, endsNanos, agent.application().grace().toNanos(), nowNanos);
            }
            return Optional.of(polled.answer(reader, endsNanos, nowNanos));
        }

        public void onDisconnected() {
            disconnected = true;
            if (open.remove(this) && open.isEmpty()) {
                isListening = false;
            }
            agent.timer.signalChange();
        }
    }

    /** The reader has stopped all shards for good. */
    public void leave(String reader) {
        ownership.leaves(reader, agent.timer.now());
        agent.timer.signalChange();
    }

    /** As {@link Ownership#supervise}. */
    Ownership.Answer supervise(int capacity, Set<Grant> running) {
        long nowNanos = agent.timer.now();
        Optional<Ownership.Report> before = ownership.report(nowNanos);
        Ownership.Answer answer = ownership.supervise(CommandController.READER, limited(capacity), running, nowNanos);
        markRequested();
        if (!ownership.report(nowNanos).equals(before)) {
            agent.timer.signalChange();
        }
        return answer;
    }
}
