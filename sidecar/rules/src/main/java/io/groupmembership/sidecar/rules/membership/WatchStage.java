package io.groupmembership.sidecar.rules.membership;

import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.protocol.lease.ShardList;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.AgentContextSupport;
import io.groupmembership.sidecar.rules.shard.MemberShards;
import io.groupmembership.sidecar.rules.timing.Backoff;
import io.groupmembership.sidecar.rules.timing.RequestSlot;
import io.groupmembership.sidecar.rules.timing.StreamLag;
import java.time.Duration;
import java.util.Optional;

/**
 * Watches one incarnation of the member, with one event stream at a time. If that breaks, it is resumed at another node
 * after a random wait. If it lags behind the heartbeats, it is moved at once, as {@link StreamLag} decides.
 *
 * <p>An idle member waits longer, and gives each node more time. Thousands of them may lose their streams together, and
 * must not keep out the members that have work. Most of the time it has no stream: see {@link StreamSuspension}.
 *
 * <p>A node sends the member's {@link OwnState}, and combines its changes.
 */
public final class WatchStage extends AgentContextSupport implements MemberLifecycle.Stage {

    private static final Duration STABLE_STREAM_TIME = Duration.ofSeconds(5);
    private static final int MAX_DOUBTS = 3;

    /**
     * The time to replace a stream that has ended, is behind or is overdue, before the agent counts as disconnected.
     */
    private static final Duration RECONNECT_TIME = Duration.ofSeconds(2);

    /** The time to reopen a suspended stream. It allows for one attempt at a node that has died meanwhile. */
    private static final Duration RESUME_TIME = Duration.ofSeconds(3);

    final long incarnation;
    private final StreamLag lag;

    private final MemberLifecycle lifecycle;
    private final MemberShards shards;
    private final StreamSuspension suspension;
    private final UnseenChanges unseenChanges;
    private final Backoff backoff;

    private long knownView;
    private long openedNanos;
    private long progressNanos;

    private boolean isCurrent;
    private boolean hasEnded;
    private long connectedUntilNanos;
    private long connectingUntilNanos;
    /** Whether the change that the agent is about to learn leaves its member without work. */
    private boolean staysIdle;

    /** How often in a row a node had no view that is new enough, did not know the group, or refused access to it. */
    private int doubts;

    WatchStage(AgentContext context, MemberLifecycle lifecycle, MemberShards shards, StreamSuspension suspension) {
        super(context);
        this.lifecycle = lifecycle;
        this.shards = shards;
        this.suspension = suspension;
        incarnation = member.snapshot().incarnation();
        lag = factory.streamLag(timer.now());
        unseenChanges = new UnseenChanges(factory.random());
        backoff = Backoff.forRequests(factory.random());
        knownView = Math.max(0, member.snapshot().view() - 1);
        connectingUntilNanos = timer.now();
        connectedUntilNanos = timer.now();
    }

    WatchStage resume() {
        needStream(expectsNoWork());
        doubts = 0;
        return this;
    }

    /** Takes the state in the answer to the join, and opens no stream if the member has no use for one. */
    void beginWith(OwnState own) {
        if (own.idle() && settings.isLeased() && !shards.wasRequested() && onEvent(own)) {
            isCurrent = false;
            lifecycle.slot().delayNext(suspension.suspendUntilFirstPing());
        }
    }

    @Override
    public Optional<LifecycleAction> next() {
        if (suspension.awaitsFirstPing()) {
            needStream(true);
        }
        openedNanos = timer.now();
        progressNanos = openedNanos;
        lag.progressed(openedNanos);
        // the stream now has a deadline, for which a waiting thread must wake up
        timer.signalChange();
        return Optional.of(
                new LifecycleAction.Watch(this, incarnation, member.snapshot().instance()));
    }

    void onTick() {
        if (!lifecycle.slot().isInFlight() || suspension.isSuspended()) {
            return;
        }
        if (nanosUntilMove() <= 0) {
            if (lag.isBehind()) {
                log.warnThrottled("the event stream is behind the heartbeats, trying another node");
            }
            lag.moved(timer.now());
            lifecycle.slot().cancel();
        }
        timer.wakeIn(nanosUntilMove());
    }

