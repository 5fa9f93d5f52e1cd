package io.groupmembership.membership.detection;

import io.groupmembership.membership.GroupPolicy;

/**
 * Decides when a member is pinged, and which rounds it has missed.
 *
 * <p>The first ping is repeated after each fifth of the interval until it is acked or the first round begins. From then
 * on, a round begins every interval: a ping, repeated up to three times, a fifth of the interval apart, until one is
 * acked. The round is missed if none was acked by the end of the fourth fifth. It proves silence only if the monitor
 * was on time throughout and had read all incoming data. A round does not count if hardly any of its pings could be
 * sent.
 *
 * <p>A shorter interval applies at once, a longer one from the next ack on: until then, the member's lease is based on
 * the shorter one, and would expire before the next ping.
 *
 * <p>Invariant: the phase of the rounds never changes, so members that were spread over time stay spread after a pause.
 * Not thread-safe.
 */
final class PingRounds {
    /** The maximum number of pings in a round. Each is followed by a wait of a fifth of the interval. */
    static final int PINGS = 4;

    static final int PARTS = 5;

    private final boolean isLenient;
    private long intervalNanos;

    /** The time from one round to the next: the interval, or an earlier shorter one until the next ack. */
    private long periodNanos;

    private int misses;
    private long roundNanos;
    private boolean inRounds;
    private int step;
    private long stepNanos;
    private boolean answered;
    private boolean late;

    /** When the monitor was last late for a step. */
    private long lateNanos;

    private int unsent;
    private int missed;
    private int proven;

    /**
     * Creates the schedule for one member.
     *
     * @param firstPingNanos the time of the first ping
     * @param firstRoundNanos the start of the first round, which is not earlier
     * @param isLenient whether the monitor is late only after half of the interval, not after a fifth
     */
    PingRounds(GroupPolicy policy, long firstPingNanos, long firstRoundNanos, boolean isLenient) {
        this.isLenient = isLenient;
        this.periodNanos = Long.MAX_VALUE;
        setPolicy(policy);
        this.roundNanos = firstRoundNanos;
        this.stepNanos = firstPingNanos;
        this.lateNanos = firstPingNanos;
    }

    void setPolicy(GroupPolicy policy) {
        intervalNanos = Math.multiplyExact(policy.intervalMillis(), 1_000_000L);
        periodNanos = Math.min(periodNanos, intervalNanos);
        misses = policy.misses();
    }

    long intervalNanos() {
        return intervalNanos;
    }

    /** Returns the time between the pings of a round. */
    long pingSpacingNanos() {
        return periodNanos / PARTS;
    }

    long stepNanos() {
        return stepNanos;
    }

    int missedRounds() {
        return missed;
    }

    /**
     * Returns whether enough rounds were missed, together with the one in which the lease expires, to consider the
     * member gone.
     */
    boolean missedEnough() {
        return missed >= requiredMissedRounds();
    }

    /** Returns whether the required rounds were missed while the monitor was on time. */
    boolean provesSilence() {
        return proven >= requiredMissedRounds();
    }

    /** Returns whether the monitor has been on time since then. */
    boolean wasOnTimeSince(long sinceNanos, long nowNanos) {
        return lateNanos - sinceNanos <= 0 && nowNanos - stepNanos <= toleranceNanos();
    }

    private long toleranceNanos() {
        return isLenient ? periodNanos / 2 : pingSpacingNanos();
    }

    int requiredMissedRounds() {
        return Math.max(1, misses - 1);
    }

    /** Returns whether the latest ping was a retry within its round. */
    boolean isRetry() {
        return step > 1;
    }

    /**
     * Takes the next step, if it is due.
     *
     * @param unread whether there may be unread acks
     * @return {@link MemberMonitor#PING} and {@link MemberMonitor#ROUND_MISSED}, as bits
     */
    int tick(long nowNanos, boolean unread) {
        if (nowNanos - stepNanos < 0) {
            return 0;
        }
        if (unread || nowNanos - stepNanos > toleranceNanos()) {
            late = true;
            lateNanos = nowNanos;
        }
        return step(nowNanos);
    }

    private int step(long nowNanos) {
        if (!inRounds) {
            return stepBeforeRounds(nowNanos);
        }
        int dueActions = 0;
        if (step == PINGS || (step > 0 && answered)) {
            dueActions = endRound();
            beginRoundAfter(nowNanos);
            if (nowNanos - stepNanos < 0) {
                return dueActions;
            }
        }
        if (step == 0) {
            answered = false;
            unsent = 0;
            late = nowNanos - roundNanos > toleranceNanos();
        }
        step++;
        stepNanos = roundNanos + step * pingSpacingNanos();
        return dueActions | MemberMonitor.PING;
    }

    private int stepBeforeRounds(long nowNanos) {
        if (answered || nowNanos - roundNanos >= 0) {
            inRounds = true;
            stepNanos = roundNanos;
            return nowNanos - stepNanos >= 0 ? step(nowNanos) : 0;
        }
        stepNanos = MemberMonitor.earlier(nowNanos + pingSpacingNanos(), roundNanos);
        return MemberMonitor.PING;
    }

    private int endRound() {
        if (answered || unsent >= PINGS - 1) {
            return 0;
        }
        missed++;
        proven += late ? 0 : 1;
        return MemberMonitor.ROUND_MISSED;
    }

    private void beginRoundAfter(long nowNanos) {
        long periods = Math.max(1, Math.floorDiv(nowNanos - roundNanos, periodNanos));
        roundNanos += periods * periodNanos;
        step = 0;
        stepNanos = roundNanos;
    }

    /**
     * Replaces {@link #tick} while this node may not ping. When it may ping again, it begins with a ping at once, and
     * continues the rounds in their old phase. At least one more round must be missed then. Earlier misses still count,
     * because otherwise a node that loses its lease again and again would never detect a crash.
     */
    void idle(long nowNanos) {
        missed = Math.min(missed, requiredMissedRounds() - 1);
        proven = Math.min(proven, requiredMissedRounds() - 1);
        step = 0;
        inRounds = false;
        answered = false;
        if (nowNanos - roundNanos >= 0) {
            roundNanos += (Math.floorDiv(nowNanos - roundNanos, periodNanos) + 1) * periodNanos;
        }
        stepNanos = MemberMonitor.earlier(nowNanos + pingSpacingNanos(), roundNanos);
    }

    /** The requested ping could not be sent. */
    void onSendFailed() {
        unsent++;
        late = true;
    }

    void onAck() {
        answered = true;
        missed = 0;
        proven = 0;
        periodNanos = intervalNanos;
    }
}
