package io.groupmembership.sidecar.rules;

import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.HelloHint;
import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import io.groupmembership.protocol.lease.Candidacy;
import io.groupmembership.protocol.lease.Candidacy.Step;
import io.groupmembership.sidecar.rules.Unreached.Heard;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The life of a member, as long as the agent runs:
 *
 * <ol>
 *   <li>Join as a new instance ({@link Joining}).
 *   <li>Accept the incarnation if it is greater than all previous ones. A smaller one comes from another cluster, in
 *       which the numbers that were used as fencing tokens are meaningless: stop.
 *   <li>Follow the member's state ({@link Following}).
 *   <li>If somebody else has ended the membership for good: stop. If another instance has replaced this one: stop too,
 *       or, if the agent would just be restarted without knowing its successor, wait until the name is free. If the
 *       incarnation has left for another reason: join again as a new instance.
 *   <li>If the nodes never reached that incarnation: say so, and stay out for a while first ({@link Unreached}). If
 *       the application answers the heartbeats, also wait until it does.
 *   <li>If the membership is in doubt, or a node uses an unknown key: join again as the same instance, which repeats
 *       the same join. If no node can decide on it, follow the state again, so that a handover is not missed.
 *   <li>If a later run of the application asks, or the cluster was recovered: join as a new instance, which replaces
 *       the old one when its lease has run out.
 *   <li>If a stop is requested: leave ({@link Leaving}). If a join has no response yet, or must wait: withdraw it.
 * </ol>
 */
public final class Life {
    private static final Duration BACKOFF_BASE = Duration.ofMillis(200);
    private static final Duration BACKOFF_MOST = Duration.ofSeconds(10);
    private static final Duration LASTING = Duration.ofMinutes(1);
    private static final Duration SOONEST_LOOK = Duration.ofSeconds(1);

    /** What happens beside the errands. */
    public interface Links {
        /** Answer heartbeats for this incarnation, and accept this key in addition. */
        default void adopt(long incarnation, Optional<HeartbeatKey> key) {}

        /** Answer none until the next incarnation. */
        default void end() {}

        /** Close the connection that is kept for the next request. */
        default void disconnect() {}

        /** Send this once, and report the status of an answer to {@link PodApplication#checked}. */
        default void repeat(Joining.Request join) {}
    }

    /** One part of the life. */
    interface Stage {
        Optional<Errand> next();
    }

    /** The answer that made an instance a member. */
    public record Admission(JoinResponse membership, Addresses addresses, long nanos) {}

    private final AgentState agent;
    private final Lane lane;
    private final Backoff rejoins;
    private final Backoff doubts;
    private final Unreached unreached;
    private final Repeated<Step> lead;

    private Links links = new Links() {};
    private Stage stage = Optional::empty;
    private Joining joining;

    /** Present while the instance is a member, also while it repeats its join. */
    private Optional<Following> following = Optional.empty();

    private Optional<Admission> admission = Optional.empty();
    private Optional<Errand.End> end = Optional.empty();
    private OptionalLong stopNanos = OptionalLong.empty();
    private long followedSinceNanos;
    private boolean wasIdle = true;

    Life(AgentState agent) {
        this.agent = agent;
        lane = new Lane(agent.agenda);
        rejoins = new Backoff(BACKOFF_BASE, BACKOFF_MOST, agent.parts.random());
        doubts = new Backoff(BACKOFF_BASE, BACKOFF_MOST, agent.parts.random());
        unreached = new Unreached(agent.parts.random());
        lead = new Repeated<>(agent, this::leadRequest);
        joining = new Joining(agent, null, null);
    }

    public void begin(Links newLinks) {
        links = newLinks;
        if (agent.settings.joinsOnceOnly()) {
            enter(joining);
        } else {
            joinAsNewInstance();
        }
    }

    public Optional<Errand> next() {
        if (stopNanos.isPresent() && !lane.isBusy() && end.isEmpty() && !(stage instanceof Leaving)) {
            leave();
        }
        return lane.isFree() ? lane.begin(stage.next()) : Optional.empty();
    }

    /** Of the errands. */
    public Lane lane() {
        return lane;
    }

    /** The requests that the {@link Candidacy} calls for. They have their own lane, so nothing delays a handover. */
    public Repeated<Step> lead() {
        return lead;
    }

    private Optional<Step> leadRequest() {
        Step step = agent.candidacy().next(agent.agenda.now());
        if (step instanceof Step.Wait wait) {
            agent.agenda.askAgainIn(wait.nanos());
        }
        return step instanceof Step.Wait || step instanceof Step.Nothing ? Optional.empty() : Optional.of(step);
    }

    Optional<Following> following() {
        return following;
    }

    /** Whether the agent knows its member's state, and follows it by a stream or by pings. */
    public boolean isInformed() {
        return following.filter(Following::isCurrent).isPresent();
    }

    /** Whether the agent does without its stream, and is not leaving. */
    public boolean isSuspended() {
        return !isStopping()
                && following.filter(this::isIn).filter(Following::isSuspended).isPresent();
    }

    public Optional<Admission> admission() {
        return admission;
    }

