package io.groupmembership.protocol.cluster;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.api.RaftState;
import java.util.List;
import java.util.Optional;

/** Finds addresses in a Raft configuration at which the nodes can't reach each other. */
public final class PeerAddresses {
    private PeerAddresses() {}

    /** Describes a mix of loopback and other addresses: on another machine, loopback leads to that machine itself. */
    public static Optional<String> mix(List<RaftState.Peer> peers) {
        Optional<RaftState.Peer> other =
                peers.stream().filter(peer -> !isLoopback(peer)).findFirst();
        return peers.stream()
                .filter(PeerAddresses::isLoopback)
                .findFirst()
                .flatMap(local -> other.map(remote -> PeerId.nodeId(local.peerId()) + " has the loopback address "
                        + local.address() + ", which " + PeerId.nodeId(remote.peerId()) + " at " + remote.address()
                        + " can't reach from another machine"));
    }

    /** Resolves no names: a machine's own name is often loopback there, and its real address everywhere else. */
    private static boolean isLoopback(RaftState.Peer peer) {
        try {
            return HostPort.parse(peer.address()).isLoopback();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
