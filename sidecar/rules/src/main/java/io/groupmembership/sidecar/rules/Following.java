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
public final class Following implements Life.Stage {

    private static final Duration LASTING = Duration.ofSeconds(5);
    private static final int MAX_DOUBTS = 3;

    /** The time to replace a stream that has ended, is behind or is overdue, before the agent counts as disconnected. */
    private static final Duration RECONNECT_TIME = Duration.ofSeconds(2);

    /** The same for a suspended stream. It allows for one attempt at a node that has died meanwhile. */
    private static final Duration RESUME_TIME = Duration.ofSeconds(3);

    private enum Subject {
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
    private Subject subject = Subject.UNKNOWN;

    /** How often in a row a node had no view that is new enough, did not know the group, or refused access to it. */
    private int doubts;

    /** @param isFirstView whether the member joined in this view, and not in an earlier one */
    Following(AgentState agent, long incarnation, long view, boolean isFirstView) {
        this.agent = agent;
        this.incarnation = incarnation;
        lag = agent.parts.streamLag(agent.agenda.now());
        backoff = Backoff.ofRequests(agent.parts.random());
        suspension = agent.parts.streamSuspension();
        knownView = Math.max(0, view - 1);
        connectingUntilNanos = agent.agenda.now();
        connectedUntilNanos = agent.agenda.now();
        // otherwise the stream could begin after a change of this member
        fullViewNeeded = !isFirstView;
    }

    Following resumed() {
        needStream(expectsNoWork());
        doubts = 0;
        return this;
    }

    @Override
    public Optional<Errand> next() {
        openedNanos = agent.agenda.now();
        progressNanos = openedNanos;
        lag.progressed(openedNanos);
        // from now on, there is a time to move it
        agent.agenda.changed();
        // an older node must send at least one event, which shows what kind of stream it is
        long after = subject == Subject.OWN_STATE ? knownView - 1 : knownView;
        // a job is skipped if another member has led since its join, which only the views in between show
        Optional<UUID> instance = Optional.of(agent.now().instance()).filter(_ -> !agent.settings.skips());
        return Optional.of(new Errand.Follow(
                this, incarnation, instance, fullViewNeeded ? OptionalLong.empty() : OptionalLong.of(after)));
    }

    void guard() {
        if (!agent.life().lane().isBusy() || suspension.isSuspended()) {
            return;
        }
        if (nanosUntilMove() <= 0) {
            if (lag.isBehind()) {
                agent.remarks.sayAtTimes("the event stream is behind the heartbeats, trying another node");
            }
            lag.moved(agent.agenda.now());
            agent.life().lane().cancel();
        }
        agent.agenda.askAgainIn(nanosUntilMove());
    }

