package io.groupmembership.sidecar.rules;

import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.protocol.lease.ShardList;
import io.groupmembership.protocol.lease.StreamLag;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Follows one incarnation of the member, with one event stream at a time. If that breaks, it is resumed at another node
 * after a random wait. If it lags behind the heartbeats, it is moved at once, as {@link StreamLag} decides.
 *
 * <p>An idle member waits longer, and gives each node more time. Thousands of them may lose their streams together, and
 * must not keep out the members that have work. Most of the time it has no stream: see {@link StreamSuspension}.
 *
 * <p>A node sends the member's {@link OwnState}. An older node answers the same request with all views of the group. They
 * start with the change that added the member, so that a join into a large group does not require the whole view. If
 * they lack a change, a full view is requested.
 *
 * <p>It keeps its position while the agent repeats its join, so that it misses no change.
 */
public final class WatchStage implements MemberLifecycle.Stage {

    private static final Duration STABLE_STREAM_TIME = Duration.ofSeconds(5);
    private static final int MAX_DOUBTS = 3;

    /** The time to replace a stream that has ended, is behind or is overdue, before the agent counts as disconnected. */
    private static final Duration RECONNECT_TIME = Duration.ofSeconds(2);

    /** The same for a suspended stream. It allows for one attempt at a node that has died meanwhile. */
    private static final Duration RESUME_TIME = Duration.ofSeconds(3);

    private enum StreamKind {
        UNKNOWN,
        OWN_STATE,
        WHOLE_GROUP
    }

    final long incarnation;
    final StreamLag lag;

    private final AgentState agent;
    private final Backoff backoff;
    private final StreamSuspension suspension;
    private long knownView;
    private boolean fullViewNeeded;
    private long openedNanos;
    private long progressNanos;

    private boolean isCurrent;
    private long connectedUntilNanos;
    private long connectingUntilNanos;
    /** Whether the change that the agent is about to learn leaves its member without work. */
    private boolean staysIdle;

    /** Of the last event. */
    private StreamKind streamKind = StreamKind.UNKNOWN;

    /** How often in a row a node had no view that is new enough, did not know the group, or refused access to it. */
    private int doubts;

    /** @param isFirstView whether the member joined in this view, and not in an earlier one */
    WatchStage(AgentState agent, long incarnation, long view, boolean isFirstView) {
        this.agent = agent;
        this.incarnation = incarnation;
        lag = agent.factory.streamLag(agent.timer.now());
        backoff = Backoff.forRequests(agent.factory.random());
        suspension = agent.factory.streamSuspension();
        knownView = Math.max(0, view - 1);
        connectingUntilNanos = agent.timer.now();
        connectedUntilNanos = agent.timer.now();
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
        openedNanos = agent.timer.now();
        progressNanos = openedNanos;
        lag.progressed(openedNanos);
        // from now on, there is a time to move it
        agent.timer.signalChange();
        // an older node must send at least one event, which shows what kind of stream it is
        long after = streamKind == StreamKind.OWN_STATE ? knownView - 1 : knownView;
        // a job is skipped if another member has led since its join, which only the views in between show
        Optional<UUID> instance = Optional.of(agent.snapshot().instance()).filter(_ -> !agent.settings.skips());
        return Optional.of(new LifecycleAction.Watch(
                this, incarnation, instance, fullViewNeeded ? OptionalLong.empty() : OptionalLong.of(after)));
    }

    void onTick() {
        if (!agent.lifecycle().slot().isInFlight() || suspension.isSuspended()) {
            return;
        }
        if (nanosUntilMove() <= 0) {
            if (lag.isBehind()) {
                agent.log.warnThrottled("the event stream is behind the heartbeats, trying another node");
            }
            lag.moved(agent.timer.now());
            agent.lifecycle().slot().cancel();
        }
        agent.timer.wakeIn(nanosUntilMove());
    }

