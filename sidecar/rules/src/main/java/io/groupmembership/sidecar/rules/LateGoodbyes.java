package io.groupmembership.sidecar.rules;

import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Ends a membership before the lease that the nodes have granted, once nothing relies on it any more.
 *
 * <ol>
 *   <li>In a group that outlasts outages, an agent that is revoked, joins anew or exits says so when its {@link OwnLease}
 *       is over, and its commands have been stopped.
 *   <li>An agent records how long its promises last, before it makes them. If it is killed, the process that outlives it
 *       waits for that time, and speaks for it: the supervisor of its commands, or the next sidecar of its pod.
 *   <li>If no node answers, the agent of a command that has ended, or its supervisor, keeps trying until the granted
 *       lease is over. Otherwise a short outage would cost a whole lease afterwards.
 * </ol>
 */
public class LateGoodbyes {
    /** As long as the nodes wait after a lease of the default policy. A launcher may be late, or a stop command slow. */
    private static final long MARGIN_NANOS = 2_500_000_000L;

    /**
     * @param untilNanos nothing relies on the lease of this membership after this time, apart from the agent's commands
     * @param grantedUntilNanos the end of the lease that the nodes have granted
     */
    public record Promised(UUID instance, long incarnation, long untilNanos, long grantedUntilNanos) {}

    private final AgentState agent;
    private final Lane lane;
    private final Backoff backoff;

    private Consumer<Promised> record = _ -> {};
    private Optional<Promised> own = Optional.empty();
    private boolean isRecording;
    private boolean hasOutlasted;
    private boolean isUndelivered;
    private Optional<Promised> ofPredecessor = Optional.empty();
    private Optional<Promised> pending = Optional.empty();
    private Optional<Promised> sent = Optional.empty();

    protected LateGoodbyes(AgentState agent) {
        this.agent = agent;
        lane = new Lane(agent.agenda);
        backoff = Backoff.ofGoodbyes(agent.parts.random());
        isRecording = agent.settings.hasSupervisor();
    }

    /**
     * @param predecessor the last record of the pod's former sidecar, which must have ended
     * @param newRecord must have stored each record when it returns
     */
    public void begin(Optional<Promised> predecessor, Consumer<Promised> newRecord) {
        ofPredecessor = predecessor;
        record = newRecord;
    }

    // ---- the record

    void admitted() {
        ofPredecessor = Optional.empty();
        pending = Optional.empty();
        set(new Promised(agent.now().instance(), agent.now().incarnation(), agent.agenda.now(), agent.agenda.now()));
    }

    protected void granted(long untilNanos) {
        own.ifPresent(last -> set(new Promised(last.instance, last.incarnation, last.untilNanos, untilNanos)));
    }

    long grantedUntilNanos() {
        return own.map(Promised::grantedUntilNanos).orElse(agent.agenda.now());
    }

    void groupOutlasts() {
        hasOutlasted = true;
        if (!isRecording && agent.settings.isSidecar()) {
            isRecording = true;
            own.ifPresent(record);
        }
    }

    /** Call this before a reader learns of the present lease. Even one without a name may outlive the command. */
    void promise() {
        if (agent.leaseEnd().isPresent()) {
            set(afterLease());
        }
    }

    private void set(Promised promised) {
        if (isRecording && !own.equals(Optional.of(promised))) {
            record.accept(promised);
        }
        own = Optional.of(promised);
    }

    /** When nothing can rely on the lease as it is now. */
    protected Promised afterLease() {
        Self self = agent.now();
        Long endsNanos = self.leaseEndsNanos();
        return new Promised(
                self.instance(),
                self.incarnation(),
                endsNanos == null ? self.atNanos() : endsNanos + MARGIN_NANOS,
                grantedUntilNanos());
    }

    // ---- the goodbye

    void plan(Promised promised) {
        pending = Optional.of(promised);
        agent.agenda.changed();
    }

    /** The nodes know this agent's join by now, so one view can replace the predecessor. */
    void joinWaits() {
        ofPredecessor.ifPresent(this::plan);
        ofPredecessor = Optional.empty();
    }

    /** No node has taken the agent's own goodbye. */
    void undelivered() {
        isUndelivered = true;
    }

    /** Whether the supervisor must stay when the agent exits, because the others would wait for a long lease. */
    public boolean isLeftToSupervisor() {
        return isUndelivered && hasOutlasted && grantedUntilNanos() - agent.agenda.now() > 0;
    }

    boolean isPending() {
        return pending.isPresent();
    }

    /** The membership to say goodbye for now. Report the result to {@link #answered}. */
    public Optional<Promised> next() {
        if (pending.isEmpty()
                || !agent.agenda.hasReached(pending.get().untilNanos)
                || !agent.commands().haveStopped()
                || !lane.isFree()) {
            return Optional.empty();
        }
        sent = pending;
        agent.life().stopAnswering();
        return lane.begin(sent);
    }

    /** @param failure empty if a node has taken it */
    public void answered(Optional<String> failure) {
        boolean _ = lane.finish();
        if (failure.isPresent()) {
            agent.remarks.sayAtTimes(failure.get());
            lane.pause(backoff.next());
        } else if (pending.equals(sent)) {
            pending = Optional.empty();
            backoff.reset();
            agent.life().nameIsFree();
        }
    }
}
