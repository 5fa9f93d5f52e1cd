package io.groupmembership.node.monitor;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.peers.PeerMessage;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Monitors members, and reports which of them are gone.
 *
 * <p>The thread that applies the replicated state says what to monitor. These methods may be called on any thread and
 * return at once: they only record the change, and the event loop applies it later. Calls from one thread take effect
 * in order. Members are identified by their incarnation, which is unique in a cluster.
 */
public interface FailureDetector extends AutoCloseable {

    /** The requester of probes whose results stay here. No node has this id. */
    String THIS_NODE = ".";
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

    /** Checks for the requester whether this node reaches a member. Dropped if there are too many requests at once. */
    void probe(MonitoredMember member, String requester);

    /**
     * Passes on the results of probes that this node requested from another one. Dropped if there are too many at once.
     */
    void onProbeResults(String by, List<PeerMessage.ProbeResult> findings);

    /** Reports that a stalled member holds work that another one could do. Dropped if there are too many at once. */
    void onReplaceable(long incarnation);

    /** Stops the event loop, and waits up to two seconds for it to end. No report begins afterwards. */
    @Override
    void close();
}