    private long nanosUntilMove() {
        long nanos = lag.leftNanos(agent.timer.now());
        return isIdle()
                ? Math.max(
                        nanos,
                        agent.factory
                                .idleStreamTimeout()
                                .minus(agent.timer.since(openedNanos))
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
        if (agent.lifecycle().isIn(this)) {
            backoff.reset();
            agent.lifecycle().slot().delayNext(Duration.ZERO);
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

    /** Whether the agent would soon hear of work that the nodes give it. */
    boolean isConnected() {
        return suspension.isSuspended() || connectedUntilNanos - agent.timer.now() > 0;
    }

    /** Whether the stream has only just been resumed, and has brought nothing yet. */
    boolean isConnecting() {
        return !isConnected() && connectingUntilNanos - agent.timer.now() > 0;
    }

    /** The member may get work, so it must not wait for a stream as an idle member does. */
    void expectWork() {
        staysIdle = expectsNoWork();
        needStream(false);
    }

    /** Resumes a suspended stream at once, or keeps an open one for a while. */
    void needStream(boolean remainsIdle) {
        // the present attempt may be waiting behind other idle members
        boolean replacesAttempt =
                staysIdle && !remainsIdle && !isCurrent() && agent.lifecycle().isIn(this);
        if (replacesAttempt) {
            agent.lifecycle().slot().cancel();
        }
        staysIdle = remainsIdle;
        if (replacesAttempt || suspension.isSuspended()) {
            connectedUntilNanos = agent.timer.now();
            connectingUntilNanos = agent.timer.after(RESUME_TIME);
            lag.expectEvent(agent.timer.now());
            skipBackoff();
            agent.timer.signalChange();
        }
        suspension.resume(agent.timer.now());
    }

    /** Suspends or resumes the stream. */
    void onPing(long fingerprint, long intervalNanos, DatagramPath path) {
        boolean udpWorks = suspension.recordPingPath(path, intervalNanos, agent.timer.now());
        if (!udpWorks || !suspension.matches(fingerprint) || agent.shards().wasRequested()) {
            needStream(expectsNoWork()
                    && fingerprint != OwnState.NEEDS_STREAM
                    && !agent.shards().wasRequested());
            return;
        }
        if (!agent.lifecycle().isIn(this) || agent.lifecycle().isStopping()) {
            return;
        }
        if (isCurrent) {
            suspension.suspendIfQuiet(intervalNanos, agent.timer.now());
        }
        if (suspension.isSuspended()) {
            doubts = 0;
            isCurrent = false;
            agent.lifecycle().disconnectFor(suspension.delayAfterPing(intervalNanos));
        }
    }

    private void markConnected() {
        // a stream of the whole group has rare keep-alives, and the caller ends it if they stay out
        Duration quiet =
                streamKind == StreamKind.OWN_STATE ? Duration.ofNanos(OwnState.REPEAT_NANOS) : Duration.ofMinutes(1);
        connectedUntilNanos = agent.timer.after(quiet.plus(RECONNECT_TIME));
    }

    private void markFailing() {
        connectedUntilNanos = Math.min(connectedUntilNanos, agent.timer.after(RECONNECT_TIME));
    }

    /** The parameters are explained at {@link StreamLag}. */
    void onHeartbeat(long view, long position, long intervalNanos) {
        boolean wasIdle = isIdle();
        lag.heardOf(view, position, intervalNanos, agent.timer.now());
        if (wasIdle && !isIdle()) {
            skipBackoff();
        }
        if (lag.isBehind()) {
            markFailing();
        }
    }

    /** The stream has brought some bytes. */
    public void onProgress() {
        progressNanos = agent.timer.now();
        lag.progressed(progressNanos);
        if (!lag.isBehind()) {
            markConnected();
        }
    }

    /** Returns whether to read on. */
    public boolean onEvent(GroupEvent event) {
        if (!agent.lifecycle().isIn(this)) {
            return false;
        }
        if (suspension.isSuspended() && agent.lifecycle().slot().isCancelled()) {
            return false;
        }
        PresenceDecision decision = PresenceDecision.of(event, incarnation, knownView);
        if (!(decision instanceof PresenceDecision.Gone)) {
            suspension.onState(
                    event.entry() == null
                            ? OwnState.NEEDS_STREAM
                            : event.entry().fingerprint(),
                    agent.timer.now());
        }

        switch (decision) {
            case PresenceDecision.Present present -> {
                knownView = present.view();
                fullViewNeeded = false;
                onUpToDate(event.shards());
                if (event.boundToRun()) {
                    agent.readers().lending.bound(agent.timer.now());
                }
                agent.onView(knownView, agent.settings.memberId().equals(present.leader()), event.entry());
            }
            case PresenceDecision.Known _ -> onUpToDate(event.shards());
            case PresenceDecision.Gone gone -> {
                Optional.ofNullable(event.entry()).ifPresent(agent::onLastEntry);
                staysIdle = suspension.isIdle();
                agent.lifecycle().onRemoved(gone.view(), gone.reason());
            }
            case PresenceDecision.Gap _ -> fullViewNeeded = true;
            case PresenceDecision.Outdated _ -> doubts++;
        }
        return decision instanceof PresenceDecision.Present || decision instanceof PresenceDecision.Known;
    }

    private void onUpToDate(@Nullable ShardList shards) {
        doubts = 0;
        isCurrent = true;
        staysIdle = false;
        streamKind = shards == null ? StreamKind.WHOLE_GROUP : StreamKind.OWN_STATE;
        lag.reached(knownView, shards == null ? 0 : shards.position());
        markConnected();
        if (shards != null) {
            agent.shards().slot().cancel();
            agent.shards().onList(shards);
        }
        agent.timer.signalChange();
    }

    /**
     * The stream has ended, or did not begin. Returns whether to try another node.
     *
     * @param status of the response; 0 if there was none
     */
    public boolean onStreamEnded(int status, Optional<String> failure) {
        RequestSlot slot = agent.lifecycle().slot();
        boolean cancelled = slot.release();
        isCurrent = false;
        markFailing();
        if (!agent.lifecycle().isIn(this) || agent.lifecycle().isStopping()) {
            return false;
        }
        if (suspension.isSuspended() && cancelled) {
            return false;
        }
        if (!cancelled) {
            String what = suspension.isSuspended()
                    ? "no heartbeats arrive, and a node can't say why: "
                    : "the event stream broke, resuming it: ";
            failure.ifPresent(reason -> agent.log.warnThrottled(what + reason));
        }
        // a group that does not exist has no members, and a pod may read its group only while it is a member; but this
        // node may lag behind
        doubts += status == 404 || status == 403 ? 1 : 0;
        if (doubts >= MAX_DOUBTS) {
            agent.lifecycle().verifyMembership();
            return false;
        }
        if (suspension.isSuspended() && doubts == 0) {
            slot.delayNext(suspension.delayAfterFailure(status == 0 ? agent.settings.nodeCount() : 1));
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
