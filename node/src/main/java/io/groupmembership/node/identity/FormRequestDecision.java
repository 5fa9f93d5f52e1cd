package io.groupmembership.node.identity;

import io.groupmembership.protocol.Names;
import io.groupmembership.protocol.api.FormRequest;
import io.groupmembership.protocol.heartbeat.ClusterSecrets;
import java.util.Optional;
import java.util.UUID;

/**
 * The decision on a request to form a node, that is, to assign its volume to a cluster.
 *
 * <p>A volume belongs to one cluster for good: the first request counts, a repeated one changes nothing, and any other
 * is refused. A request that names another peer is refused too, because the volume that the caller saw is gone.
 */
public sealed interface FormRequestDecision {
    record Form(ClusterFormation formation) implements FormRequestDecision {}

    record AlreadyFormed() implements FormRequestDecision {}

    /** @param phrase follows the field's name: "is required" */
    record Invalid(String field, String phrase) implements FormRequestDecision {}

    record Conflict(String detail) implements FormRequestDecision {}

    static FormRequestDecision of(VolumeMetadata volume, FormRequest request) {
        String peerId = request.peerId();
        String clusterId = request.clusterId();
        String clusterName = request.clusterName();
        Long recoveryEpoch = request.recoveryEpoch();
        Boolean founder = request.founder();
        Integer minimumPeers = request.minimumPeers();
        if (peerId == null) {
            return missing("peerId");
        }
        if (clusterId == null) {
            return missing("clusterId");
        }
        if (!isUuid(clusterId)) {
            return new Invalid("clusterId", "must be a UUID in lower case");
        }
        if (clusterName == null) {
            return missing("clusterName");
        }
        Optional<String> nameProblem = Names.memberIdProblem(clusterName);
        if (nameProblem.isPresent()) {
            return new Invalid("clusterName", nameProblem.get());
        }
        if (recoveryEpoch == null) {
            return missing("recoveryEpoch");
        }
        if (recoveryEpoch < 0 || recoveryEpoch > ClusterFormation.MAX_RECOVERY_EPOCH) {
            return new Invalid("recoveryEpoch", "must be 0 to " + ClusterFormation.MAX_RECOVERY_EPOCH);
        }
        if (founder == null) {
            return missing("founder");
        }
        if (minimumPeers == null) {
            return missing("minimumPeers");
        }
        if (minimumPeers < 1 || minimumPeers > 7) {
            return new Invalid("minimumPeers", "must be 1 to 7");
        }
        try {
            Optional.ofNullable(request.secrets()).ifPresent(ClusterSecrets::parse);
        } catch (IllegalArgumentException e) {
            return new Invalid("secrets", "is not a secrets file: " + e.getMessage());
        }
        return of(volume, peerId, new ClusterFormation(clusterId, clusterName, recoveryEpoch, founder, minimumPeers));
    }

    private static FormRequestDecision of(VolumeMetadata volume, String peerId, ClusterFormation wanted) {
        if (!volume.peerId().equals(peerId)) {
            return new Conflict("this node is " + volume.peerId() + ", not " + peerId);
        }
        Optional<ClusterFormation> formed = volume.formed();
        if (formed.isEmpty()) {
            return new Form(wanted);
        }
        ClusterFormation now = formed.get();
        boolean same = now.clusterId().equals(wanted.clusterId())
                && now.recoveryEpoch() == wanted.recoveryEpoch()
                && now.founder() == wanted.founder();
        return same
                ? new AlreadyFormed()
                : new Conflict("this volume already belongs to cluster " + now.clusterId() + ", recovery epoch "
                        + now.recoveryEpoch() + ", as " + (now.founder() ? "its founder" : "an admitted node"));
    }

    private static FormRequestDecision missing(String field) {
        return new Invalid(field, "is required");
    }

    private static boolean isUuid(String text) {
        try {
            return UUID.fromString(text).toString().equals(text);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