    private long nanosUntilMove() {
        long nanos = lag.leftNanos(timer.now());
        return isIdle()
                ? Math.max(
                        nanos,
                        factory.idleStreamTimeout()
                                .minus(timer.since(openedNanos))
                                .toNanos())
                : nanos;
    }

    /** Whether the member has no work and is not next in line, and no heartbeat has shown a change since. */
    public boolean isIdle() {
        return suspension.isSuspended() || (suspension.isIdle() && !lag.isBehind());
    }

    /** Whether the agent's connections may wait behind those of members with work. */
    boolean expectsNoWork() {
        return staysIdle || isIdle();
    }

    boolean isSuspended() {
        return suspension.isSuspended();
    }

    /** Ends the wait for the next stream. */
    void skipBackoff() {
        if (lifecycle.isIn(this)) {
            backoff.reset();
            lifecycle.slot().delayNext(Duration.ZERO);
        }
    }

    /** Whether a stream has brought a view, and is open or suspended. */
    boolean isCurrent() {
        return isCurrent || suspension.isSuspended();
    }

    /** Whether a stream has ended, and the next has brought nothing yet. */
    public boolean isReconnecting() {
        return hasEnded && !suspension.isSuspended();
    }

    /** Whether the agent would soon hear of work that the nodes give it. */
    public boolean isConnected() {
        return suspension.isSuspended() || connectedUntilNanos - timer.now() > 0;
    }

    /** Whether the stream has only just been resumed, and has brought nothing yet. */
    public boolean isConnecting() {
        return !isConnected() && connectingUntilNanos - timer.now() > 0;
    }

    /** Opens the stream without the waits of an idle member, because the member may get work. */
    void expectWork() {
        staysIdle = expectsNoWork();
        needStream(false);
    }

    /** Resumes a suspended stream at once, or keeps an open one for a while. */
    void needStream(boolean remainsIdle) {
        // the present attempt may be waiting behind other idle members
        boolean replacesAttempt = staysIdle && !remainsIdle && !isCurrent() && lifecycle.isIn(this);
        if (replacesAttempt) {
            lifecycle.slot().cancel();
        }
        staysIdle = remainsIdle;
        if (replacesAttempt || suspension.isSuspended()) {
            connectedUntilNanos = timer.now();
            connectingUntilNanos = timer.after(RESUME_TIME);
            lag.expectEvent(timer.now());
            skipBackoff();
            timer.signalChange();
        }
        suspension.resume(timer.now());
    }

    /** Suspends or resumes the stream. */
    public void onPing(long fingerprint, long intervalNanos, DatagramPath path) {
        boolean udpWorks = suspension.recordPingPath(path, intervalNanos, timer.now());
        if (!udpWorks || !suspension.matches(fingerprint) || shards.wasRequested()) {
            needStream(expectsNoWork() && fingerprint != OwnState.NEEDS_STREAM && !shards.wasRequested());
            return;
        }
        if (!lifecycle.isIn(this) || lifecycle.isStopping()) {
            return;
        }
        if (isCurrent) {
            suspension.suspendIfQuiet(intervalNanos, timer.now());
        }
        if (suspension.isSuspended()) {
            doubts = 0;
            isCurrent = false;
            lifecycle.disconnectFor(suspension.delayAfterPing(intervalNanos));
        }
    }

    private void markConnected() {
        hasEnded = false;
        connectedUntilNanos = timer.after(RECONNECT_TIME.plusNanos(OwnState.REPEAT_NANOS));
    }

    private void markFailing() {
        connectedUntilNanos = Math.min(connectedUntilNanos, timer.after(RECONNECT_TIME));
    }

