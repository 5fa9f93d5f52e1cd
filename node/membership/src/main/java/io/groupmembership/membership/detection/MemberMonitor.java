package io.groupmembership.membership.detection;

import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.lease.Drift;
import io.groupmembership.protocol.lease.GrantedLease;
import io.groupmembership.protocol.lease.SeatHeartbeats;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Monitors one member from one seat, for one assignment epoch.
 *
 * <p>The monitor pings as described in {@link PingRounds}: at once, so that a new member, or one whose monitor has
 * died, does not have to wait for its lease, and then every interval. A member without an agent waits for no lease, so
 * it gets its first ping in its first round: a thousand joins don't cause a thousand connections at once. The member is
 * suspected when its lease has expired, the last ack is as old as the policy requires, and every round in between was
 * missed.
 *
 * <p>An ack is confirmed at once, if the monitor holds a node lease and has not stopped confirming because of a
 * suspicion or a revocation.
 *
 * <p>An answer to a ping does not count if it takes so long that the confirmations can't keep the member's lease alive.
 * Otherwise a member behind a slow link would be fenced for good, and yet keep its lead and its shards. It does count
 * if the monitor was late meanwhile, and so may have caused the delay.
 *
 * <p>Invariants: pings and confirmations share one growing sequence; acks count in the order of the member's own
 * numbers. Not thread-safe.
 */
public class MemberMonitor {
    /** The delay after which a suspicion is sent again if no removal was applied. */
    static final long RETRY_NANOS = 1_000_000_000;

    /** How many more leases a monitor waits if it may be at fault itself. */
    private static final int EXTRA_LEASES = 2;

    private static final long NANOS_PER_MICRO = 1_000;

    /** This and the next two are the bits that {@link #tick} returns. */
    static final int PING = 1;

    static final int ROUND_MISSED = 2;
    static final int LEASE_EXPIRED = 4;

    private final MonitoredMember member;
    private final GrantedLease lease;
    private final long begunNanos;
    private final PeerProbeResults peerResults = new PeerProbeResults();
    private final PingRounds rounds;
    // only GroupIndex uses these two
    @Nullable MemberMonitor olderInGroup;

    @Nullable MemberMonitor newerInGroup;

    private GroupPolicy policy;
    private List<Member.Seat> seats;
    private long fingerprint;
    private long leaseNanos;
    private long dueNanos;

    private long sequence;
    private long ackSequence;

    /** The sequence of the ping that the last accepted ack answered. */
    private long answeredSequence;

    /** How long the last ack took, if that was too long; otherwise 0. */
    private long slowRoundTripNanos;

    private boolean heard;
    private long ackNanos;

    private LeaveReason reason = LeaveReason.CRASHED;
    private boolean revoked;
    private boolean suspected;
    private boolean retracted;
    private @Nullable DisconnectionTracker disconnection;

    /**
     * Starts to monitor a member.
     *
     * @param firstNanos the start of the first round
     */
    public MemberMonitor(MonitoredMember member, GrantedLease lease, long nowNanos, long firstNanos) {
        this.member = member;
        this.lease = lease;
        this.begunNanos = nowNanos;
        this.policy = member.policy();
        this.fingerprint = member.fingerprint();
        this.seats = member.member().seats();
        this.dueNanos = hasLease(member) ? nowNanos : firstNanos;
        this.rounds = new PingRounds(policy, dueNanos, firstNanos, isOneOfThree());
        setPolicy(policy);
        if (member.member().revocation() != null) {
            revoke(member.member().revocation().reason(), nowNanos);
        }
    }

    // ---- the member

    /** Returns the member as it was when monitoring began. Its policy and its revocation may have changed since. */
    public MonitoredMember member() {
        return member;
    }

    public long incarnation() {
        return member.incarnation();
    }

    public int epoch() {
        return member.assignmentEpoch();
    }

    public int seat() {
        return member.seat();
    }

    /** Returns whether the member has two more seats. */
    public final boolean isOneOfThree() {
        return member.seat() != SeatHeartbeats.ONLY_SEAT;
    }

    public GroupPolicy policy() {
        return policy;
    }

    /** Returns all seats of the member as they are now; empty if it has one monitor. */
    List<Member.Seat> seats() {
        return seats;
    }

    void setSeats(List<Member.Seat> newSeats) {
        seats = newSeats;
    }

    /** Returns the fingerprint of the member's own state as it is now. */
    public long fingerprint() {
        return fingerprint;
    }

    void setFingerprint(long newFingerprint) {
        fingerprint = newFingerprint;
    }

    PeerProbeResults peerResults() {
        return peerResults;
    }

