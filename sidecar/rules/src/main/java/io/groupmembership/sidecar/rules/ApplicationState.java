package io.groupmembership.sidecar.rules;

import io.groupmembership.protocol.Durations;
import io.groupmembership.protocol.api.JoinResponse;
import io.groupmembership.protocol.lease.Candidacy;
import io.groupmembership.protocol.lease.StopTime;
import java.time.Duration;
import java.util.Optional;

/** What the agent knows about its application: whether it works, and how long it has to stop. */
public final class ApplicationState {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** What the default policy adds to a margin. More would shorten the outage that a command outlasts. */
    private static final long DEFAULT_SPARE_NANOS = 1_450_000_000;

    private final AgentState agent;
    private final AgentSettings settings;
    /** The token of the last run that has failed its check. */
    private long failedToken = -1;

    private boolean passesCheck;
    private boolean passesProbes;
    private boolean passes;
    private boolean isCheckDeferred;

    /** Empty unless the application runs only on the leader, or for each shard. */
    private final Optional<Duration> requestedStopTime;

    /** Until the first view. After that, the time shrinks if it has to. */
    private boolean refusesShrinking;

    private long intervalNanos;

    /** True before the first confirmation, so that a warning about a single monitor is never given in vain. */
    private boolean hasSeats = true;

    private StopTime stopTime;
    private Optional<String> refusal = Optional.empty();
    private boolean passedOver;
    private boolean finished;

    ApplicationState(AgentState agent) {
        this.agent = agent;
        settings = agent.settings;
        passesCheck = settings.check().isEmpty();
        passesProbes = settings.probes().isEmpty();
        requestedStopTime = settings.whileLeader()
                .map(WhileLeaderController.Options::stopTime)
                .or(settings::perShard);
        // a sidecar that exits would only be started again
        refusesShrinking = settings.hasCommand()
                && settings.whileLeader()
                        .filter(WhileLeaderController.Options::isStopTimeGiven)
                        .isPresent();
        stopTime = new StopTime(
                requestedStopTime.isEmpty() ? WhileMemberController.STOP_TIME.toNanos() : 0, 0, 0, StopTime.Fit.SAFE);
    }

    // ---- what the membership says

    /** Whether the {@link #onPolicy} may lead to a {@link #refusal}. */
    public boolean dependsOnPolicy() {
        return refusesShrinking;
    }

    /** The group's policy, as a node has reported it. */
    public void onPolicy(JoinResponse.Lease policy) {
        onPing(policy.intervalMillis() * NANOS_PER_MILLI);
        onLeaseGranted(intervalNanos * policy.misses(), hasSeats);
    }

    /** @param newIntervalNanos 0 if the heartbeat does not say */
    void onPing(long newIntervalNanos) {
        intervalNanos = newIntervalNanos > 0 ? newIntervalNanos : intervalNanos;
    }

    /** A confirmation has granted a lease of this length. */
    public void onLeaseGranted(long leaseNanos, boolean byOneOfThreeSeats) {
        hasSeats = byOneOfThreeSeats;
        requestedStopTime.ifPresent(requested -> fitStopTime(requested, leaseNanos));
    }

    private void fitStopTime(Duration requested, long leaseNanos) {
        StopTime before = stopTime;
        StopTime fitting = StopTime.of(requested.toNanos(), intervalNanos, leaseNanos);
        if (settings.stop().sharesCpuLimit()) {
            fitting = agent.lease().outlasts() ? fitting.withWideMargin(DEFAULT_SPARE_NANOS) : fitting.withWideMargin();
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
        agent.log.warn(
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

    /** A view lists the member. */
    void onView(boolean leads) {
        refusesShrinking = false;
        passedOver |= !leads;
    }

    // ---- the command

    public StopTime stopTime() {
        return agent.lease().clampStopTime(stopTime);
    }

    /** How long before the lease's end the command is stopped; 0 if it is not. */
    long stopAheadNanos() {
        return requestedStopTime.isPresent() ? stopTime.nanos() + stopTime.marginNanos() : 0;
    }

    /** The time for a stop while the lease is renewed. An application that fails its check gets none. */
    Duration grace() {
        return failedToken == agent.candidacy().token()
                        || (settings.role() == Candidacy.Role.LEADS_WHEN_READY && !passes)
                ? Duration.ZERO
                : settings.stop().grace();
    }

    /** Why the command must not run at all. */
    public Optional<String> refusal() {
        return refusal;
    }

    /** Whether any view has named another leader. */
    boolean wasPassedOver() {
        return passedOver;
    }

    /** The command has ended for good, although the member may still lead. */
    void onCommandFinished() {
        finished = true;
        agent.publish();
    }

    /**
     * The member never leads with this token again.
     *
     * @param delay until it asks for another one
     */
    public void resign(long token, Duration delay) {
        agent.candidacy().resign(token, agent.timer.after(delay));
        agent.publish();
    }

    /** The token with which the application leads; 0 if it does not. This makes no promise. */
    long leaderToken() {
        MemberSnapshot self = agent.snapshot();
        return self.leads() && !finished ? self.token() : 0;
    }

    /** The same, but it lasts while the run's preStop hooks do, so that the application keeps its traffic until then. */
    long servingToken() {
        return agent.hooks().areDelayingStop() ? agent.candidacy().token() : leaderToken();
    }

    // ---- the check

    /** Ends a run that has failed its check. */
    void giveUp(long token, Duration delay) {
        failedToken = token;
        resign(token, delay);
    }

    public boolean isPassing() {
        return passes;
    }

    void onCheckPassed() {
        passesCheck = true;
        updateReadiness("");
    }

    void onCheckFailed(String reason) {
        passesCheck = false;
        updateReadiness(reason);
    }

    void onProbeResult(boolean isReady, String reason) {
        passesProbes = isReady;
        updateReadiness(reason);
    }

    void applyDeferredCheck() {
        if (isCheckDeferred) {
            updateReadiness("its check fails, and its shutdown has used up the grace time");
        }
    }

    private void updateReadiness(String reason) {
        boolean isPassing = passesCheck && passesProbes;

        // a server closes its port while it shuts down, and still gets the grace time to finish its work
        isCheckDeferred = settings.role() == Candidacy.Role.LEADS_WHEN_READY
                && agent.shutdown().hasGraceLeft();
        if (passes != isPassing && !isCheckDeferred) {
            passes = isPassing;
            agent.print(isPassing ? "ready" : "not-ready", isPassing ? "" : ": " + reason);
            agent.candidacy().checked(isPassing);
            agent.publish();
        }
    }

    // ---- what balancers ask

    /** Whether the member should get work. */
    public boolean serves() {
        return isReady() && !agent.shutdown().hasBegun();
    }

    private boolean isReady() {
        return agent.snapshot().state() == MemberState.MEMBER
                && !agent.isDrained()
                && agent.candidacy().serves()
                && (settings.whileLeader().isEmpty() || leaderToken() != 0);
    }

    /** Whether the member should get the leader's work. */
    public boolean servesAsLeader() {
        agent.availability().onLeadPolled();
        return isReady() && leaderToken() != 0;
    }
}
