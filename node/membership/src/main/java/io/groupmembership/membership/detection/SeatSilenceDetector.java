package io.groupmembership.membership.detection;

import io.groupmembership.membership.peers.PeerMessage.SeatState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a node reports about members with three seats. These seats promise nothing by themselves:
 * the other two seats are the second opinion.
 *
 * <p>The rule. A seat is <em>silent</em> once its grant is over, and the silence is not likely to be the node's own
 * fault. That is so if the member has answered before, and has missed enough rounds while the node was on time and had
 * a witness: it heard another member with the same interval, or has heard none for five seconds. Otherwise the seat
 * waits for five seconds of silence, and for two more leases if the node was late. So neither a short outage of the
 * network, nor a starved node, nor a slow answer to a join removes anybody.
 *
 * <p>A seat has <em>expired</em> once the member is revoked and the grant is over. All reports are repeated, at least
 * twice in an interval. Not thread-safe.
 */
public class SeatSilenceDetector {
    static final long SILENCE_TIMEOUT_NANOS = 5_000_000_000L;

    /** A seat whose member has missed a round, or is revoked. */
    private static final class ReportState {
        private int witnessedRounds;
        private @Nullable SeatState reported;
        private long reportedNanos;
    }

    /** The last acks of two different members. */
    private static final class Witnesses {
        private long incarnation;
        private long ackNanos;
        private long otherAckNanos;

        /** The first ack after the node had heard nobody. */
        private long resumedNanos;

        Witnesses(long nowNanos) {
            ackNanos = nowNanos - SILENCE_TIMEOUT_NANOS;
        }
    }

    private final Map<MemberMonitor, ReportState> reportStates = new HashMap<>();
    private final Map<Long, Witnesses> byInterval = new HashMap<>();

    /** The seat has got an ack. */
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
     * Returns what to report after a turn of the seat.
     *
     * @param dueActions the result of the turn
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

    /** So only the first round that an outage spoils can have a witness. */
    private static long maxWitnessAgeNanos(MemberMonitor monitor) {
        return monitor.intervalNanos() * 3 / 2;
    }

    /** An ack that ends an outage says nothing about the round that was under way. */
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
