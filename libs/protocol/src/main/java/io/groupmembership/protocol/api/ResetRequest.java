package io.groupmembership.protocol.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns a peer that was removed from its cluster into a new one. The node stops, and restarts as if its volume were
 * empty. It keeps the old data until the new peer has caught up.
 *
 * @param peerId the removed peer, as the node itself reported it
 * @param clusterId the cluster that has removed it
 * @param recoveryEpoch the cluster's recovery epoch
 * @param peers the cluster's configuration; the node asks these peers to confirm it
 * @param stateBytes the size of the cluster's state on disk, for which the volume must have room
 */
public record ResetRequest(
        @Nullable String peerId,
        @Nullable String clusterId,
        @Nullable Long recoveryEpoch,
        @Nullable List<RaftState.@Nullable Peer> peers,
        @Nullable Long stateBytes) {}
