package io.groupmembership.node.raft;

import io.groupmembership.node.raft.budget.Budget;
import io.groupmembership.node.raft.budget.Capacity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;

/** Tells the budget how much each node can hold. Nodes of fcad2efe and older don't say, and so don't count. */
record CapacityPoll(RaftServer.Division division, PeerQuestions questions, Path volume, Budget budget)
        implements Runnable {
    static final Duration PERIOD = Duration.ofSeconds(2);

    @Override
    public void run() {
        Collection<RaftPeer> peers = division.getRaftConf().getAllPeers();
        budget.nodesAre(
                peers.stream().map(peer -> PeerNames.nodeId(peer.getId())).collect(Collectors.toSet()));
        budget.reported(PeerNames.nodeId(division.getId()), Capacity.ofThisNode(volume));
        for (RaftPeer peer : peers) {
            if (!peer.getId().equals(division.getId())) {
                var _ = questions
                        .ask(peer, PERIOD)
                        .thenAccept(position -> position.capacity()
                                .ifPresent(capacity -> budget.reported(PeerNames.nodeId(peer.getId()), capacity)));
            }
        }
        budget.measureLimits();
    }
}
