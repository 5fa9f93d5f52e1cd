package io.groupmembership.membership.detection;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.protocol.lease.SeatHeartbeats;
import org.jspecify.annotations.Nullable;

/**
 * A member that a node must monitor, from the replicated state.
 *
 * @param policy the group's policy, of which only the part for this member is kept
 * @param view the number of the group's view, which pings carry
 * @param seat a seat that the node holds
 * @param fingerprint the fingerprint of the member's own state, which pings carry
 */
public record MonitoredMember(
        GroupKey group, Member member, GroupPolicy policy, long view, int seat, long fingerprint) {
    public MonitoredMember {
        policy = policy.forMember(member.spec());
    }

    public MonitoredMember(GroupKey group, Member member, GroupPolicy policy, long view, int seat) {
        this(group, member, policy, view, seat, OwnState.NEEDS_STREAM);
    }

    /** Describes a member with one monitor, or the target of a probe. */
    public MonitoredMember(GroupKey group, Member member, GroupPolicy policy, long view) {
        this(group, member, policy, view, SeatHeartbeats.ONLY_SEAT);
    }

    /** Describes the member at the first seat of the node in this slot. The node must hold a seat. */
    public static MonitoredMember forSlot(int slot, GroupKey group, Member member, GroupPolicy policy, long view) {
        for (int seat : member.seatNumbers()) {
            if (member.seat(seat).slot() == slot) {
                return new MonitoredMember(group, member, policy, view, seat);
            }
        }
        throw new IllegalArgumentException("the node in slot " + slot + " does not monitor " + member.spec());
    }

    /** Returns the same member at another seat; null unless the same node holds that seat. */
    public @Nullable MonitoredMember atSeat(int otherSeat) {
        if (otherSeat == seat) {
            return this;
        }
        boolean held = member.seatNumbers().contains(otherSeat)
                && member.seat(otherSeat).slot() == member.seat(seat).slot();
        return held ? new MonitoredMember(group, member, policy, view, otherSeat, fingerprint) : null;
    }

    public MonitoredMember withFingerprint(long newFingerprint) {
        return new MonitoredMember(group, member, policy, view, seat, newFingerprint);
    }

    public String memberId() {
        return member.memberId();
    }

    public long incarnation() {
        return member.incarnation();
    }

    /** Returns the epoch of the seat. */
    public int assignmentEpoch() {
        return seat == SeatHeartbeats.ONLY_SEAT
                ? member.assignmentEpoch()
                : member.seat(seat).epoch();
    }

    public HeartbeatMode mode() {
        return member.spec().mode();
    }

    /** Returns host:port, or host:port/path for http; host is a DNS name or an IP address, IPv6 in brackets. */
    public String heartbeatAddress() {
        return member.spec().heartbeatAddress();
    }

    public long intervalNanos() {
        return policy.intervalMillis() * 1_000_000;
    }
}
