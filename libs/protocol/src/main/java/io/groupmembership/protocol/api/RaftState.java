package io.groupmembership.protocol.api;

import io.groupmembership.protocol.cluster.PeerId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The Raft group as one node sees it. Indexes are log indexes, -1 if there is none.
 *
 * @param clusterId empty if the node's volume does not belong to a cluster yet; then the role is {@code unformed}
 * @param lastLogTerm the term of the last log entry, committed or not; of two survivors, the one with the larger term,
 *     then the larger index, has everything that the other has
 * @param silentPeers from the leader: the peerIds that it has not heard from for a second or more, or all of them if it
 *     has led for less than two; from a node that knows no leader: those that did not answer its request for votes
 * @param clusterName null if the volume does not belong to a cluster yet
 * @param self the node as a peer, with the addresses that it gives to others; null only from a node of 0.1.0
 * @param contents null while the node has no Raft server, and while its state changes
 * @param stall null if the node makes progress or is idle
 * @param settlingNodes the nodeIds of nodes whose seats are about to move, or have just moved; null if there are none, or
 *     if no member has three seats
 * @param limits how full the cluster is, measured every two seconds; null while the node has no Raft server
 * @param awaitedPeers how many peers the cluster must have before this node serves clients; null once it has had them
 * @param warnings nodes of an old release, names that DNS does not resolve, a blocked log, a token that Kubernetes refuses, settings that have no effect or do harm, files that can't be reloaded or have mistakes, and files that others can read; null if there are none
 * @param recoveryEpoch the number of forced recoveries of the cluster, according to the node's volume; an
 *     unformed node reports that of the cluster that it would found from a backup, or 0
 */
public record RaftState(
        String clusterId,
        long recoveryEpoch,
        String nodeId,
        String peerId,
        String role,
        long term,
        @Nullable String leader,
        long commitIndex,
        long appliedIndex,
        long snapshotIndex,
        long lastLogTerm,
        long lastLogIndex,
        List<Peer> peers,
        List<Peer> oldPeers,
        List<String> silentPeers,
        @Nullable String clusterName,
        @Nullable Peer self,
        @Nullable Contents contents,
        @Nullable Stall stall,
        @Nullable List<String> settlingNodes,
        @Nullable List<Limit> limits,
        @Nullable Integer awaitedPeers,
        @Nullable List<String> warnings) {
    public RaftState {
        // the operator must still be able to report a node of 0.1.0, which does not send it
        silentPeers = silentPeers == null ? List.of() : silentPeers;
    }

    /**
     * The nodes that must settle before this one can go without fencing members that have three seats. Silent peers don't
     * count, because they may never return.
     */
    public List<String> mustSettleBefore(String leavingNodeId) {
        return Objects.requireNonNullElse(settlingNodes, List.<String>of()).stream()
                .filter(other -> !other.equals(leavingNodeId))
                .filter(other -> silentPeers.stream().map(PeerId::nodeId).noneMatch(other::equals))
                .toList();
    }

    /** The state of a node without a Raft server. */
    public static RaftState withoutServer(
            String clusterId, @Nullable String clusterName, long recoveryEpoch, String nodeId, Peer self, String role) {
        return new RaftState(
                clusterId,
                recoveryEpoch,
                nodeId,
                self.peerId(),
                role,
                0,
                null,
                -1,
                -1,
                -1,
                -1,
                -1,
                List.of(),
                List.of(),
                List.of(),
                clusterName,
                self,
                null,
                null,
                null,
                null,
                null,
                null);
    }

    /**
     * Why a node that has work makes no progress.
     *
     * @param part volume, disk, state-machine, leader-loop, monitor or majority; or upgrade, if nodes of an old release keep it from serving
     * @param millis how long the stall has lasted
     * @param reason an explanation for people
     */
    public record Stall(String part, long millis, String reason) {}

    /**
     * How much of a limit the cluster uses.
     *
     * @param name memory, disk, store, groups, shards or heartbeats; a later version may add others
     */
    public record Limit(String name, long used, long max) {
        /** Bytes of the state on the smallest heap. */
        public static final String MEMORY = "memory";

        /** Bytes of the state on the smallest volume. */
        public static final String DISK = "disk";

        /** Bytes of keys and values. */
        public static final String STORE = "store";

        public static final String GROUPS = "groups";
        public static final String SHARDS = "shards";

        /** Heartbeats a second of members with three seats. */
        public static final String HEARTBEATS = "heartbeats";

        public static final List<String> NAMES = List.of(MEMORY, DISK, STORE, GROUPS, SHARDS, HEARTBEATS);
    }

    /** The amount of committed data on the node. */
    public record Contents(int groups, int members, int keys) {}

    /**
     * A server of the group. The peerId is the nodeId, a dot, and the UUID of the volume.
     *
     * @param address its address for other peers, host:port
     * @param clientAddress its address for forwarded requests, host:port
     * @param adminAddress its address for changes of the configuration, host:port
     */
    public record Peer(String peerId, String address, String clientAddress, String adminAddress) {}
}
