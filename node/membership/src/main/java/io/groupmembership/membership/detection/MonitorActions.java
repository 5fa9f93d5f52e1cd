package io.groupmembership.membership.detection;

import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.protocol.heartbeat.Availability;
import io.groupmembership.protocol.lease.GrantedLease;

/** The actions of a monitor. Each returns at once; lost ones are requested again. */
public interface MonitorActions {
    /**
     * Creates the single object that represents a member from now on. The node adds what it needs to reach the member.
     *
     * @param firstNanos the start of the first round
     */
    default MemberMonitor createMonitor(MonitoredMember member, GrantedLease lease, long nowNanos, long firstNanos) {
        return new MemberMonitor(member, lease, nowNanos, firstNanos);
    }

    /** The member is no longer monitored here. */
    default void onEnded(MemberMonitor monitor) {}

    /** Send the member a ping with this sequence. */
    void ping(MemberMonitor monitor, long sequence);

    /** Call {@link ChangeNotification#send} now, and again whenever it says, even after the watch has ended. */
    default void notifyChange(MemberMonitor monitor, ChangeNotification notice) {}

    /** The member has missed a round. */
    default void onRoundMissed(MemberMonitor monitor) {}

    /** The member's agent can't use the nodes' API. Answer with {@link NodeMonitor#markReplaceable} if that applies. */
    default void onDisconnected(MemberMonitor monitor, Availability availability) {}

    /** Tell the leader what one of three seats knows. */
    void report(MemberMonitor monitor, PeerMessage.SeatState state);

    /** Ask every other live node to probe the member, as in {@link PeerProbe}. */
    void requestPeerProbes(MemberMonitor monitor);

    /** Tell the leader that the member is gone. It is no longer confirmed. */
    void suspect(MemberMonitor monitor, LeaveReason reason);

    /**
     * Propose another node for this seat, or this one with a new epoch.
     *
     * @param to the nodeId of a node that has reached the member, or is on another machine
     */
    void assign(MemberMonitor monitor, String to);

    /** The watch has begun, or its next turn is earlier than before: {@link MemberMonitor#dueNanos}. */
    void reschedule(MemberMonitor monitor);
}
