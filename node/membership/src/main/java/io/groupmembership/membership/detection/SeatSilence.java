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
public class SeatSilence {
    static final long PATIENCE_NANOS = 5_000_000_000L;

    /** A seat whose member has missed a round, or is revoked. */
    private static final class Trouble {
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
            ackNanos = nowNanos - PATIENCE_NANOS;
        }
    }

    private final Map<MemberMonitor, Trouble> troubles = new HashMap<>();
    private final Map<Long, Witnesses> byInterval = new HashMap<>();

    /** The seat has got an ack. */
    void acked(MemberMonitor watch, long nowNanos) {
        Witnesses heard = byInterval.computeIfAbsent(watch.intervalNanos(), _ -> new Witnesses(nowNanos));
        if (heard.incarnation != watch.incarnation()) {
            heard.incarnation = watch.incarnation();
            heard.otherAckNanos = heard.ackNanos;
        }
        if (nowNanos - heard.ackNanos > witnessNanos(watch)) {
            heard.resumedNanos = nowNanos;
        }
        heard.ackNanos = nowNanos;
        forget(watch);
    }

    void forget(MemberMonitor watch) {
        troubles.remove(watch);
    }

    /**
     * Returns what to report after a turn of the seat.
     *
     * @param wanted the result of the turn
     */
    Optional<SeatState> turned(MemberMonitor watch, int wanted, long nowNanos) {
        boolean over = (wanted & MemberMonitor.LEASE_OVER) != 0;
        if (watch.isRevoked() ? !over : watch.missed() == 0) {
            return Optional.empty();
        }
        Trouble trouble = troubles.computeIfAbsent(watch, _ -> new Trouble());
        if ((wanted & MemberMonitor.ROUND_MISSED) != 0) {
            trouble.witnessedRounds = hasWitness(watch, nowNanos) ? trouble.witnessedRounds + 1 : 0;
        }
        SeatState state = watch.isRevoked()
                ? SeatState.EXPIRED
                : over && isSilent(watch, trouble, nowNanos) ? SeatState.SILENT : SeatState.MISSING;
        if (state == trouble.reported && nowNanos - trouble.reportedNanos < watch.intervalNanos() / 3) {
            return Optional.empty();
        }
        trouble.reported = state;
        trouble.reportedNanos = nowNanos;
        return Optional.of(state);
    }

    private boolean isSilent(MemberMonitor watch, Trouble trouble, long nowNanos) {
        boolean onTime = wasOnTime(watch);
        if (nowNanos - watch.lastAckNanos() >= PATIENCE_NANOS) {
            return onTime || watch.isLongOver(nowNanos);
        }
        return onTime && hasAnswered(watch) && trouble.witnessedRounds >= watch.enoughRounds();
    }

    protected boolean wasOnTime(MemberMonitor watch) {
        return watch.provesSilence();
    }

    protected boolean hasAnswered(MemberMonitor watch) {
        return watch.everHeard();
    }

    /** So only the first round that an outage spoils can have a witness. */
    private static long witnessNanos(MemberMonitor watch) {
        return watch.intervalNanos() * 3 / 2;
    }

    /** An ack that ends an outage says nothing about the round that was under way. */
    protected boolean hasWitness(MemberMonitor watch, long nowNanos) {
        Witnesses heard = byInterval.get(watch.intervalNanos());
        if (heard == null) {
            return true;
        }
        long ageNanos = nowNanos - (heard.incarnation == watch.incarnation() ? heard.otherAckNanos : heard.ackNanos);
        return (ageNanos <= witnessNanos(watch) && nowNanos - heard.resumedNanos >= watch.intervalNanos())
                || ageNanos >= PATIENCE_NANOS;
    }
}
