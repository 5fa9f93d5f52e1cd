package io.groupmembership.node.identity;

import io.groupmembership.protocol.api.RecoverRequest;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The decision on a request for a forced recovery from this node's volume. The request names one peer, one cluster and
 * the next epoch, which proves that the caller has seen the current state. A repeated request changes nothing.
 */
public sealed interface RecoverRequestDecision {
    /** The end of a refusal's message if only a backup can help. */
    String RESTORE_INSTEAD = ": stop the node, then use gm backup --volume and gm restore";

    record Recover(long recoveryEpoch) implements RecoverRequestDecision {}

    record AlreadyRecovered() implements RecoverRequestDecision {}

    /** @param phrase follows the field's name: "is required" */
    record Invalid(String field, String phrase) implements RecoverRequestDecision {}

    record Conflict(String detail) implements RecoverRequestDecision {}

    /**
     * @param volume a formed volume
     * @param stateEpoch the recovery epoch of the replicated state; read only if the request is otherwise accepted
     * @param leader the current leader, as far as this node knows
     */
    static RecoverRequestDecision of(
            VolumeMetadata volume,
            ClusterFormation formation,
            LongSupplier stateEpoch,
            Optional<String> leader,
            RecoverRequest request) {
        String peerId = request.peerId();
        String clusterId = request.clusterId();
        Long epoch = request.recoveryEpoch();
        if (peerId == null) {
            return new Invalid("peerId", "is required");
        }
        if (clusterId == null) {
            return new Invalid("clusterId", "is required");
        }
        if (epoch == null) {
            return new Invalid("recoveryEpoch", "is required");
        }
        if (epoch < 1 || epoch > ClusterFormation.MAX_RECOVERY_EPOCH) {
            return new Invalid("recoveryEpoch", "must be 1 to " + ClusterFormation.MAX_RECOVERY_EPOCH);
        }
        if (!volume.peerId().equals(peerId)) {
            return new Conflict("this node is " + volume.peerId() + ", not " + peerId);
        }
        if (!formation.clusterId().equals(clusterId)) {
            return new Conflict("this volume belongs to cluster " + formation.clusterId() + ", not " + clusterId);
        }
        if (formation.recoveryEpoch() == epoch) {
            return new AlreadyRecovered();
        }
        if (formation.recoveryEpoch() + 1 != epoch) {
            return new Conflict("this volume is at recovery epoch " + formation.recoveryEpoch() + ", and the next is "
                    + (formation.recoveryEpoch() + 1));
        }
        if (leader.isPresent()) {
            return new Conflict(
                    leader.get() + " leads, so the cluster has a majority: there is nothing to recover from");
        }
        // A cluster that was restored with a cluster file is in a later epoch than the volumes of added nodes say. The
        // survivor would keep the old numbers, and wait for no lease.
        if (stateEpoch.getAsLong() >= epoch) {
            return new Conflict("this cluster was restored with a cluster file, so it can't recover" + RESTORE_INSTEAD);
        }
        return new Recover(epoch);
    }
}
