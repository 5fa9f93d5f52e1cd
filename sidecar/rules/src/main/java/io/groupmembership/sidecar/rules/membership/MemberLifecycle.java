package io.groupmembership.sidecar.rules.membership;

import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.HelloHint;
import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.heartbeat.HeartbeatKey;
import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.sidecar.rules.application.ApplicationState;
import io.groupmembership.sidecar.rules.application.GracefulShutdown;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.AgentContextSupport;
import io.groupmembership.sidecar.rules.lease.LeaseRelease;
import io.groupmembership.sidecar.rules.membership.UnreachableBackoff.HeartbeatOutcome;
import io.groupmembership.sidecar.rules.output.ExitCode;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import io.groupmembership.sidecar.rules.promise.Candidacy.Step;
import io.groupmembership.sidecar.rules.reader.ApplicationPresence;
import io.groupmembership.sidecar.rules.reader.ReaderRegistry;
import io.groupmembership.sidecar.rules.shard.MemberShards;
import io.groupmembership.sidecar.rules.timing.Backoff;
import io.groupmembership.sidecar.rules.timing.RequestRetrier;
import io.groupmembership.sidecar.rules.timing.RequestSlot;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Takes the member through these stages, for as long as the agent runs:
 *
 * <ol>
 *   <li>Join as a new instance ({@link JoinStage}).
 *   <li>Accept the incarnation if it is greater than all previous ones. A smaller one comes from another cluster, in
 *       which the numbers that were used as fencing tokens are meaningless: stop.
 *   <li>Watch the member's state ({@link WatchStage}).
 *   <li>If somebody else has ended the membership for good: stop. If another instance has replaced this one: stop too,
 *       or, if the agent would just be restarted without knowing its successor, wait until the name is free. If the
 *       incarnation has left for another reason: join again as a new instance.
 *   <li>If the nodes never reached that incarnation: log that, and stay out for a while first
 *       ({@link UnreachableBackoff}). If the application answers the heartbeats, also wait until it does.
 *   <li>If the membership is in doubt, or a node uses an unknown key: join again as the same instance, which repeats
 *       the same join. If no node can decide on it, watch the state again, so that a handover is not missed.
 *   <li>If a later run of the application asks, or the cluster was recovered: join as a new instance, which replaces
 *       the old one when its lease has run out.
 *   <li>If a stop is requested: leave ({@link LeaveStage}). If a join has no response yet, or must wait: withdraw it.
 * </ol>
 *
 * <p>An injected sidecar stops only on request. It retries a refused join, joins again if somebody else has ended its
 * membership, and {@linkplain #startsOver starts over} in another cluster.
 */
public final class MemberLifecycle extends AgentContextSupport {
    private static final Duration BACKOFF_BASE = Duration.ofMillis(200);
    private static final Duration REFUSAL_BACKOFF_BASE = Duration.ofSeconds(1);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(10);
    private static final Duration STABLE_TIME = Duration.ofMinutes(1);
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

    /** The network operations that return at once, so that the lifecycle can call them directly. */
    public interface Network {
        /** Starts to answer heartbeats for this incarnation, and accepts this key in addition. */
        default void adopt(long incarnation, Optional<HeartbeatKey> key) {}

        /** Stops answering heartbeats until the next incarnation. */
        default void stopAnswering() {}

        /** Closes the connection that is kept for the next request. */
        default void disconnect() {}

        /** Sends this join once in the background. The status goes to {@link ApplicationPresence#onCheckResponse}. */
        default void repeatJoin(JoinStage.Request join) {}
    }

    /** One stage of the lifecycle. The current stage chooses the next action. */
    interface Stage {
        Optional<LifecycleAction> next();
    }

    /** The answer that made an instance a member. */
    public record Admission(JoinResponse membership, AnnouncedAddresses addresses, long nanos) {}

    private final ApplicationState application;
    private final GracefulShutdown shutdown;
    private final LeaseRelease leaseRelease;
    private final ReaderRegistry readers;
    private final MemberShards shards;
    private final Supplier<CommandStatus> commands;
    private final Supplier<StreamSuspension> newSuspension;
    private final RequestSlot slot;
    private final Backoff rejoinBackoff;
    private final Backoff verifyBackoff;
    private final Backoff refusalBackoff;
    private final UnreachableBackoff unreachableBackoff;
    private final RequestRetrier<Step> leadRequests;
    private final SkipCheck skipCheck;

    private Network network = new Network() {};
    private Stage stage = Optional::empty;
    private JoinStage joinStage;

    /**
     * The watch of the current incarnation. It is present while the instance is a member, even during a repeated join.
     */
    private Optional<WatchStage> watch = Optional.empty();

    private Optional<Admission> admission = Optional.empty();
    private Optional<LifecycleAction.End> end = Optional.empty();
    private OptionalLong stopNanos = OptionalLong.empty();
    private long watchedSinceNanos;
    private boolean wasIdle = true;
    private Optional<String> refusal = Optional.empty();
    private boolean hasAddress;
    private boolean startsOver;

    public MemberLifecycle(
            AgentContext context,
            ApplicationState application,
            GracefulShutdown shutdown,
            LeaseRelease leaseRelease,
            ReaderRegistry readers,
            MemberShards shards,
            Supplier<CommandStatus> commands,
            Supplier<StreamSuspension> newSuspension) {
        super(context);
        this.application = application;
        this.shutdown = shutdown;
        this.leaseRelease = leaseRelease;
        this.readers = readers;
        this.shards = shards;
        this.commands = commands;
        this.newSuspension = newSuspension;
        slot = new RequestSlot(timer);
        rejoinBackoff = new Backoff(BACKOFF_BASE, BACKOFF_MAX, factory.random());
        verifyBackoff = new Backoff(BACKOFF_BASE, BACKOFF_MAX, factory.random());
        refusalBackoff = new Backoff(REFUSAL_BACKOFF_BASE, BACKOFF_MAX, factory.random());
        unreachableBackoff = new UnreachableBackoff(factory.random());
        leadRequests = new RequestRetrier<>(timer, log, factory.random(), this::watchedIncarnation, this::leadRequest);
        skipCheck = new SkipCheck(context, this::watchedIncarnation);
        joinStage = new JoinStage(context, this, readers, leaseRelease, null, null);
    }

    public void begin(Network newNetwork) {
        network = newNetwork;
        if (settings.joinsOnceOnly()) {
            enter(joinStage);
        } else {
            joinAsNewInstance();
        }
    }

    public Optional<LifecycleAction> next() {
        if (stopNanos.isPresent() && !slot.isInFlight() && end.isEmpty() && !(stage instanceof LeaveStage)) {
            leave();
        }
        return slot.isFree() ? slot.acquire(stage.next()) : Optional.empty();
    }

    /** Returns the slot that allows one {@link LifecycleAction} at a time. */
    public RequestSlot slot() {
        return slot;
    }

    /** The requests that the {@link Candidacy} calls for. They have their own slot, so nothing delays a handover. */
    public RequestRetrier<Step> leadRequests() {
        return leadRequests;
    }

    private Optional<Step> leadRequest() {
        Step step = member.candidacy().next(timer.now());
        if (step instanceof Step.Wait wait) {
            timer.wakeIn(wait.nanos());
        }
        return step instanceof Step.Wait || step instanceof Step.Nothing ? Optional.empty() : Optional.of(step);
    }

    public Optional<WatchStage> watch() {
        return watch;
    }

    /** The incarnation whose state the agent watches; empty while the instance is not a member. */
    public Optional<Long> watchedIncarnation() {
        return watch.map(one -> one.incarnation);
    }

    public SkipCheck skipCheck() {
        return skipCheck;
    }

    /** Whether the agent knows its member's state, and follows it by a stream or by pings. */
    public boolean isInformed() {
        return watch.filter(WatchStage::isCurrent).isPresent();
    }

    /** Whether the agent has suspended its event stream, and is not leaving. */
    public boolean isSuspended() {
        return !isStopping()
                && watch.filter(this::isIn).filter(WatchStage::isSuspended).isPresent();
    }

    public Optional<Admission> admission() {
        return admission;
    }

    public Optional<LifecycleAction.End> ending() {
        return end;
    }

    /** Whether the agent has chosen an address for heartbeats, and so listens there. */
    public boolean hasAddress() {
        return hasAddress;
    }

    void onAddressChosen() {
        hasAddress = true;
    }

    /** Why the nodes have refused the last join, if an injected sidecar keeps trying. */
    public Optional<String> refusal() {
        return refusal;
    }

    /** Whether the lifecycle has ended so that a new agent, which knows no earlier incarnation, can take its place. */
    public boolean startsOver() {
        return startsOver;
    }

    /** Whether the results of this stage's actions still count. */
    boolean isIn(Stage one) {
        return stage.equals(one);
    }

    private void enter(Stage next) {
        stage = next;
        slot.cancel();
        timer.signalChange();
    }

    // ---- joining

    public void joinAsNewInstance() {
        leaseRelease.earlyRelease(application.stopAheadNanos()).ifPresent(leaseRelease::schedule);
        stopWatching();
        admission = Optional.empty();
        shards.onMembershipEnded();
        member.onJoining(factory.newInstance());
        joinStage = new JoinStage(
                context, this, readers, leaseRelease, member.snapshot().instance(), null);
        enter(joinStage);
    }

    private void joinAgain(Duration delay) {
        joinStage = joinStage.forSameInstance();
        enter(joinStage);
        slot.delayNext(delay);
    }

    void adopt(
            JoinResponse membership,
            Optional<OwnState> state,
            AnnouncedAddresses addresses,
            boolean isFirstView,
            long requestedNanos) {
        long held = member.snapshot().incarnation();
        long given = membership.incarnation();
        // a new cluster can create the incarnation that this member has already
        boolean known = watch.isPresent() && given == held && !(isFirstView && settings.isInjected());
        forgetRefusal();
        if (!known && given <= held) {
            startsOver = settings.isInjected();
            end(
                    ExitCode.REFUSED,
                    "a node gave incarnation " + given + ", but " + held
                            + " was used before: this is another cluster, so "
                            + (startsOver ? "the agent starts over" : "restart the agent"));
            return;
        }
        if (!known) {
            stopWatching();
            admission = Optional.of(new Admission(membership, addresses, timer.now()));
            if (settings.joinsOnceOnly()) {
                end(ExitCode.LEFT, "");
                return;
            }
            admit(membership, requestedNanos);
            skipCheck.onAdmitted(membership.view(), isFirstView);
            watch = Optional.of(new WatchStage(context, this, shards, newSuspension.get()));
        }
        Optional<HeartbeatKey> key = key(membership.heartbeat());
        if (key.isEmpty() && membership.heartbeat().mode().equals(HeartbeatMode.UDP.word())) {
            log.warnThrottled(
                    "the node sent no key for heartbeats: the agent can't answer them, and the member will be removed");
        }
        startWatching();
        if (!known) {
            state.ifPresent(watch.orElseThrow()::beginWith);
        }
        network.adopt(given, key);
    }

    /** Starts a new incarnation in all parts that keep state for one. */
    private void admit(JoinResponse membership, long requestedNanos) {
        application.onPolicy(membership.lease());
        shards.onMembershipEnded();
        Candidacy candidacy = factory.candidacy(membership.incarnation(), settings.role());
        member.onAdmitted(membership.incarnation(), membership.view(), membership.monitor(), candidacy);
        candidacy.checked(application.isPassing());
        shards.onAdmitted();
        leaseRelease.onAdmitted();
        readers.onAdmitted(requestedNanos);
        leaseRelease.onListed(Boolean.TRUE.equals(membership.lease().outlasts()), false);
        member.onAdmissionComplete();
    }

    private static Optional<HeartbeatKey> key(JoinResponse.Heartbeat heartbeat) {
        Integer id = heartbeat.keyId();
        String key = heartbeat.key();
        return id == null || key == null ? Optional.empty() : Optional.of(HeartbeatKey.of(id, key));
    }

    /**
     * Returns the lease to release now, and stops answering heartbeats, because the release ends the granted lease.
     * Report the result to {@link #onReleaseResponse}.
     */
    public Optional<LeaseRelease.PromiseRecord> nextRelease() {
        Optional<LeaseRelease.PromiseRecord> release =
                leaseRelease.next(commands.get().haveStopped());
        if (release.isPresent()) {
            network.stopAnswering();
            // no ping can announce the removal any more
            watch.ifPresent(one -> one.needStream(one.expectsNoWork()));
        }
        return release;
    }

    /** Takes the result of a lease release. After a success, a join need not wait any longer. */
    public void onReleaseResponse(Optional<String> failure) {
        if (leaseRelease.onResponse(failure) && isIn(joinStage)) {
            slot.delayNext(Duration.ZERO);
        }
    }

    void onRefused(String reason) {
        if (!settings.isInjected()) {
            end(ExitCode.REFUSED, reason);
            return;
        }
        String message = "the nodes refuse the join, retrying: " + reason;
        if (refusal.isEmpty()) {
            log.warn(message);
        } else {
            log.warnThrottled(message);
        }
        refusal = Optional.of(reason);
        if (watch.isPresent()) {
            // only a repeated join was refused, so the member must not miss a handover
            startWatching();
        } else {
            slot.delayNext(refusalBackoff.next());
        }
    }

    void forgetRefusal() {
        refusal = Optional.empty();
        refusalBackoff.reset();
    }

    void onReplacedBy(long successor) {
        onMembershipLost(member.snapshot().view(), "replaced");
        admission = Optional.empty();
        String reason = "incarnation " + successor + " has replaced it";
        if (settings.waitsWhenReplaced()) {
            log.warnThrottled("waiting until the name is free: " + reason);
            joinAgain(rejoinBackoff.next());
        } else {
            endAsTakenAway(reason);
        }
    }

    // ---- watching

    /** Applies an event that shows the member in a view. */
    void onState(OwnState own) {
        forgetRefusal();
        if (own.boundToRun()) {
            readers.onBoundToRun();
        }
        member.onViewNumber(own.view());
        member.onListed(own.drained());
        leaseRelease.onListed(own.outlasts(), own.revoked());
        member.candidacy().listed(own.drained() || member.lease().isRevoked(), own.ready(), own.leadOrder());
        if (own.terminating()) {
            shutdown.onPodTerminating();
        }
        // a job that stops now would not run anywhere else
        if (own.yields() && !settings.skipsUnlessLeader()) {
            member.candidacy().resign(own.leadOrder(), timer.now());
        }
        member.candidacy().saw(own.view(), own.leads());
        application.onView();
        skipCheck.onState(own);
        member.publish();
    }

    void startWatching() {
        watchedSinceNanos = timer.now();
        enter(watch.orElseThrow().resume());
    }

    /** Closes all connections, and opens no stream for this long. */
    void disconnectFor(Duration time) {
        slot.cancel();
        slot.delayNext(time);
        network.disconnect();
    }

    /** Resumes the event stream, because the member may get work. */
    public void expectWork() {
        watch.ifPresent(WatchStage::expectWork);
    }

    /**
     * Retries at once, unless the member is idle. A lease that is back after an outage shows that the nodes answer
     * again.
     */
    public void onLeaseRegained() {
        if (!isIdle()) {
            watch.ifPresent(WatchStage::skipBackoff);
            leadRequests.skipBackoff();
            shards.reports().skipBackoff();
        }
    }

    /**
     * Returns the hint that tells a busy node that this agent can wait; empty if work may depend on its next request.
     */
    public Optional<HelloHint> hint() {
        return Optional.of(admission.isEmpty() ? HelloHint.NEWCOMER : HelloHint.IDLE)
                .filter(_ -> isIdle() && !leaseRelease.isPending());
    }

    /** Whether the member expects no work. Between two memberships, the last one decides. */
    boolean isIdle() {
        return watch.map(WatchStage::expectsNoWork).orElse(wasIdle);
    }

    /** Joins again if the cluster was recovered, and switches a lagging stream to another node. */
    public void onTick() {
        if (watch.isEmpty() || !settings.isLeased()) {
            return;
        }
        if (member.candidacy().isVoid()) {
            log.warn("the cluster was recovered or restored: joining again");
            joinAsNewInstance();
        } else if (isIn(watch.get())) {
            watch.get().onTick();
        }
    }

    /** Repeats the join, because nothing else can show whether the incarnation is still a member. */
    void verifyMembership() {
        joinAgain(nextDelay(verifyBackoff));
    }

    private Duration nextDelay(Backoff backoff) {
        if (timer.since(watchedSinceNanos).compareTo(STABLE_TIME) > 0) {
            backoff.reset();
            watchedSinceNanos = timer.now();
        }
        return backoff.next();
    }

    /** Repeats the join to get a heartbeat key that a node uses and the agent lacks. */
    public void requestKey() {
        if (watch.filter(this::isIn).isPresent()) {
            joinAgain(Duration.ZERO);
        }
    }

    /** Repeats the join in the background, which makes the nodes check whether the pod's application still runs. */
    public void repeatJoin() {
        if (!readers.mustDelayJoin(true)) {
            network.repeatJoin(joinStage.forSameInstance().request());
        }
    }

    // ---- the end of an incarnation

    void onRemoved(long view, String reason) {
        boolean confirmed = watch.isPresent() && member.snapshot().leaseEndsNanos() != null;
        onMembershipLost(view, reason);
        if (reason.equals("replaced") && !settings.waitsWhenReplaced()) {
            endAsTakenAway("another instance has replaced it");
        } else if (isFinalLeave(reason)) {
            endAsTakenAway("somebody else ended it");
        } else {
            enter(() -> Optional.of(new LifecycleAction.ProbeApplication()));
            slot.delayNext(admission
                    .flatMap(last -> delayIfUnreachable(last, confirmed, reason))
                    .orElseGet(() -> nextDelay(rejoinBackoff)));
        }
    }

    private void onMembershipLost(long view, String reason) {
        boolean wasMember = watch.isPresent();
        stopWatching();
        if (wasMember && isFinalLeave(reason)) {
            shards.onMembershipEnded();
            member.onLeft();
        } else if (wasMember) {
            shards.onMembershipEnded();
            member.onRemoved(view, reason);
        }
    }

    private boolean isFinalLeave(String reason) {
        return reason.equals("left") && !settings.isInjected();
    }

    private void stopWatching() {
        wasIdle = isIdle();
        network.stopAnswering();
        watch = Optional.empty();
    }

    private Optional<Duration> delayIfUnreachable(Admission last, boolean confirmed, String reason) {
        boolean isLeased = settings.isLeased();
        // the nodes confirm nothing to a member that they evict
        HeartbeatOutcome ofLease = confirmed
                ? HeartbeatOutcome.CONFIRMED
                : reason.equals("evicted") ? HeartbeatOutcome.UNKNOWN : HeartbeatOutcome.NEVER_CONFIRMED;
        HeartbeatOutcome outcome = isLeased
                ? ofLease
                : reason.equals("crashed") ? HeartbeatOutcome.REMOVED_AS_CRASHED : HeartbeatOutcome.UNKNOWN;
        Optional<Duration> delay =
                unreachableBackoff.delayAfter(outcome, timer.since(last.nanos), last.membership.lease());
        String address = last.addresses.heartbeatAddress();
        String problem = isLeased
                ? "no heartbeat got through at " + address + ". Let the nodes reach that address over UDP or TCP"
                : "the application did not answer the nodes at " + address + ". Check that it listens there";
        delay.ifPresent(time -> log.warn(problem + ", or name another with --heartbeat-address, as behind NAT."
                + " Joining again in " + Math.ceilDiv(time.toMillis(), 1_000) + " s"));
        return delay;
    }

    /**
     * Joins again, unless the application is known not to answer heartbeats.
     *
     * @param failure empty if it answers, or if the agent can't tell
     */
    public void onApplicationProbed(Optional<String> failure) {
        slot.release();
        if (slot.isCancelled()) {
            return;
        }
        failure.ifPresentOrElse(
                reason -> {
                    log.warnThrottled("waiting to join again until the application answers: " + reason);
                    slot.delayNext(PROBE_INTERVAL);
                },
                this::joinAsNewInstance);
    }

    // ---- the end of the lifecycle

    /** Leaves within a timeout. Only the first request counts. */
    public void stop(Duration timeout) {
        if (stopNanos.isEmpty()) {
            stopNanos = OptionalLong.of(timer.after(timeout));
            slot.cancel();
            timer.signalChange();
        }
    }

    void extendStop(long deadlineNanos) {
        stopNanos = OptionalLong.of(Math.max(stopNanos.orElseThrow(), deadlineNanos));
    }

    /** When the agent gives up leaving. */
    long stopDeadlineNanos() {
        return commands.get().waitsForNodes()
                ? Math.max(stopNanos.orElseThrow(), leaseRelease.grantedUntilNanos())
                : stopNanos.orElseThrow();
    }

    boolean isStopping() {
        return stopNanos.isPresent();
    }

    /** Returns whether the agent may exit. Gives up leaving if the deadline has passed. */
    public boolean pollEnded() {
        boolean isLate = stopNanos.isPresent() && timer.isDueElseWake(stopDeadlineNanos());
        if (isLate && stage instanceof LeaveStage leaveStage) {
            leaveStage.giveUp();
        }
        return end.isPresent() || isLate;
    }

    /**
     * Begins to leave. Nodes remove a member as soon as it asks to leave, so it must stop acting as a member before
     * that.
     */
    private void leave() {
        boolean isMember = watch.isPresent();

        boolean withdraws = !isMember && isIn(joinStage) && joinStage.wasSent();
        Optional<LeaseRelease.PromiseRecord> earlyRelease = leaseRelease.earlyRelease(application.stopAheadNanos());
        stopWatching();
        shards.onMembershipEnded();
        member.onLeft();
        if (isMember || withdraws) {
            enter(new LeaveStage(context, this, leaseRelease, commands.get(), withdraws, earlyRelease));
        } else {
            end(ExitCode.LEFT, "");
        }
    }

    /** How the member may leave, given what its readers were promised about the lead and about shards. */
    Candidacy.Goodbye leaveMode() {
        boolean ended = commands.get().haveEnded();
        return readers.leaveMode(ended).orLater(shards.leaveMode(ended));
    }

    boolean isStopCommandDue() {
        return readers.isStopCommandDue();
    }

    private void endAsTakenAway(String reason) {
        end(
                ExitCode.TAKEN_AWAY,
                "the membership of " + settings.group() + "/" + settings.memberId() + " incarnation "
                        + member.snapshot().incarnation() + " is over: " + reason);
    }

    /** Ends the lifecycle without sending anything more to the nodes. */
    public void end(int exitCode, String message) {
        LifecycleAction.End last = new LifecycleAction.End(exitCode, message);
        stopWatching();
        end = Optional.of(last);
        enter(() -> Optional.of(last));
    }
}
