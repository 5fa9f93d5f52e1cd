package io.groupmembership.membership.detection;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.NodeRecord;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Receives the changes of the replicated state that concern one node's monitor. Members are identified by their
 * incarnation, which is unique in a cluster.
 */
public interface MonitorUpdates {
    /**
     * Monitors this member. A newer epoch starts over, and an older one is ignored. In the same epoch the policy and
     * the revocation may change.
     */
    void monitor(MonitoredMember member);

    /** Stops monitoring this incarnation, if it is monitored. */
    void forget(long incarnation);

    /**
     * Monitors exactly these members, for example after a snapshot was installed: others are dropped, new ones are
     * added, and the rest continue.
     */
    void retainOnly(Collection<MonitoredMember> members);

    /** Sets the number of the group's view, which each ping to its members contains. */
    void onViewChanged(GroupKey group, long view);

    /** Sets the position at which the own state of these members has last changed, which pings contain too. */
    void onOwnStateChanged(Set<Long> incarnations, long position);

    /** Sets the fingerprint of a member's own state, which pings contain too. An idle member is told at once. */
    void onFingerprintChanged(long incarnation, long fingerprint);

    void onPolicyChanged(GroupKey group, GroupPolicy policy);

    void setLiveNodes(List<NodeRecord> live);

    /**
     * Reports that a beat (this node's own heartbeat to the leader) was committed and applied, with everything before
     * it.
     */
    void onBeatApplied(long nonce);
}
