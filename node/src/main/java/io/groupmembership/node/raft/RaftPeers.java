package io.groupmembership.node.raft;

import io.groupmembership.protocol.HostPort;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.ClusterFile;
import io.groupmembership.protocol.cluster.PeerId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/** Converts between our descriptions of a peer and Ratis's. A peer's id is its node's id, a dot, and a UUID. */
public final class RaftPeers {
    private RaftPeers() {}

    public static String nodeId(RaftPeerId peerId) {
        return PeerId.nodeId(peerId.toString());
    }

    public static RaftPeer peer(ClusterFile.Node node) {
        return RaftPeer.newBuilder()
                .setId(node.peerId())
                .setAddress(new HostPort(node.host(), node.peerPort()).toString())
                .setClientAddress(new HostPort(node.host(), node.clientPort()).toString())
                .setAdminAddress(new HostPort(node.host(), node.raftAdminPort()).toString())
                .build();
    }

    public static RaftPeer peer(RaftState.Peer peer) {
        return RaftPeer.newBuilder()
                .setId(peer.peerId())
                .setAddress(peer.address())
                .setClientAddress(peer.clientAddress())
                .setAdminAddress(peer.adminAddress())
                .build();
    }

    public static RaftState.Peer peer(RaftPeer peer) {
        return new RaftState.Peer(
                peer.getId().toString(), peer.getAddress(), peer.getClientAddress(), peer.getAdminAddress());
    }
}
