package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.Durations;
import io.groupmembership.protocol.lease.Candidacy;
import io.groupmembership.protocol.lease.Candidacy.Role;
import io.groupmembership.protocol.lease.Promises;
import io.groupmembership.protocol.lease.StopTime;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What the agent knows about its application: whether it works, and how long it has to stop if it runs only on the
 * leader. It uses the board's lock.
 */
public final class ApplicationState {
    private static final long NANOS_OF_MILLI = 1_000_000;

    private final StatusBoard board;
    private final String memberName;
    private final Consumer<String> lines;

    private Role role = Role.UNCHECKED;
    private boolean passes;

    private boolean runsOnlyOnLeader;

    /** Empty unless the application runs only on the leader, or for each shard. */
    private Optional<Duration> requestedStopTime = Optional.empty();

    private StopMethod stopMethod = StopMethod.USUAL;
    private boolean refusesShrinking;
    private long intervalNanos;

    /** True before the first confirmation, so that a warning about a single monitor is never given in vain. */
    private boolean hasSeats = true;

    private StopTime stopTime = new StopTime(0, 0, 0, StopTime.Fit.SAFE);
    private Optional<String> refusal = Optional.empty();
    private boolean passedOver;
    private boolean finished;

    ApplicationState(StatusBoard board, String memberName, Consumer<String> lines) {
        this.board = board;
        this.memberName = memberName;
        this.lines = lines;
    }

    // ---- before the first join

    public void hasRole(Role newRole) {
        role = newRole;
    }

    /** @param isBinding whether the time must fit the policy at the first join. After that, it shrinks if it has to */
    public void runsWhileLeader(Duration requested, boolean isBinding) {
        requestedStopTime = Optional.of(requested);
        refusesShrinking = isBinding;
        runsOnlyOnLeader = true;
    }

    /** The time shrinks if it does not fit the policy. */
    public void runsPerShard(Duration requested) {
        requestedStopTime = Optional.of(requested);
    }

    public void stopsWith(StopMethod method) {
        stopMethod = method;
    }

    public StopMethod stopMethod() {
        return stopMethod;
    }

    public boolean runsOnlyOnLeader() {
        return runsOnlyOnLeader;
    }

    // ---- what the membership says

    Candidacy newCandidacy(long incarnation) {
        Candidacy candidacy = new Candidacy(incarnation, new Promises(), role);
        candidacy.checked(passes);
        return candidacy;
    }

    /** The group's policy, as a node has reported it. */
    public void policy(long intervalMillis, long misses) {
        synchronized (board) {
            pinged(intervalMillis * NANOS_OF_MILLI);
            granted(intervalNanos * misses, hasSeats);
        }
    }

    /** @param newIntervalNanos 0 if the heartbeat does not say */
    void pinged(long newIntervalNanos) {
        intervalNanos = newIntervalNanos > 0 ? newIntervalNanos : intervalNanos;
    }

    /** A confirmation has granted a lease of this length. */
    public void granted(long leaseNanos, boolean byOneOfThreeSeats) {
        synchronized (board) {
            hasSeats = byOneOfThreeSeats;
            requestedStopTime.ifPresent(requested -> fit(requested, leaseNanos));
        }
    }

    private void fit(Duration requested, long leaseNanos) {
        StopTime before = stopTime;
        StopTime fitting = StopTime.of(requested.toNanos(), intervalNanos, leaseNanos);
        fitting = stopMethod.sharesCpuLimit() ? fitting.withWideMargin() : fitting;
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
        lines.accept(ErrorLines.PREFIX
                + switch (stopTime.fit()) {
                    case SAFE -> "the stop time of " + time + " fits the group's policy again";
                    case TIGHT ->
                        "warning: with a stop time of " + time + ", the death of a node may stop the command. "
                                + (stopTime.safeNanos() >= NANOS_OF_MILLI
                                        ? "Use at most " + text(stopTime.safeNanos()) + ", or allow"
                                        : "Allow")
                                + " more misses with gm policy";
                    case SHRUNK ->
                        "the command has " + text(stopTime.nanos()) + " to stop instead of " + time + ", because "
                                + room;
                });
    }

    private static String text(long nanos) {
        return Durations.text(nanos / NANOS_OF_MILLI);
    }

    /** A view lists the member. */
    void saw(boolean leads) {
        refusesShrinking = false;
        passedOver |= !leads;
    }

    // ---- the command

    public StopTime stopTime() {
        synchronized (board) {
            return stopTime;
        }
    }

    /** The time for a stop while the lease is renewed. An application that fails its check gets none. */
    public Duration grace() {
        synchronized (board) {
            return role == Role.STANDS_BY && !passes ? Duration.ZERO : stopMethod.grace();
        }
    }

    /** Why the command must not run at all. */
    public Optional<String> refusal() {
        synchronized (board) {
            return refusal;
        }
    }

    /** Whether any view has named another leader. */
    public boolean wasPassedOver() {
        synchronized (board) {
            return passedOver;
        }
    }

    /** The command has ended for good, although the member may still lead. */
    public void finished() {
        synchronized (board) {
            finished = true;
            board.publish();
        }
    }

    /** The member never leads with this token again. */
    public void resign(long token) {
        resign(token, Duration.ZERO);
    }

    /** @param pause until the member stands for the lead again */
    public void resign(long token, Duration pause) {
        synchronized (board) {
            board.fenceIfOver();
            board.candidacy().resign(token, board.nanos() + pause.toNanos());
            board.publish();
        }
    }

    /** The token with which the application leads; 0 if it does not. This makes no promise. */
    public long term() {
        synchronized (board) {
            Self self = board.now();
            return self.leads() && !finished ? self.token() : 0;
        }
    }

    // ---- the check

    public void passes() {
        checked(true, "ready " + memberName);
    }

    public void fails(String why) {
        checked(false, "not-ready " + memberName + ": " + why);
    }

    private void checked(boolean isPassing, String line) {
        synchronized (board) {
            if (passes != isPassing) {
                board.fenceIfOver();
                passes = isPassing;
                lines.accept(line);
                board.candidacy().checked(isPassing);
                board.publish();
            }
        }
    }

    // ---- what balancers ask

    /** Whether the member should get work. */
    public boolean serves() {
        synchronized (board) {
            return board.now().state() == MemberState.MEMBER
                    && board.candidacy().serves()
                    && (!runsOnlyOnLeader() || term() != 0);
        }
    }

    /** Whether the member should get the leader's work. */
    public boolean servesAsLeader() {
        synchronized (board) {
            return serves() && term() != 0;
        }
    }
}
