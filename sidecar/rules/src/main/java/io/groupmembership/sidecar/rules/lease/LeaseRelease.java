package io.groupmembership.sidecar.rules.lease;

import io.groupmembership.sidecar.rules.output.AgentLog;
import io.groupmembership.sidecar.rules.settings.AgentSettings;
import io.groupmembership.sidecar.rules.timing.Backoff;
import io.groupmembership.sidecar.rules.timing.RequestSlot;
import io.groupmembership.sidecar.rules.timing.WakeupTimer;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Tells the nodes that nothing relies on a member's lease any more, so that they need not wait for it to expire.
 *
 * <ol>
 *   <li>In a group that outlasts outages, an agent that is revoked, joins anew or exits releases the granted lease when
 *       its {@link ApplicationLease} is over, and its commands have been stopped.
 *   <li>An agent records how long its promises last, before it makes them. If it is killed, the process that outlives
 *       it waits for that time, and then releases the lease. That is its supervisor, or the next sidecar of its pod.
 *   <li>If no node answers, the agent of a command that has ended, or its supervisor, keeps trying until the granted
 *       lease is over. Otherwise a short outage would cost a whole lease afterwards.
 * </ol>
 */
public class LeaseRelease {
    /**
     * The wait after the last promise, in case a launcher is late or a stop command is slow. The nodes wait as long
     * after a lease of the default policy.
     */
    private static final long MARGIN_NANOS = 2_500_000_000L;

    /**
     * How long the promises of one membership last.
     *
     * @param untilNanos nothing relies on the lease of this membership after this time, apart from the agent's commands
     * @param grantedUntilNanos the end of the lease that the nodes have granted
     */
    public record PromiseRecord(UUID instance, long incarnation, long untilNanos, long grantedUntilNanos) {}

    private final AgentSettings settings;
    private final WakeupTimer timer;
    private final AgentLog log;
    private final LocalMember member;
    private final RequestSlot slot;
    private final Backoff backoff;

    private Consumer<PromiseRecord> store = _ -> {};
    private Optional<PromiseRecord> ownRecord = Optional.empty();
    private boolean isRecording;
    private boolean hasOutlasted;
    private boolean isUndelivered;
    private Optional<PromiseRecord> predecessorRecord = Optional.empty();
    private Optional<PromiseRecord> pending = Optional.empty();
    private Optional<PromiseRecord> sent = Optional.empty();

    public LeaseRelease(
            AgentSettings settings, WakeupTimer timer, AgentLog log, RandomGenerator random, LocalMember member) {
        this.settings = settings;
        this.timer = timer;
        this.log = log;
        this.member = member;
        slot = new RequestSlot(timer);
        backoff = Backoff.forLeaving(random);
        isRecording = settings.hasSupervisor();
    }

    /**
     * Sets where promises are recorded.
     *
     * @param predecessor the last record of the pod's former sidecar, which must have ended
     * @param newStore must have stored each record when it returns
     */
    public void begin(Optional<PromiseRecord> predecessor, Consumer<PromiseRecord> newStore) {
        predecessorRecord = predecessor;
        store = newStore;
    }

    // ---- the record

    public void onAdmitted() {
        predecessorRecord = Optional.empty();
        pending = Optional.empty();
        set(new PromiseRecord(member.snapshot().instance(), member.snapshot().incarnation(), timer.now(), timer.now()));
    }

    public void onLeaseGranted(long untilNanos) {
        ownRecord.ifPresent(
                last -> set(new PromiseRecord(last.instance, last.incarnation, last.untilNanos, untilNanos)));
    }

    public long grantedUntilNanos() {
        return ownRecord.map(PromiseRecord::grantedUntilNanos).orElse(timer.now());
    }

    /** Applies what the nodes list for the member. A revocation schedules the release. */
    public void onListed(boolean outlasts, boolean revoked) {
        ApplicationLease lease = member.lease();
        boolean wasRevoked = lease.isRevoked();
        lease.onListed(outlasts && settings.isLeased(), revoked);
        if (lease.outlasts()) {
            onGroupOutlasts();
        }
        if (lease.isRevoked() && !wasRevoked) {
            log.warn("the nodes have revoked the membership, so its lease is no longer renewed");
            schedule(afterLease());
        }
    }

    private void onGroupOutlasts() {
        hasOutlasted = true;
        if (!isRecording && settings.isSidecar()) {
            isRecording = true;
            ownRecord.ifPresent(store);
        }
    }

    /**
     * Records the current lease as promised. Call this before any reader learns of the lease, because even a reader
     * without a name may outlive the command.
     */
    public void recordPromise() {
        if (member.leaseEnd().isPresent()) {
            set(afterLease());
        }
    }

    private void set(PromiseRecord promise) {
        if (isRecording && !ownRecord.equals(Optional.of(promise))) {
            store.accept(promise);
        }
        ownRecord = Optional.of(promise);
    }

    /** Returns a record with the time from which nothing can rely on the current lease. */
    protected PromiseRecord afterLease() {
        MemberSnapshot self = member.snapshot();
        Long endsNanos = self.leaseEndsNanos();
        return new PromiseRecord(
                self.instance(),
                self.incarnation(),
                endsNanos == null ? self.atNanos() : endsNanos + MARGIN_NANOS,
                grantedUntilNanos());
    }

    // ---- the release

    /**
     * Returns the release that can be sent if the lease is not renewed. It is empty unless the lease ends soon and the
     * group outlasts outages.
     */
    public Optional<PromiseRecord> earlyRelease(long stopAheadNanos) {
        return member.lease().isShort(timer.now(), stopAheadNanos) ? Optional.of(afterLease()) : Optional.empty();
    }

    public void schedule(PromiseRecord promise) {
        pending = Optional.of(promise);
        timer.signalChange();
    }

    /**
     * Schedules the release of the predecessor's lease. The nodes know this agent's join by now, so they can replace
     * the predecessor in a single view.
     */
    public void onJoinWaiting() {
        predecessorRecord.ifPresent(this::schedule);
        predecessorRecord = Optional.empty();
    }

    /** Called when no node has accepted the agent's request to leave. */
    public void onLeaveUndelivered() {
        isUndelivered = true;
    }

    /** Whether the supervisor must stay when the agent exits, because the others would wait for a long lease. */
    public boolean isLeftToSupervisor() {
        return isUndelivered && hasOutlasted && grantedUntilNanos() - timer.now() > 0;
    }

    public boolean isPending() {
        return pending.isPresent();
    }

    /** Returns the membership whose lease to release now. Report the result to {@link #onResponse}. */
    public Optional<PromiseRecord> next(boolean commandsStopped) {
        if (pending.isEmpty() || !timer.isDueElseWake(pending.get().untilNanos) || !commandsStopped || !slot.isFree()) {
            return Optional.empty();
        }
        sent = pending;
        return slot.acquire(sent);
    }

    /**
     * Returns whether the pending release is now complete.
     *
     * @param failure empty if a node has accepted the request
     */
    public boolean onResponse(Optional<String> failure) {
        slot.release();
        if (failure.isPresent()) {
            log.warnThrottled(failure.get());
            slot.delayNext(backoff.next());
        } else if (pending.equals(sent)) {
            pending = Optional.empty();
            backoff.reset();
            return true;
        }
        return false;
    }
}