    private long nanosUntilMove() {
        long nanos = lag.leftNanos(agent.agenda.now());
        return isIdle()
                ? Math.max(
                        nanos,
                        agent.parts
                                .idlePatience()
                                .minus(agent.agenda.since(openedNanos))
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
    void hurry() {
        if (agent.life().isIn(this)) {
            backoff.reset();
            agent.life().lane().pause(Duration.ZERO);
        }
    }

    /** Whether the member's shards need a stream of their own. */
    boolean lacksShards() {
        return subject == Subject.WHOLE_GROUP;
    }

    /** Whether a stream has brought a view, and is open or suspended. */
    boolean isCurrent() {
        return isCurrent || suspension.isSuspended();
    }

    /** Whether the agent would soon hear of work that the nodes give it. */
    boolean isConnected() {
        return suspension.isSuspended() || connectedUntilNanos - agent.agenda.now() > 0;
    }

    /** Whether the stream has only just been resumed, and has brought nothing yet. */
    boolean isConnecting() {
        return !isConnected() && connectingUntilNanos - agent.agenda.now() > 0;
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
                staysIdle && !remainsIdle && !isCurrent() && agent.life().isIn(this);
        if (replacesAttempt) {
            agent.life().lane().cancel();
        }
        staysIdle = remainsIdle;
        if (replacesAttempt || suspension.isSuspended()) {
            connectedUntilNanos = agent.agenda.now();
            connectingUntilNanos = agent.agenda.after(RESUME_TIME);
            lag.expectEvent(agent.agenda.now());
            hurry();
            agent.agenda.changed();
        }
        suspension.resume(agent.agenda.now());
    }

    /** Suspends or resumes the stream. */
    void pinged(long fingerprint, long intervalNanos, DatagramPath path) {
        boolean udpWorks = suspension.udpWorksAfter(path, intervalNanos, agent.agenda.now());
        if (!udpWorks || !suspension.matches(fingerprint) || agent.shards().wasAsked()) {
            needStream(expectsNoWork()
                    && fingerprint != OwnState.NEEDS_STREAM
                    && !agent.shards().wasAsked());
            return;
        }
        if (!agent.life().isIn(this) || agent.life().isStopping()) {
            return;
        }
        if (isCurrent) {
            suspension.suspendIfQuiet(intervalNanos, agent.agenda.now());
        }
        if (suspension.isSuspended()) {
            doubts = 0;
            isCurrent = false;
            agent.life().disconnectFor(suspension.delayAfterPing(intervalNanos));
        }
    }

    private void streamWorks() {
        // a stream of the whole group has rare keep-alives, and the caller ends it if they stay out
        Duration quiet = subject == Subject.OWN_STATE ? Duration.ofNanos(OwnState.REPEAT_NANOS) : Duration.ofMinutes(1);
        connectedUntilNanos = agent.agenda.after(quiet.plus(RECONNECT_TIME));
    }

    private void streamFails() {
        connectedUntilNanos = Math.min(connectedUntilNanos, agent.agenda.after(RECONNECT_TIME));
    }

    /** The parameters are explained at {@link StreamLag}. */
    void heardOf(long view, long position, long intervalNanos) {
        boolean wasIdle = isIdle();
        lag.heardOf(view, position, intervalNanos, agent.agenda.now());
        if (wasIdle && !isIdle()) {
            hurry();
        }
        if (lag.isBehind()) {
            streamFails();
        }
    }

    /** The stream has brought some bytes. */
    public void progressed() {
        progressNanos = agent.agenda.now();
        lag.progressed(progressNanos);
        if (!lag.isBehind()) {
            streamWorks();
        }
    }

    /** Returns whether to read on. */
    public boolean received(GroupEvent event) {
        if (!agent.life().isIn(this)) {
            return false;
        }
        if (suspension.isSuspended() && agent.life().lane().isCancelled()) {
            return false;
        }
        PresenceDecision decision = PresenceDecision.of(event, incarnation, knownView);
        if (!(decision instanceof PresenceDecision.Gone)) {
            suspension.received(
                    event.lead() == null ? OwnState.NEEDS_STREAM : event.lead().fingerprint(), agent.agenda.now());
        }

        switch (decision) {
            case PresenceDecision.Present present -> {
                knownView = present.view();
                fullViewNeeded = false;
                reached(event.shards());
                if (event.ofRun()) {
                    agent.readers().lending.bound(agent.agenda.now());
                }
                agent.view(knownView, agent.settings.memberId().equals(present.leader()), event.lead());
            }
            case PresenceDecision.Known _ -> reached(event.shards());
            case PresenceDecision.Gone gone -> {
                Optional.ofNullable(event.lead()).ifPresent(agent::wasListed);
                staysIdle = suspension.isIdle();
                agent.life().gone(gone.view(), gone.reason());
            }
            case PresenceDecision.Gap _ -> fullViewNeeded = true;
            case PresenceDecision.Outdated _ -> doubts++;
        }
        return decision instanceof PresenceDecision.Present || decision instanceof PresenceDecision.Known;
    }

    private void reached(@Nullable ShardList shards) {
        doubts = 0;
        isCurrent = true;
        staysIdle = false;
        subject = shards == null ? Subject.WHOLE_GROUP : Subject.OWN_STATE;
        lag.reached(knownView, shards == null ? 0 : shards.position());
        streamWorks();
        if (shards != null) {
            agent.shards().lane().cancel();
            agent.shards().listed(shards);
        }
        agent.agenda.changed();
    }

    /**
     * The stream has ended, or did not begin. Returns whether to try another node.
     *
     * @param status of the response; 0 if there was none
     */
    public boolean ended(int status, Optional<String> failure) {
        Lane lane = agent.life().lane();
        boolean cancelled = lane.finish();
        isCurrent = false;
        streamFails();
        if (!agent.life().isIn(this) || agent.life().isStopping()) {
            return false;
        }
        if (suspension.isSuspended() && cancelled) {
            return false;
        }
        if (!cancelled) {
            String what = suspension.isSuspended()
                    ? "no heartbeats arrive, and a node can't say why: "
                    : "the event stream broke, resuming it: ";
            failure.ifPresent(why -> agent.remarks.sayAtTimes(what + why));
        }
        // a group that does not exist has no members, and a pod may read its group only while it is a member; but this
        // node may lag behind
        doubts += status == 404 || status == 403 ? 1 : 0;
        if (doubts >= MAX_DOUBTS) {
            agent.life().doubt();
            return false;
        }
        if (suspension.isSuspended() && doubts == 0) {
            lane.pause(suspension.delayAfterFailure(status == 0 ? agent.settings.nodeCount() : 1));
            return true;
        }
        // neither a timeout nor a stream that ends after its first event is a success
        if (progressNanos - openedNanos > LASTING.toNanos()) {
            backoff.reset();
        }
        lane.pause(cancelled && !isIdle() ? Duration.ZERO : backoff.next(isIdle()));
        return true;
    }
}
