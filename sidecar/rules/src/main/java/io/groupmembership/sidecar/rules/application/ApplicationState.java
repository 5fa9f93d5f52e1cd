package io.groupmembership.sidecar.rules.application;

import io.groupmembership.protocol.Durations;
import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.AgentContextSupport;
import io.groupmembership.sidecar.rules.lease.MemberSnapshot;
import io.groupmembership.sidecar.rules.lease.MemberState;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import io.groupmembership.sidecar.rules.settings.WhileLeaderOptions;
import java.time.Duration;
import java.util.Optional;

/** What the agent knows about its application: whether it works, and how long it has to stop. */
public final class ApplicationState extends AgentContextSupport {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /**
     * The spare time that the default policy adds to the stop margin. More would shorten the outage that a command
     * outlasts.
     */
    private static final long DEFAULT_SPARE_NANOS = 1_450_000_000;

    /**
     * How long the application counts as polling after a request. One that polls asks again before its promise ends.
     */
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(15);

    /** The time between the stop signal and SIGKILL for a command that runs on every member. */
    private static final Duration MEMBER_STOP_TIME = Duration.ofSeconds(10);

    private final GracefulShutdown shutdown;

    /** The token of the last run that has failed its check. */
    private long failedToken = -1;

    private boolean passesCheck;
    private boolean passesProbes;
    private boolean passes;
    private boolean isCheckDeferred;

    /** The stop time from the options; empty unless the application runs only on the leader, or for each shard. */
    private final Optional<Duration> requestedStopTime;

    /** Whether a stop time that does not fit the policy is an error. After the first view, it is shortened instead. */
    private boolean refusesShrinking;

    private long intervalNanos;

    /**
     * Whether the member has three monitors. That is assumed until the first confirmation, to avoid a false warning.
     */
    private boolean hasSeats = true;

    private StopTime stopTime;
    private Optional<String> refusal = Optional.empty();
    private boolean finished;
    private long pollsUntilNanos;

    public ApplicationState(AgentContext context, GracefulShutdown shutdown) {
        super(context);
        this.shutdown = shutdown;
        pollsUntilNanos = timer.now();
        passesCheck = settings.check().isEmpty();
        passesProbes = settings.probes().isEmpty();
        requestedStopTime =
                settings.whileLeader().map(WhileLeaderOptions::stopTime).or(settings::perShard);
        // a sidecar that exits would only be started again
        refusesShrinking = settings.hasCommand()
                && settings.whileLeader()
                        .filter(WhileLeaderOptions::isStopTimeGiven)
                        .isPresent();
        stopTime = new StopTime(requestedStopTime.isEmpty() ? MEMBER_STOP_TIME.toNanos() : 0, 0, 0, StopTime.Fit.SAFE);
    }

    // ---- what the membership says

    /** Whether the group's policy may lead to a {@link #refusal}. */
    public boolean dependsOnPolicy() {
        return refusesShrinking;
    }

    /** Fits the stop time to the group's policy, as a node has reported it. */
    public void onPolicy(JoinResponse.Lease policy) {
        onPing(policy.intervalMillis() * NANOS_PER_MILLI);
        onLeaseGranted(intervalNanos * policy.misses(), hasSeats);
    }

    /** Records the heartbeat interval, unless it is 0 because the heartbeat does not say. */
    public void onPing(long newIntervalNanos) {
        intervalNanos = newIntervalNanos > 0 ? newIntervalNanos : intervalNanos;
    }

    /** Fits the stop time to the length of the lease that a confirmation has granted. */
    public void onLeaseGranted(long leaseNanos, boolean byOneOfThreeSeats) {
        hasSeats = byOneOfThreeSeats;
        requestedStopTime.ifPresent(requested -> fitStopTime(requested, leaseNanos));
    }

    private void fitStopTime(Duration requested, long leaseNanos) {
        StopTime before = stopTime;
        StopTime fitting = StopTime.of(requested.toNanos(), intervalNanos, leaseNanos);
        if (settings.stop().sharesCpuLimit()) {
            fitting =
                    member.lease().outlasts() ? fitting.withWideMargin(DEFAULT_SPARE_NANOS) : fitting.withWideMargin();
        }
        stopTime = hasSeats ? fitting.withSeats() : fitting;
        if (stopTime.fit() == before.fit()) {
            return;
        }
        String time = Durations.text(requested.toMillis());
        String room = "the group's policy leaves less than " + text(stopTime.roomNanos())
                + " between a heartbeat and the end of the lease";
        if (refusesShrinking && stopTime.fit() == StopTime.Fit.SHRUNK) {
            refusal = Optional.of("--stop-time: " + time + " does not fit: " + room
                    + ". Shorten it, use --stop-grace for planned stops, or run gm policy GROUP --interval "
                    + (requested.toSeconds() / 4 + 2) + "s --misses 10");
            return;
        }
        log.warn(
                switch (stopTime.fit()) {
                    case SAFE -> "the stop time of " + time + " fits the group's policy again";
                    case TIGHT ->
                        "warning: with a stop time of " + time + ", the death of a node may stop the command. "
                                + (stopTime.safeNanos() >= NANOS_PER_MILLI
                                        ? "Use at most " + text(stopTime.safeNanos()) + ", or allow"
                                        : "Allow")
                                + " more misses with gm policy";
                    case SHRUNK ->
                        "the command has " + text(stopTime.nanos()) + " to stop instead of " + time + ", because "
                                + room;
                });
    }