    Optional<Errand.End> ending() {
        return end;
    }

    /** Whether the results of this stage's errands still count. */
    boolean isIn(Stage one) {
        return stage.equals(one);
    }

    private void enter(Stage next) {
        stage = next;
        lane.cancel();
        agent.agenda.changed();
    }

    // ---- joining

    void joinAsNewInstance() {
        agent.earlyEnd().ifPresent(agent.goodbyes()::plan);
        endFollowing();
        admission = Optional.empty();
        agent.joining(agent.parts.instance());
        joining = new Joining(agent, agent.now().instance(), null);
        enter(joining);
    }

    private void joinAgain(Duration pause) {
        joining = joining.again();
        enter(joining);
        lane.pause(pause);
    }

    void adopt(JoinResponse membership, Addresses addresses, boolean isFirstView, long askedNanos) {
        long held = agent.now().incarnation();
        long given = membership.incarnation();
        boolean known = following.isPresent() && given == held;
        if (!known && given <= held) {
            end(
                    ExitCode.REFUSED,
                    "a node gave incarnation " + given + ", but " + held
                            + " was used before: this is another cluster, so restart the agent");
            return;
        }
        if (!known) {
            endFollowing();
            admission = Optional.of(new Admission(membership, addresses, agent.agenda.now()));
            if (agent.settings.joinsOnceOnly()) {
                end(ExitCode.LEFT, "");
                return;
            }
            agent.readers().lending.accepted(askedNanos);
            agent.application().policy(membership.lease());
            agent.admitted(
                    given,
                    membership.view(),
                    membership.monitor(),
                    Boolean.TRUE.equals(membership.lease().outlasts()));
            following = Optional.of(new Following(agent, given, membership.view(), isFirstView));
        }
        Optional<HeartbeatKey> key = key(membership.heartbeat());
        if (key.isEmpty() && membership.heartbeat().mode().equals(HeartbeatMode.UDP.word())) {
            agent.remarks.sayAtTimes(
                    "the node sent no key for heartbeats: the agent can't answer them, and the member will be removed");
        }
        links.adopt(given, key);
        follow();
    }

    private static Optional<HeartbeatKey> key(JoinResponse.Heartbeat heartbeat) {
        Integer id = heartbeat.keyId();
        String key = heartbeat.key();
        return id == null || key == null ? Optional.empty() : Optional.of(HeartbeatKey.of(id, key));
    }

    /** A late goodbye has been accepted, so a join need not wait any longer. */
    void nameIsFree() {
        if (isIn(joining)) {
            lane.pause(Duration.ZERO);
        }
    }

    /** A late goodbye ends the lease that the nodes have granted. */
    void stopAnswering() {
        links.end();
        // no ping can announce the removal any more
        following.ifPresent(one -> one.needStream(one.expectsNoWork()));
    }

    void succeededBy(long successor) {
        lose(agent.now().view(), "replaced");
        admission = Optional.empty();
        String why = "incarnation " + successor + " has replaced it";
        if (agent.settings.waitsWhenReplaced()) {
            agent.remarks.sayAtTimes("waiting until the name is free: " + why);
            joinAgain(rejoins.next());
        } else {
            takenAway(why);
        }
    }

    // ---- following

    void follow() {
        followedSinceNanos = agent.agenda.now();
        enter(following.orElseThrow().resumed());
    }

    /** Closes all connections, and opens no stream for this long. */
    void disconnectFor(Duration time) {
        lane.cancel();
        lane.pause(time);
        links.disconnect();
    }

    /** The member may get work, so it needs its stream. */
    public void expectWork() {
        following.ifPresent(Following::expectWork);
    }

    /** The lease is back after an outage, so the nodes answer again. */
    void leaseRegained() {
        if (!isIdle()) {
            following.ifPresent(Following::hurry);
            lead.hurry();
            agent.shards().reports().hurry();
        }
    }

    /** Empty if work may depend on the agent's next request. */
    public Optional<HelloHint> hint() {
        return Optional.of(admission.isEmpty() ? HelloHint.NEWCOMER : HelloHint.IDLE)
                .filter(_ -> isIdle() && !agent.goodbyes().isPending());
    }

    /** Without a membership, the last one counts. */
    boolean isIdle() {
        return following.map(Following::expectsNoWork).orElse(wasIdle);
    }

    /** Part of {@link AgentState#at}. */
    public void guard() {
        if (following.isEmpty() || !agent.settings.isLeased()) {
            return;
        }
        if (agent.candidacy().isVoid()) {
            agent.remarks.say("the cluster was recovered or restored: joining again");
            joinAsNewInstance();
        } else if (isIn(following.get())) {
            following.get().guard();
        }
    }

    /** Only another join can show whether the incarnation is still a member. */
    void doubt() {
        joinAgain(pauseOf(doubts));
    }

    private Duration pauseOf(Backoff backoff) {
        if (agent.agenda.since(followedSinceNanos).compareTo(LASTING) > 0) {
            backoff.reset();
            followedSinceNanos = agent.agenda.now();
        }
        return backoff.next();
    }

