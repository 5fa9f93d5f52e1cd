package io.groupmembership.protocol.api;

import org.jspecify.annotations.Nullable;

/**
 * Tells a node with an empty volume which cluster it belongs to. The volume keeps this for good.
 *
 * @param peerId the peer to form, as the node itself reported it; if the node has lost its volume since then, it is
 *     another peer
 * @param clusterId a UUID, generated once for the cluster
 * @param recoveryEpoch the number of forced recoveries of the cluster
 * @param founder whether this node is the first of the cluster; exactly one is
 * @param minimumPeers clients are served once the configuration has reached this number of peers
 * @param secrets the text of a secrets file, which the node uses unless it has gm.secrets-file
 */
public record FormRequest(
        @Nullable String peerId,
        @Nullable String clusterId,
        @Nullable String clusterName,
        @Nullable Long recoveryEpoch,
        @Nullable Boolean founder,
        @Nullable Integer minimumPeers,
        @Nullable String secrets) {

    /** A request for a node that has a secrets file of its own. */
    public FormRequest(
            @Nullable String peerId,
            @Nullable String clusterId,
            @Nullable String clusterName,
            @Nullable Long recoveryEpoch,
            @Nullable Boolean founder,
            @Nullable Integer minimumPeers) {
        this(peerId, clusterId, clusterName, recoveryEpoch, founder, minimumPeers, null);
    }

    @Override
    public String toString() {
        return "FormRequest[" + peerId + " of " + clusterId + "]";
    }
}