    /** Checks whether the stream lags behind a heartbeat. The parameters are explained at {@link StreamLag}. */
    public void onHeartbeat(long position, long intervalNanos) {
        boolean wasIdle = isIdle();
        lag.heardOf(position, intervalNanos, timer.now());
        if (wasIdle && !isIdle()) {
            skipBackoff();
        }
        if (lag.isBehind()) {
            markFailing();
        }
    }

    /** Resumes a suspended stream that has missed a change. Call this after {@link #onHeartbeat}. */
    public void checkForChange(UnseenChanges.Ping ping) {
        if (unseenChanges.onPing(ping, suspension.isSuspended() && lag.isBehind(), timer.now())) {
            needStream(true);
        }
    }

    public void onLeaseGranted(long endsNanos) {
        lag.leaseEndsAt(endsNanos, timer.now());
    }

    /** Called when the stream has brought some bytes. */
    public void onProgress() {
        progressNanos = timer.now();
        lag.progressed(progressNanos);
        if (!lag.isBehind()) {
            markConnected();
        }
    }

    /** Applies an event of the stream. Returns whether to keep reading. */
    public boolean onEvent(OwnState own) {
        if (!lifecycle.isIn(this)) {
            return false;
        }
        if (suspension.isSuspended() && lifecycle.slot().isCancelled()) {
            return false;
        }
        OwnStateDecision decision = OwnStateDecision.of(own, incarnation, knownView);
        if (!(decision instanceof OwnStateDecision.Gone)) {
            suspension.onState(own.fingerprint(), timer.now());
        }
        switch (decision) {
            case OwnStateDecision.Present(ShardList list) -> {
                knownView = own.view();
                onUpToDate(list);
                lifecycle.onState(own);
            }
            case OwnStateDecision.Gone(String reason) -> {
                // the agent may not have heard of the member's last entry
                Optional.ofNullable(own.wasDrained()).ifPresent(member::onListed);
                staysIdle = suspension.isIdle();
                lifecycle.onRemoved(own.view(), reason);
            }
            case OwnStateDecision.Outdated _ -> doubts++;
        }
        return decision instanceof OwnStateDecision.Present;
    }

    private void onUpToDate(ShardList list) {
        doubts = 0;
        isCurrent = true;
        staysIdle = false;
        lag.reached(list.position());
        markConnected();
        shards.onList(list);
        timer.signalChange();
    }

    /**
     * Called when the stream has ended, or did not begin. Returns whether to try another node.
     *
     * @param status the status of the response; 0 if there was none
     */
    public boolean onStreamEnded(int status, Optional<String> failure) {
        RequestSlot slot = lifecycle.slot();
        slot.release();
        boolean cancelled = slot.isCancelled();
        isCurrent = false;
        hasEnded = true;
        markFailing();
        if (!lifecycle.isIn(this) || lifecycle.isStopping()) {
            return false;
        }
        if (suspension.isSuspended() && cancelled) {
            return false;
        }
        if (!cancelled) {
            String what = suspension.isSuspended()
                    ? "no heartbeats arrive, and a node can't say why: "
                    : "the event stream broke, resuming it: ";
            failure.ifPresent(reason -> log.warnThrottled(what + reason));
        }
        // a group that does not exist has no members, and a pod may read its group only while it is a member; but this
        // node may lag behind
        boolean isInDoubt = status == 404 || status == 403;
        // a join would end any other agent, but gives an injected sidecar the refusal that the operator asks for
        doubts += isInDoubt || (status == 401 && settings.isInjected()) ? 1 : 0;
        if (doubts >= MAX_DOUBTS) {
            lifecycle.verifyMembership();
            return false;
        }
        if (suspension.isSuspended() && doubts == 0) {
            slot.delayNext(suspension.delayAfterFailure(status == 0 ? settings.nodeCount() : 1));
            return true;
        }
        // neither a timeout nor a stream that ends after its first event is a success
        if (progressNanos - openedNanos > STABLE_STREAM_TIME.toNanos()) {
            backoff.reset();
        }
        slot.delayNext(cancelled && !isIdle() ? Duration.ZERO : backoff.next(isIdle()));
        return true;
    }
}