    /** A node uses an unknown key, which only another join can provide. */
    public void askForKey() {
        if (following.filter(this::isIn).isPresent()) {
            joinAgain(Duration.ZERO);
        }
    }

    /** A repeated join makes the nodes check whether the pod's application still runs. */
    void repeatJoin() {
        links.repeat(joining.again().request());
    }

    // ---- the end of an incarnation

    void gone(long view, String reason) {
        boolean confirmed = following.isPresent() && agent.now().leaseEndsNanos() != null;
        lose(view, reason);
        if (reason.equals("replaced") && !agent.settings.waitsWhenReplaced()) {
            takenAway("another instance has replaced it");
        } else if (reason.equals("left")) {
            takenAway("somebody else ended it");
        } else {
            enter(() -> Optional.of(new Errand.AskApplication()));
            lane.pause(admission
                    .flatMap(last -> pauseIfUnreached(last, confirmed, reason))
                    .orElseGet(() -> pauseOf(rejoins)));
        }
    }

    private void lose(long view, String reason) {
        boolean wasMember = following.isPresent();
        endFollowing();
        if (wasMember && reason.equals("left")) {
            agent.left();
        } else if (wasMember) {
            agent.removed(view, reason);
        }
    }

    private void endFollowing() {
        wasIdle = isIdle();
        links.end();
        following = Optional.empty();
        agent.shards().lane().cancel();
    }

    private Optional<Duration> pauseIfUnreached(Admission last, boolean confirmed, String reason) {
        boolean isLeased = agent.settings.isLeased();
        // the nodes confirm nothing to a member that they evict
        Heard ofLease = confirmed ? Heard.CONFIRMED : reason.equals("evicted") ? Heard.NOTHING : Heard.NEVER_CONFIRMED;
        Heard heard = isLeased ? ofLease : reason.equals("crashed") ? Heard.ONLY_OF_CRASH : Heard.NOTHING;
        Optional<Duration> pause = unreached.pauseAfter(heard, agent.agenda.since(last.nanos), last.membership.lease());
        String address = last.addresses.heartbeatAddress();
        String problem = isLeased
                ? "no heartbeat got through at " + address + ". Let the nodes reach that address over UDP or TCP"
                : "the application did not answer the nodes at " + address + ". Check that it listens there";
        pause.ifPresent(time -> agent.remarks.say(problem + ", or name another with --heartbeat-address, as behind NAT."
                + " Joining again in " + Math.ceilDiv(time.toMillis(), 1_000) + " s"));
        return pause;
    }

    /** @param whySilent empty if it answers, or if the agent can't tell */
    public void applicationAsked(Optional<String> whySilent) {
        if (lane.finish()) {
            return;
        }
        whySilent.ifPresentOrElse(
                why -> {
                    agent.remarks.sayAtTimes("waiting to join again until the application answers: " + why);
                    lane.pause(SOONEST_LOOK);
                },
                this::joinAsNewInstance);
    }

    // ---- the end of the life

    /** Leaves within a time limit. Only the first request counts. */
    public void stop(Duration limit) {
        if (stopNanos.isEmpty()) {
            stopNanos = OptionalLong.of(agent.agenda.after(limit));
            lane.cancel();
            agent.agenda.changed();
        }
    }

    void extendStop(long limitNanos) {
        stopNanos = OptionalLong.of(Math.max(stopNanos.orElseThrow(), limitNanos));
    }

    /** When the agent gives up leaving. */
    long stopLimitNanos() {
        return agent.commands().waitsForNodes()
                ? Math.max(stopNanos.orElseThrow(), agent.goodbyes().grantedUntilNanos())
                : stopNanos.orElseThrow();
    }

    boolean isStopping() {
        return stopNanos.isPresent();
    }

    /** Whether the agent may exit after a stop. */
    boolean isOver() {
        boolean isLate = stopNanos.isPresent() && agent.agenda.hasReached(stopLimitNanos());
        if (isLate && stage instanceof Leaving leaving) {
            leaving.giveUp();
        }
        return end.isPresent() || isLate;
    }

    /** Nodes remove a member as soon as it asks to leave, so it must stop acting as a member before that. */
    private void leave() {
        boolean isMember = following.isPresent();

        boolean withdraws = !isMember && isIn(joining) && joining.wasSent();
        Optional<LateGoodbyes.Promised> earlyEnd = agent.earlyEnd();
        endFollowing();
        agent.left();
        if (isMember || withdraws) {
            enter(new Leaving(agent, withdraws, earlyEnd));
        } else {
            end(ExitCode.LEFT, "");
        }
    }

    private void takenAway(String why) {
        end(
                ExitCode.TAKEN_AWAY,
                "the membership of " + agent.settings.group() + "/" + agent.settings.memberId() + " incarnation "
                        + agent.now().incarnation() + " is over: " + why);
    }

    /** Ends without a goodbye. */
    public void end(int exitCode, String message) {
        Errand.End last = new Errand.End(exitCode, message);
        endFollowing();
        end = Optional.of(last);
        enter(() -> Optional.of(last));
    }
}