    public long intervalNanos() {
        return rounds.intervalNanos();
    }

    /** Returns the time between the pings of a round. */
    public long pingSpacingNanos() {
        return rounds.pingSpacingNanos();
    }

    /** Returns when the next tick is due. */
    public long dueNanos() {
        return dueNanos;
    }

    /** Returns the number of consecutive missed rounds. */
    public int missedRounds() {
        return rounds.missedRounds();
    }

    protected final boolean hasEverAnswered() {
        return heard;
    }

    /** Returns the time of the last ack, or the start of monitoring if there was none. */
    long lastAckNanos() {
        return heard ? ackNanos : begunNanos;
    }

    /** Returns the time since the lease expired; negative while it runs. */
    long nanosSinceLeaseEnd(long nowNanos) {
        return nowNanos - lease.endNanos(begunNanos);
    }

    /** Sets the policy for future confirmations. Leases that were already granted don't change. */
    void setPolicy(GroupPolicy newPolicy) {
        policy = newPolicy.forMember(member.member().spec());
        rounds.setPolicy(policy);
        leaseNanos = rounds.intervalNanos() * policy.misses();
    }

    // ---- timer

    /**
     * Handles the steps that are due.
     *
     * @param unread whether there may be unread acks
     * @return the actions to take, as bits
     */
    int tick(long nowNanos, boolean unread) {
        int dueActions = rounds.tick(nowNanos, unread);
        if ((dueActions & ROUND_MISSED) != 0 && !ignoresAcks(nowNanos)) {
            // after an outage of the network, the agent needs time to reconnect
            disconnection = null;
        }
        if (isExpired(nowNanos)) {
            dueActions |= LEASE_EXPIRED;
        }
        dueNanos = nextDue(nowNanos);
        return dueActions;
    }

    /** Replaces {@link #tick} while this node may not ping; see {@link PingRounds#idle}. */
    void idle(long nowNanos) {
        disconnection = null;
        if (nowNanos - dueNanos >= 0) {
            rounds.idle(nowNanos);
            dueNanos = rounds.stepNanos();
        }
    }

    private long nextDue(long nowNanos) {
        long next = rounds.stepNanos();
        long expiryNanos = expiryNanos();
        if (expiryNanos - nowNanos > 0) {
            next = earlier(next, expiryNanos);
        }
        return suspected ? earlier(next, nowNanos + RETRY_NANOS) : next;
    }

    static long earlier(long one, long other) {
        return one - other < 0 ? one : other;
    }

    /** Returns the time at which silence, or a revocation, ends the membership. */
    private long expiryNanos() {
        long endNanos = lease.endNanos(begunNanos);
        if (revoked) {
            return endNanos;
        }
        long silentNanos = lastAckNanos() + leaseNanos;
        return endNanos - silentNanos > 0 ? endNanos : silentNanos;
    }

    /** Returns whether silence has lasted {@value #EXTRA_LEASES} leases longer than required. */
    boolean isLongExpired(long nowNanos) {
        return nowNanos - expiryNanos() >= EXTRA_LEASES * leaseNanos;
    }

    /** Returns whether this monitor was on time for enough of the missed rounds. */
    boolean provesSilence() {
        return rounds.provesSilence();
    }

    /** Returns the number of missed rounds that prove silence. */
    int requiredMissedRounds() {
        return rounds.requiredMissedRounds();
    }

    /** Returns whether the member itself knows when its lease is over. */
    boolean hasLease() {
        return hasLease(member);
    }

    private static boolean hasLease(MonitoredMember member) {
        return member.mode() == HeartbeatMode.UDP;
    }

    private boolean isExpired(long nowNanos) {
        boolean missed = revoked || rounds.missedEnough();
        return (missed || suspected) && nowNanos - expiryNanos() >= 0;
    }

    /** The requested ping could not be sent, so the round proves nothing. */
    public void onSendFailed() {
        rounds.onSendFailed();
    }

    /**
     * Allocates the sequence for a ping that is sent now. It is this object's age in microseconds, so an ack shows when
     * its ping was sent.
     */
    public long pingSequence(long nowNanos) {
        sequence = Math.max(sequence + 1, (nowNanos - begunNanos) / NANOS_PER_MICRO);
        return sequence;
    }

    /** Returns whether the member has answered this ping or a later one. */
    boolean hasAnswered(long pingSequence) {
        return answeredSequence >= pingSequence;
    }

    /** Allocates the sequence for the next confirmation. */
    public long nextSequence() {
        return ++sequence;
    }

