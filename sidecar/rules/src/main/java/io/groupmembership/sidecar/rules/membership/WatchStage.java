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
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Watches one incarnation of the member, with one event stream at a time. If that breaks, it is resumed at another node
 * after a random wait. If it lags behind the heartbeats, it is moved at once, as {@link StreamLag} decides.
 *
 * <p>An idle member waits longer, and gives each node more time. Thousands of them may lose their streams together, and
 * must not keep out the members that have work. Most of the time it has no stream: see {@link StreamSuspension}.
 *
 * <p>A node sends the member's {@link OwnState}. An older node answers the same request with all views of the group.
 * They start with the change that added the member, so that a join into a large group does not require the whole view.
 * If they lack a change, a full view is requested.
 *
 * <p>It keeps its position while the agent repeats its join, so that it misses no change.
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

    private enum StreamKind {
        UNKNOWN,
        OWN_STATE,
        WHOLE_GROUP
    }

    final long incarnation;
    private final StreamLag lag;

    private final MemberLifecycle lifecycle;
    private final MemberShards shards;
    private final StreamSuspension suspension;
    private final Backoff backoff;

    private long knownView;
    private boolean fullViewNeeded;
    private long openedNanos;
    private long progressNanos;

    private boolean isCurrent;
    private boolean hasEnded;
    private long connectedUntilNanos;
    private long connectingUntilNanos;
    /** Whether the change that the agent is about to learn leaves its member without work. */
    private boolean staysIdle;

    /** The kind of stream that the last event came from. */
    private StreamKind streamKind = StreamKind.UNKNOWN;

    /** How often in a row a node had no view that is new enough, did not know the group, or refused access to it. */
    private int doubts;

    /** @param isFirstView whether the member joined in this view, and not in an earlier one */
    WatchStage(
            AgentContext context,
            MemberLifecycle lifecycle,
            MemberShards shards,
            StreamSuspension suspension,
            boolean isFirstView) {
        super(context);
        this.lifecycle = lifecycle;
        this.shards = shards;
        this.suspension = suspension;
        incarnation = member.snapshot().incarnation();
        lag = factory.streamLag(timer.now());
        backoff = Backoff.forRequests(factory.random());
        knownView = Math.max(0, member.snapshot().view() - 1);
        connectingUntilNanos = timer.now();
        connectedUntilNanos = timer.now();
        // otherwise the stream could begin after a change of this member
        fullViewNeeded = !isFirstView;
    }

    WatchStage resume() {
        needStream(expectsNoWork());
        doubts = 0;
        return this;
    }

    @Override
    public Optional<LifecycleAction> next() {
        openedNanos = timer.now();
        progressNanos = openedNanos;
        lag.progressed(openedNanos);
        // the stream now has a deadline, for which a waiting thread must wake up
        timer.signalChange();
        // an older node must send at least one event, which shows what kind of stream it is
        long after = streamKind == StreamKind.OWN_STATE ? knownView - 1 : knownView;
        // a job is skipped if another member has led since its join, which only the views in between show
        Optional<UUID> instance = Optional.of(member.snapshot().instance()).filter(_ -> !settings.skipsUnlessLeader());
        return Optional.of(new LifecycleAction.Watch(
                this, incarnation, instance, fullViewNeeded ? OptionalLong.empty() : OptionalLong.of(after)));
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

    /** Whether the member's shards need a stream of their own. */
    boolean lacksShards() {
        return streamKind == StreamKind.WHOLE_GROUP;
    }

    /** Whether a stream has brought a view, and is open or suspended. */
    boolean isCurrent() {
        return isCurrent || suspension.isSuspended();
    }

    /** Whether a stream has ended, and the next has brought nothing yet. An older node's may bring only keep-alives. */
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
        // a stream of the whole group has rare keep-alives, and the caller ends it if they stop
        Duration quiet =
                streamKind == StreamKind.OWN_STATE ? Duration.ofNanos(OwnState.REPEAT_NANOS) : Duration.ofMinutes(1);
        connectedUntilNanos = timer.after(quiet.plus(RECONNECT_TIME));
    }

    private void markFailing() {
        connectedUntilNanos = Math.min(connectedUntilNanos, timer.after(RECONNECT_TIME));
    }

    /** Checks whether the stream lags behind a heartbeat. The parameters are explained at {@link StreamLag}. */
    public void onHeartbeat(long view, long position, long intervalNanos) {
        boolean wasIdle = isIdle();
        lag.heardOf(view, position, intervalNanos, timer.now());
        if (wasIdle && !isIdle()) {
            skipBackoff();
        }
        if (lag.isBehind()) {
            markFailing();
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
    public boolean onEvent(GroupEvent event) {
        if (!lifecycle.isIn(this)) {
            return false;
        }
        if (suspension.isSuspended() && lifecycle.slot().isCancelled()) {
            return false;
        }
        GroupEventDecision decision = GroupEventDecision.of(event, incarnation, knownView);
        if (!(decision instanceof GroupEventDecision.Gone)) {
            suspension.onState(
                    event.entry() == null
                            ? OwnState.NEEDS_STREAM
                            : event.entry().fingerprint(),
                    timer.now());
        }

        switch (decision) {
            case GroupEventDecision.Present present -> {
                knownView = present.view();
                fullViewNeeded = false;
                onUpToDate(event.shards());
                lifecycle.onView(event, settings.memberId().equals(present.leader()));
            }
            case GroupEventDecision.Known _ -> onUpToDate(event.shards());
            case GroupEventDecision.Gone gone -> {
                // the agent may not have heard of the member's last entry
                Optional.ofNullable(event.entry()).ifPresent(last -> member.onListed(last.drained()));
                staysIdle = suspension.isIdle();
                lifecycle.onRemoved(gone.view(), gone.reason());
            }
            case GroupEventDecision.Gap _ -> fullViewNeeded = true;
            case GroupEventDecision.Outdated _ -> doubts++;
        }
        return decision instanceof GroupEventDecision.Present || decision instanceof GroupEventDecision.Known;
    }

    private void onUpToDate(@Nullable ShardList list) {
        doubts = 0;
        isCurrent = true;
        staysIdle = false;
        streamKind = list == null ? StreamKind.WHOLE_GROUP : StreamKind.OWN_STATE;
        lag.reached(knownView, list == null ? 0 : list.position());
        markConnected();
        if (list != null) {
            shards.slot().cancel();
            shards.onList(list);
        }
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
