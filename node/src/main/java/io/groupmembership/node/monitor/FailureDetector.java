package io.groupmembership.node.monitor;

import io.groupmembership.membership.detection.MonitorUpdates;
import io.groupmembership.membership.detection.MonitoredMember;
import io.groupmembership.membership.peers.PeerMessage;
import java.util.List;

/**
 * Monitors members, and reports which of them are gone.
 *
 * <p>The thread that applies the replicated state says what to monitor. These methods may be called on any thread and
 * return at once: they only record the change, and the event loop applies it later. Calls from one thread take effect
 * in order.
 */
public interface FailureDetector extends MonitorUpdates, AutoCloseable {

    /** The requester of probes whose results stay here. No node has this id. */
    String THIS_NODE = ".";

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
