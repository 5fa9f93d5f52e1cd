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
public final class OwnShards {

    /** @param failures empty if the nodes know them, or can't store them */
    public record Report(int capacity, List<Grant> released, Optional<List<ShardFailure>> failures) {}

    private final AgentState agent;
    private final Lane lane;
    private final Backoff backoff;
    private final Repeated<Report> reports;
    private final FailingShards failing;
    private Ownership ownership = new Ownership(0);
    private boolean wasAsked;
    private Runnable whenFirstAsked = () -> {};
    private boolean lacksShards;
    private List<ShardFailure> failures = List.of();

    /** Requests whose client is still connected. */
    private final Set<Poll> open = new HashSet<>();

    /** Whether a reader has been connected since the membership began to end. */
    private boolean isListening;

    OwnShards(AgentState agent) {
        this.agent = agent;
        lane = new Lane(agent.agenda);
        backoff = Backoff.ofRequests(agent.parts.random());
        reports = new Repeated<>(agent, this::report);
        failing = new FailingShards(agent, () -> true);
        ownership.end();
    }

    // ---- the membership

    void admitted() {
        ownership = agent.parts.ownership(agent.agenda.now());
        wasAsked = false;
    }

    void end() {
        ownership.end();
        isListening = !open.isEmpty();
    }

    Goodbye goodbye(boolean applicationEnded) {
        if (!ownership.isHeld(agent.agenda.now()) || (applicationEnded && !isListening)) {
            return Goodbye.LEAVE;
        }
        return isListening ? Goodbye.WAIT : Goodbye.REVOKE;
    }

    // ---- the nodes

    /** Runs the action once, so that members without shards need no thread and no stream for them. */
    public void whenFirstAsked(Runnable action) {
        whenFirstAsked = action;
    }

    private void asked() {
        if (!wasAsked) {
            wasAsked = true;
            agent.life().expectWork();
            whenFirstAsked.run();
            whenFirstAsked = () -> {};
            agent.agenda.changed();
        }
    }

    public Repeated<Report> reports() {
        return reports;
    }

    boolean wasAsked() {
        return wasAsked;
    }

    boolean isInUse() {
        return ownership.isInUse(agent.agenda.now());
    }

    boolean hasList() {
        return ownership.list().position() >= 0;
    }

    void fail(List<ShardFailure> latest) {
        if (!latest.equals(failures)) {
            if (failures.isEmpty()
                    && agent.settings.movesFailing()
                    && ownership.list().failures() == null) {
                agent.remarks.say("--move-failing has no effect until the cluster has format level 8");
            }
            failures = latest;
            agent.agenda.changed();
        }
    }

    private Optional<Report> report() {
        agent.agenda.askAgainIn(ownership.nanosUntilDue(agent.agenda.now()));
        ShardList list = ownership.list();
        Optional<List<ShardFailure>> news = Optional.of(failures)
                .filter(own -> list.capacity() > 0 && list.failures() != null && !own.equals(list.failures()));
        return ownership
                .report(agent.agenda.now())
                .map(report -> new Report(report.capacity(), report.released(), news))
                .or(() -> news.map(_ -> new Report(list.capacity(), List.of(), news)));
    }

    /** Of the stream of lists. */
    public Lane lane() {
        return lane;
    }

    /** The incarnation whose lists to read now. Report the end of the stream to {@link #streamEnded}. */
    public Optional<Long> nextStream() {
        return wasAsked && lane.isFree()
                ? lane.begin(
                        agent.life().following().filter(Following::lacksShards).map(following -> following.incarnation))
                : Optional.empty();
    }

    /** Returns whether to read on. */
    public boolean listed(long incarnation, ShardList list) {
        if (incarnation != agent.now().incarnation()) {
            return false;
        }
        backoff.reset();
        listed(list);
        return true;
    }

    void listed(ShardList list) {
        ownership.listed(list);
        if (wasAsked && list.count() == 0 && !lacksShards) {
            agent.remarks.say(
                    "the group has no shards: waiting until 'gm shards --count' or spec.shards of its Group sets some");
        }
        lacksShards = wasAsked && list.count() == 0;
        agent.agenda.changed();
    }

