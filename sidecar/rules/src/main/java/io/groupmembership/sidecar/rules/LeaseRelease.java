package io.groupmembership.sidecar.rules;

import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Ends a membership before the lease that the nodes have granted, once nothing relies on it any more.
 *
 * <ol>
 *   <li>In a group that outlasts outages, an agent that is revoked, joins anew or exits says so when its {@link ApplicationLease}
 *       is over, and its commands have been stopped.
 *   <li>An agent records how long its promises last, before it makes them. If it is killed, the process that outlives it
 *       waits for that time, and speaks for it: the supervisor of its commands, or the next sidecar of its pod.
 *   <li>If no node answers, the agent of a command that has ended, or its supervisor, keeps trying until the granted
 *       lease is over. Otherwise a short outage would cost a whole lease afterwards.
 * </ol>
 */
public class LeaseRelease {
    /** As long as the nodes wait after a lease of the default policy. A launcher may be late, or a stop command slow. */
    private static final long MARGIN_NANOS = 2_500_000_000L;

    /**
     * @param untilNanos nothing relies on the lease of this membership after this time, apart from the agent's commands
     * @param grantedUntilNanos the end of the lease that the nodes have granted
     */
    public record PromiseRecord(UUID instance, long incarnation, long untilNanos, long grantedUntilNanos) {}

    private final AgentState agent;
    private final RequestSlot slot;
    private final Backoff backoff;

    private Consumer<PromiseRecord> store = _ -> {};
    private Optional<PromiseRecord> own = Optional.empty();
    private boolean isRecording;
    private boolean hasOutlasted;
    private boolean isUndelivered;
    private Optional<PromiseRecord> ofPredecessor = Optional.empty();
    private Optional<PromiseRecord> pending = Optional.empty();
    private Optional<PromiseRecord> sent = Optional.empty();

    protected LeaseRelease(AgentState agent) {
        this.agent = agent;
        slot = new RequestSlot(agent.timer);
        backoff = Backoff.forLeaving(agent.factory.random());
        isRecording = agent.settings.hasSupervisor();
    }

    /**
     * @param predecessor the last record of the pod's former sidecar, which must have ended
     * @param newStore must have stored each record when it returns
     */
    public void begin(Optional<PromiseRecord> predecessor, Consumer<PromiseRecord> newStore) {
        ofPredecessor = predecessor;
        store = newStore;
    }

    // ---- the record

    void onAdmitted() {
        ofPredecessor = Optional.empty();
        pending = Optional.empty();
        set(new PromiseRecord(
                agent.snapshot().instance(), agent.snapshot().incarnation(), agent.timer.now(), agent.timer.now()));
    }

    protected void onLeaseGranted(long untilNanos) {
        own.ifPresent(last -> set(new PromiseRecord(last.instance, last.incarnation, last.untilNanos, untilNanos)));
    }

    long grantedUntilNanos() {
        return own.map(PromiseRecord::grantedUntilNanos).orElse(agent.timer.now());
    }

    void onGroupOutlasts() {
        hasOutlasted = true;
        if (!isRecording && agent.settings.isSidecar()) {
            isRecording = true;
            own.ifPresent(store);
        }
    }

    /** Call this before a reader learns of the present lease. Even one without a name may outlive the command. */
    void recordPromise() {
        if (agent.leaseEnd().isPresent()) {
            set(afterLease());
        }
    }

    private void set(PromiseRecord promise) {
        if (isRecording && !own.equals(Optional.of(promise))) {
            store.accept(promise);
        }
        own = Optional.of(promise);
    }

    /** When nothing can rely on the lease as it is now. */
    protected PromiseRecord afterLease() {
        MemberSnapshot self = agent.snapshot();
        Long endsNanos = self.leaseEndsNanos();
        return new PromiseRecord(
                self.instance(),
                self.incarnation(),
                endsNanos == null ? self.atNanos() : endsNanos + MARGIN_NANOS,
                grantedUntilNanos());
    }

    // ---- the goodbye

    void schedule(PromiseRecord promise) {
        pending = Optional.of(promise);
        agent.timer.signalChange();
    }

    /** The nodes know this agent's join by now, so one view can replace the predecessor. */
    void onJoinWaiting() {
        ofPredecessor.ifPresent(this::schedule);
        ofPredecessor = Optional.empty();
    }

    /** No node has taken the agent's own goodbye. */
    void onLeaveUndelivered() {
        isUndelivered = true;
    }

    /** Whether the supervisor must stay when the agent exits, because the others would wait for a long lease. */
    public boolean isLeftToSupervisor() {
        return isUndelivered && hasOutlasted && grantedUntilNanos() - agent.timer.now() > 0;
    }

    boolean isPending() {
        return pending.isPresent();
    }

    /** The membership to say goodbye for now. Report the result to {@link #onResponse}. */
    public Optional<PromiseRecord> next() {
        if (pending.isEmpty()
                || !agent.timer.isDueElseWake(pending.get().untilNanos)
                || !agent.commands().haveStopped()
                || !slot.isFree()) {
            return Optional.empty();
        }
        sent = pending;
        agent.lifecycle().stopAnswering();
        return slot.acquire(sent);
    }

    /** @param failure empty if a node has taken it */
    public void onResponse(Optional<String> failure) {
        boolean _ = slot.release();
        if (failure.isPresent()) {
            agent.log.warnThrottled(failure.get());
            slot.delayNext(backoff.next());
        } else if (pending.equals(sent)) {
            pending = Optional.empty();
            backoff.reset();
            agent.lifecycle().onLeaseReleased();
        }
    }
}
