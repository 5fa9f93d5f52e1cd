package io.groupmembership.node.admin;

import io.groupmembership.node.http.problem.Problems;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.api.ResetRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Validates a request to reset a peer. It must name this peer, so a late request can't reset its successor. */
final class ResetValidation {
    private static final long MAX_STATE_BYTES = 1L << 50;

    private ResetValidation() {}

    record Reset(List<RaftState.Peer> configuration, long stateBytes) {}

    static Reset validate(ResetRequest request, NodeIdentity identity) {
        String peerId = ConfigurationValidation.checkPeerId("peerId", request.peerId());
        String clusterId = required("clusterId", request.clusterId());
        long epoch = required("recoveryEpoch", request.recoveryEpoch());
        List<RaftState.Peer> peers = ConfigurationValidation.peers(request.peers());
        long stateBytes = required("stateBytes", request.stateBytes());
        if (stateBytes < 0 || stateBytes > MAX_STATE_BYTES) {
            throw Problems.invalidField("stateBytes", "must be 0 to " + MAX_STATE_BYTES);
        }
        if (identity.volume().isEmpty()) {
            throw Problems.conflict("refused", "this node's peer is set by its cluster file");
        }
        if (!identity.self().peerId().equals(peerId)) {
            throw Problems.conflict("refused", "this node is " + identity.self().peerId() + ", not " + peerId);
        }
        if (!identity.cluster().clusterId().equals(clusterId) || identity.recoveryEpoch() != epoch) {
            throw Problems.conflict(
                    "refused",
                    "this volume belongs to cluster " + identity.clusterId() + ", recovery epoch "
                            + identity.recoveryEpoch());
        }
        return new Reset(peers, stateBytes);
    }

    private static <T> T required(String field, @Nullable T value) {
        if (value == null) {
            throw Problems.invalidField(field, "is required");
        }
        return value;
    }
}