    /** Returns whether the latest ping was a retry within its round. */
    boolean isRetry() {
        return rounds.isRetry();
    }

    // ---- acks

    /** Records the availability in an authenticated ack. Returns whether to report the member as disconnected. */
    boolean onAvailability(Availability availability, int ackEpoch, long newAckSequence, long nowNanos) {
        if (isStale(ackEpoch, newAckSequence)) {
            return false;
        }
        if (!availability.isDisconnected()) {
            disconnection = null;
            return false;
        }
        if (disconnection == null) {
            disconnection = new DisconnectionTracker(nowNanos);
        }
        return disconnection.onAck(availability, reportPeriodNanos(), nowNanos);
    }

    /** Returns the time between two reports to the other nodes about this member. */
    long reportPeriodNanos() {
        return Math.max(intervalNanos(), RETRY_NANOS);
    }

    void markReplaceable(long nowNanos) {
        if (disconnection != null) {
            disconnection.markReplaceable(reportPeriodNanos(), nowNanos);
        }
    }

    /** Returns whether the member is losing its lease because it holds idle work: see {@link DisconnectionTracker}. */
    boolean ignoresAcks(long nowNanos) {
        return disconnection != null && disconnection.ignoresAcks(nowNanos);
    }

    private boolean isStale(int ackEpoch, long newAckSequence) {
        return ackEpoch != epoch() || newAckSequence <= ackSequence;
    }

    /**
     * Accepts an authenticated ack. Returns false if it belongs to another epoch, is not newer than an earlier one, is
     * too slow, or is ignored.
     */
    boolean acceptAck(int ackEpoch, long newAckSequence, long pingSequence, long nowNanos) {
        if (isStale(ackEpoch, newAckSequence) || ignoresAcks(nowNanos)) {
            return false;
        }
        slowRoundTripNanos = slowRoundTripNanos(pingSequence, nowNanos);
        if (slowRoundTripNanos > 0) {
            return false;
        }
        answeredSequence = pingSequence;
        ackSequence = newAckSequence;
        heard = true;
        ackNanos = nowNanos;
        rounds.onAck();
        peerResults.clear();
        return true;
    }

    /**
     * Returns the round trip of this ping, if it is too long; otherwise 0. A repeated ack counts if the first one did.
     */
    private long slowRoundTripNanos(long pingSequence, long nowNanos) {
        if (pingSequence <= 0 || pingSequence > sequence || pingSequence == answeredSequence) {
            return 0;
        }
        long sentNanos = begunNanos + pingSequence * NANOS_PER_MICRO;
        // a member that waits for confirmations repeats its acks, so they are two fifths of an interval apart at most
        long longestNanos = Drift.BOUND.held(leaseNanos) - 2 * intervalNanos() / PingRounds.PARTS;
        long tripNanos = nowNanos - sentNanos;
        return tripNanos > longestNanos && rounds.wasOnTimeSince(sentNanos + NANOS_PER_MICRO, nowNanos) ? tripNanos : 0;
    }

    /** Returns how long the last ack took, if it was too slow to count; otherwise 0. */
    long slowRoundTripNanos() {
        return slowRoundTripNanos;
    }

    /**
     * Extends the lease by an accepted ack.
     *
     * @param mayConfirm whether this node holds a lease of its own
     * @return the lease in nanoseconds if the ack must be confirmed, otherwise 0
     */
    long grant(long nowNanos, boolean mayConfirm) {
        return lease.acked(nowNanos, leaseNanos) && mayConfirm ? leaseNanos : 0;
    }

    // ---- suspicion and revocation

    /** Stops confirming until there is a new epoch. */
    void suspect(long nowNanos) {
        lease.promise();
        suspected = true;
        dueNanos = earlier(dueNanos, nowNanos + RETRY_NANOS);
    }

    boolean isSuspected() {
        return suspected;
    }

    /** Stops confirming. When the lease has expired the member is gone, whether it answers or not. */
    void revoke(LeaveReason leaveReason, long nowNanos) {
        revoked = true;
        reason = leaveReason;
        lease.promise();
        dueNanos = expiryNanos() - nowNanos > 0 ? earlier(dueNanos, expiryNanos()) : nowNanos;
    }

    public boolean isRevoked() {
        return revoked;
    }

    /** Returns the reason for the member's removal: that of its revocation, or else {@code CRASHED}. */
    public LeaveReason reason() {
        return reason;
    }

    /** Starts to withdraw the suspicion, because the member has answered after all. */
    void retract(long nowNanos) {
        retracted = true;
        dueNanos = nowNanos;
    }

    boolean isRetracted() {
        return retracted;
    }
}
