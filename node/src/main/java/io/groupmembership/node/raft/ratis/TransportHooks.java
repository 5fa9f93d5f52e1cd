package io.groupmembership.node.raft.ratis;

import io.groupmembership.membership.peers.LogPosition;
import org.apache.ratis.server.RaftServer;

/** What the transport needs from the node. Ratis creates the transport, so it finds this through the state machine. */
public interface TransportHooks {
    static TransportHooks of(RaftServer.Division division) {
        return (TransportHooks) division.getStateMachine();
    }

    CommitNotificationPolicy urgency();

    LargeEntryQueue largeEntries();

    InboundReachability reachability();

    /** Returns this node's answer to {@link LogPositionService}. */
    LogPosition position(RaftServer.Division division);

    /** See {@link FirstAnswerTimeout}. */
    long startingNanos();

    /** Whether this node may ask for votes. */
    boolean isFitToLead();

    /** Called when the leader answers that this peer was removed. Returns whether the node exits because of that. */
    boolean shouldExitIfRemoved();

    /** Called before a vote, or a request for one, is sent. */
    void beforeVote();

    /** Called before the leader is told that the snapshot has arrived. */
    void beforeSnapshotIsConfirmed();
}
