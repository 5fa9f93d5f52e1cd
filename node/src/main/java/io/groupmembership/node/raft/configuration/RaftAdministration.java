package io.groupmembership.node.raft.configuration;

import io.groupmembership.protocol.api.RaftState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Changes the Raft group, on the leader. The futures fail with a {@code RefusedException} if the change would be unsafe
 * or another node leads, and with an {@code UnavailableException} if no majority answers.
 */
public interface RaftAdministration {
    /**
     * Changes the configuration, one peer at a time.
     *
     * @param expectedPeerIds the current configuration as the caller knows it, if it sent one
     * @param peers the new configuration
     * @return the resulting configuration
     */
    CompletableFuture<RaftState> changeConfiguration(
            Optional<List<String>> expectedPeerIds, List<RaftState.Peer> peers);

    /**
     * Makes this node the only peer of its cluster, in the next recovery epoch. The node stops after it has answered.
     *
     * @return the group before the recovery
     */
    CompletableFuture<RaftState> recover(long recoveryEpoch);

    /**
     * Turns this node into a new peer, if the cluster confirms this configuration, which must lack it. The node stops
     * after it has answered.
     */
    CompletableFuture<Void> reset(List<RaftState.Peer> configuration, long stateBytes);

    /** Lets this node serve clients if the cluster has this size, although it was formed for a larger one. */
    void acceptClusterSize(int peers);

    /** Transfers leadership to a node in the configuration. */
    CompletableFuture<Void> transferLeadership(String nodeId);
}