    /**
     * Returns whether to try another node.
     *
     * @param moved whether the agent uses another node by now
     */
    public boolean streamEnded(Optional<String> failure, boolean moved) {
        if (lane.finish() || moved) {
            return false;
        }
        failure.ifPresent(why -> agent.remarks.sayAtTimes("can't follow the member's shards: " + why));
        lane.pause(backoff.next());
        return true;
    }

    // ---- the application

    /**
     * Begins one request of the local API. The parameters are explained at {@link Ownership#asks} and {@link
     * Readers#open}.
     *
     * @param after the version that the reader has; negative if it wants an answer at once
     */
    public Poll ask(String reader, int capacity, long after, long done, OptionalLong startedNanos) {
        if (agent.readers().withholds(startedNanos)) {
            return new Poll(reader, after, null, after == 0 ? Readers.ASK_AGAIN.toNanos() : 0);
        }
        ownership.asks(reader, limited(capacity), done, agent.agenda.now());
        asked();
        isListening = true;
        Poll poll = new Poll(reader, after, ownership, Ownership.LONGEST_WAIT_NANOS);
        poll.acknowledges = done != 0;
        open.add(poll);
        agent.agenda.changed();
        return poll;
    }

    /** The reader says which of its shards keep failing. Call this with each of its requests. */
    public void reportFailing(String reader, Set<Integer> shards) {
        ownership.shardsOf(reader).filter(_ -> hasList()).ifPresent(grants -> {
            Set<Integer> held = shards.isEmpty() && failures.isEmpty()
                    ? Set.of()
                    : grants.stream().map(Grant::shard).collect(Collectors.toSet());
            failing.reported(held, shards);
            fail(failing.follow(held, ownership.list().count()));
        });
    }

    private int limited(int capacity) {
        return Math.min(capacity, agent.settings.maxShards());
    }

    /** A request that waits for news. */
    public final class Poll {
        private final String reader;
        private final long after;
        private final long limitNanos;
        private boolean disconnected;

        /** A reader that never acknowledges would use up the whole grace time. */
        private boolean acknowledges;

        /** Null if the answer is withheld. */
        private final @Nullable Ownership asked;

        private Poll(String reader, long after, @Nullable Ownership asked, long waitNanos) {
            this.reader = reader;
            this.after = after;
            this.asked = asked;
            this.limitNanos = agent.agenda.now() + waitNanos;
        }

        /** Empty until it is due. It is a promise. */
        public Optional<Ownership.Answer> answer() {
            long nowNanos = agent.agenda.now();
            boolean isOver = disconnected || agent.agenda.hasReached(limitNanos);
            if (asked == null) {
                return isOver ? Optional.of(new Ownership.Answer(0, 0, List.of(), nowNanos)) : Optional.empty();
            }
            boolean promises = asked.equals(ownership)
                    && !disconnected
                    && !agent.candidacy().isVoid();
            long endsNanos = promises ? agent.leaseEnd().orElse(nowNanos) : nowNanos;
            if (!isOver && asked.equals(ownership) && !asked.hasNews(reader, after, endsNanos, nowNanos)) {
                return Optional.empty();
            }
            open.remove(this);
            agent.goodbyes().promise();
            if (acknowledges) {
                asked.prolong(reader, endsNanos, agent.application().grace().toNanos(), nowNanos);
            }
            return Optional.of(asked.answer(reader, endsNanos, nowNanos));
        }

        public void disconnected() {
            disconnected = true;
            if (open.remove(this) && open.isEmpty()) {
                isListening = false;
            }
            agent.agenda.changed();
        }
    }

    /** The reader has stopped all shards for good. */
    public void leave(String reader) {
        ownership.leaves(reader, agent.agenda.now());
        agent.agenda.changed();
    }

    /** As {@link Ownership#supervise}. */
    Ownership.Answer supervise(int capacity, Set<Grant> running) {
        long nowNanos = agent.agenda.now();
        Optional<Ownership.Report> before = ownership.report(nowNanos);
        Ownership.Answer answer = ownership.supervise(Commands.READER, limited(capacity), running, nowNanos);
        asked();
        if (!ownership.report(nowNanos).equals(before)) {
            agent.agenda.changed();
        }
        return answer;
    }
}
