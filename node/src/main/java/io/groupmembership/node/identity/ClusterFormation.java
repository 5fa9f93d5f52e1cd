package io.groupmembership.node.identity;

import io.groupmembership.membership.Command;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * The cluster that a volume belongs to; see {@link io.groupmembership.protocol.api.FormRequest}.
 *
 * @param clusterId a UUID
 * @param recoveryEpoch the number of forced recoveries
 * @param founder whether the Raft group began with this peer alone; other peers begin without a group and are admitted
 */
public record ClusterFormation(
        String clusterId, String clusterName, long recoveryEpoch, boolean founder, int minimumPeers) {
    static final int MAX_RECOVERY_EPOCH = Command.Recover.MAX_EPOCH;

    public ClusterFormation {
        if (!UUID.fromString(clusterId).toString().equals(clusterId)) {
            throw new IllegalArgumentException("clusterId must be a UUID in lower case");
        }
    }

    /**
     * Returns the id of the Raft group. It differs in each recovery epoch, so that peers of different epochs never form
     * one group.
     */
    public static UUID groupId(UUID clusterId, long recoveryEpoch) {
        return recoveryEpoch == 0
                ? clusterId
                : UUID.nameUUIDFromBytes((clusterId + "/" + recoveryEpoch).getBytes(StandardCharsets.UTF_8));
    }
}
