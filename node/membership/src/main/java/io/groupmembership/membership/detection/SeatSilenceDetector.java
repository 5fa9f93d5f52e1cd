package io.groupmembership.membership.detection;

import io.groupmembership.membership.peers.PeerMessage.SeatState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a node reports to the Raft leader about members with three seats. Unlike a single monitor, a seat does
 * not stop confirming when it suspects a member, because the other two seats provide a second opinion.
 *
 * <p>A seat reports <em>silent</em> once the lease that it granted has expired, and the node itself is unlikely to be
 * at fault. That is so if the member has answered before, and has missed enough rounds while the node was on time and
 * had a <em>witness</em>: another member with the same interval that did answer. No witness is needed if no other
 * member has answered for five seconds. Otherwise the seat waits for five seconds of silence, and for two more leases
 * if the node was late. So a short network outage, a starved node or a slow answer to a join removes nobody.
 *
 * <p>A seat reports <em>expired</em> once the member is revoked and the granted lease has expired. All reports are
 * resent at least twice per interval. Not thread-safe.
 */
public class SeatSilenceDetector {
    static final long SILENCE_TIMEOUT_NANOS = 5_000_000_000L;

    /** What was observed and reported for a seat whose member has missed a round, or is revoked. */
    private static final class ReportState {
        private int witnessedRounds;
        private @Nullable SeatState reported;
        private long reportedNanos;
    }

    /** The latest acks of two different members, so that every member can have a witness other than itself. */
    private static final class Witnesses {
        private long incarnation;
        private long ackNanos;
        private long otherAckNanos;

        /** The time of the first ack after a period in which no member answered. */
        private long resumedNanos;

        Witnesses(long nowNanos) {
            ackNanos = nowNanos - SILENCE_TIMEOUT_NANOS;
        }
    }

    private final Map<MemberMonitor, ReportState> reportStates = new HashMap<>();
    private final Map<Long, Witnesses> byInterval = new HashMap<>();

    /** Records an ack, which ends the member's silence and makes it a witness for others. */
    void onAck(MemberMonitor monitor, long nowNanos) {
        Witnesses heard = byInterval.computeIfAbsent(monitor.intervalNanos(), _ -> new Witnesses(nowNanos));
        if (heard.incarnation != monitor.incarnation()) {
            heard.incarnation = monitor.incarnation();
            heard.otherAckNanos = heard.ackNanos;
        }
        if (nowNanos - heard.ackNanos > maxWitnessAgeNanos(monitor)) {
            heard.resumedNanos = nowNanos;
        }
        heard.ackNanos = nowNanos;
        forget(monitor);
    }

    void forget(MemberMonitor monitor) {
        reportStates.remove(monitor);
    }

    /**
     * Returns what to report after a tick of the seat.
     *
     * @param dueActions the result of {@link MemberMonitor#tick}
     */
    Optional<SeatState> onTick(MemberMonitor monitor, int dueActions, long nowNanos) {
        boolean over = (dueActions & MemberMonitor.LEASE_EXPIRED) != 0;
        if (monitor.isRevoked() ? !over : monitor.missedRounds() == 0) {
            return Optional.empty();
        }
        ReportState reportState = reportStates.computeIfAbsent(monitor, _ -> new ReportState());
        if ((dueActions & MemberMonitor.ROUND_MISSED) != 0) {
            reportState.witnessedRounds = hasWitness(monitor, nowNanos) ? reportState.witnessedRounds + 1 : 0;
        }
        SeatState state = monitor.isRevoked()
                ? SeatState.EXPIRED
                : over && isSilent(monitor, reportState, nowNanos) ? SeatState.SILENT : SeatState.MISSING;
        if (state == reportState.reported && nowNanos - reportState.reportedNanos < monitor.intervalNanos() / 3) {
            return Optional.empty();
        }
        reportState.reported = state;
        reportState.reportedNanos = nowNanos;
        return Optional.of(state);
    }

    private boolean isSilent(MemberMonitor monitor, ReportState reportState, long nowNanos) {
        boolean onTime = wasOnTime(monitor);
        if (nowNanos - monitor.lastAckNanos() >= SILENCE_TIMEOUT_NANOS) {
            return onTime || monitor.isLongExpired(nowNanos);
        }
        return onTime && hasAnswered(monitor) && reportState.witnessedRounds >= monitor.requiredMissedRounds();
    }

    protected boolean wasOnTime(MemberMonitor monitor) {
        return monitor.provesSilence();
    }

    protected boolean hasAnswered(MemberMonitor monitor) {
        return monitor.hasEverAnswered();
    }

    /**
     * Returns how old a witness's ack may be. This is so short that, in a network outage, only the first missed round
     * can have a witness.
     */
    private static long maxWitnessAgeNanos(MemberMonitor monitor) {
        return monitor.intervalNanos() * 3 / 2;
    }

    /**
     * Returns whether another member's ack shows that this node's network worked, or no witness is needed. The ack that
     * ends an outage does not count for the round that was in progress.
     */
    protected boolean hasWitness(MemberMonitor monitor, long nowNanos) {
        Witnesses heard = byInterval.get(monitor.intervalNanos());
        if (heard == null) {
            return true;
        }
        long ageNanos = nowNanos - (heard.incarnation == monitor.incarnation() ? heard.otherAckNanos : heard.ackNanos);
        return (ageNanos <= maxWitnessAgeNanos(monitor) && nowNanos - heard.resumedNanos >= monitor.intervalNanos())
                || ageNanos >= SILENCE_TIMEOUT_NANOS;
    }
}