    private static String text(long nanos) {
        return Durations.text(nanos / NANOS_PER_MILLI);
    }

    /** Called when a view lists the member. */
    public void onView() {
        refusesShrinking = false;
    }

    // ---- the command

    public StopTime stopTime() {
        return member.lease().clampStopTime(stopTime);
    }

    /** How long before the lease's end the command is stopped; 0 if it is not. */
    public long stopAheadNanos() {
        return requestedStopTime.isPresent() ? stopTime.nanos() + stopTime.marginNanos() : 0;
    }

    /** The grace time for a planned stop, during which the lease is renewed. It is zero after a failed check. */
    public Duration grace() {
        return hasFailed() ? Duration.ZERO : settings.stop().grace();
    }

    /** The grace time of a command whose work is drained or moved. It is zero after a failed check. */
    public Duration moveGrace() {
        return hasFailed() ? Duration.ZERO : settings.stop().moveGrace();
    }

    private boolean hasFailed() {
        return failedToken == member.candidacy().token()
                || (settings.role() == Candidacy.Role.LEADS_WHEN_READY && !passes);
    }

    /** Why the command must not run at all. */
    public Optional<String> refusal() {
        return refusal;
    }

    /** Called when the command has ended for good, although the member may still lead. */
    public void onCommandFinished() {
        finished = true;
        member.publish();
    }

    /**
     * Gives up the lead. The member never leads with this token again.
     *
     * @param delay the time until it requests another token
     */
    public void resign(long token, Duration delay) {
        member.candidacy().resign(token, timer.after(delay));
        member.publish();
    }

    /** The token with which the application leads; 0 if it does not. This makes no promise. */
    public long leaderToken() {
        MemberSnapshot self = member.snapshot();
        return self.leads() && !finished ? self.token() : 0;
    }

    // ---- the check

    /** Ends a run that has failed its check. */
    public void giveUp(long token, Duration delay) {
        failedToken = token;
        resign(token, delay);
    }

    public boolean isPassing() {
        return passes;
    }

    public void onCheckPassed() {
        passesCheck = true;
        updateReadiness("");
    }

    public void onCheckFailed(String reason) {
        passesCheck = false;
        updateReadiness(reason);
    }

    public void onProbeResult(boolean isReady, String reason) {
        passesProbes = isReady;
        updateReadiness(reason);
    }

    public void applyDeferredCheck() {
        if (isCheckDeferred) {
            updateReadiness("its check fails, and its shutdown has used up the grace time");
        }
    }

    private void updateReadiness(String reason) {
        boolean isPassing = passesCheck && passesProbes;

        // a server closes its port while it shuts down, and still gets the grace time to finish its work
        isCheckDeferred = settings.role() == Candidacy.Role.LEADS_WHEN_READY && shutdown.hasGraceLeft();
        if (passes != isPassing && !isCheckDeferred) {
            passes = isPassing;
            member.print(isPassing ? "ready" : "not-ready", isPassing ? "" : ": " + reason);
            member.candidacy().checked(isPassing);
            member.publish();
        }
    }

    // ---- what balancers ask

    /** Whether the member should get work. */
    public boolean serves() {
        return isReady() && !shutdown.hasBegun();
    }

    private boolean isReady() {
        return member.snapshot().state() == MemberState.MEMBER
                && io.groupmembership.protocol.api.MemberState.of(
                                leaderToken() != 0,
                                member.isDrained(),
                                member.candidacy().serves(),
                                settings.whileLeader().isPresent())
                        .getsTraffic();
    }

    /** Whether the member should get the leader's work. */
    public boolean servesAsLeader() {
        onLeadPolled();
        return isReady() && leaderToken() != 0;
    }

    /** Called when the application has asked whether it leads. */
    public void onLeadPolled() {
        pollsUntilNanos = timer.after(POLL_TIMEOUT);
    }

    /** Whether the application has recently asked whether it leads. */
    public boolean pollsForLead() {
        return pollsUntilNanos - timer.now() > 0;
    }
}
