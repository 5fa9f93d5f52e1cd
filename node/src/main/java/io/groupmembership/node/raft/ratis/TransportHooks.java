package io.groupmembership.node.raft.ratis;

import io.groupmembership.membership.peers.LogPosition;
import org.apache.ratis.protocol.RaftPeerId;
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

    /** Whether this peer has not yet seen a committed configuration that admits it. */
    boolean isJoining();

    /** Called when the leader answers that this peer was removed. Returns whether the node exits because of that. */
    boolean shouldExitIfRemoved();

    /** Returns the highest commit index that this node has recorded on its volume, also before a restart. */
    long savedCommitIndex();

    /** Called if this node's committed log differs from its leader's. It ends the process. */
    void onDivergence(RaftPeerId leader, String difference);

    /** Called before a vote, or a request for one, is sent. */
    void beforeVote();

    /** Called before the leader is told that the snapshot has arrived. */
    void beforeSnapshotIsConfirmed();
}
