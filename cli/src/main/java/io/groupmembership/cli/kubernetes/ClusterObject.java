package io.groupmembership.cli.kubernetes;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The parts of a GroupMembershipCluster that a recovery or a restore needs. */
record ClusterObject(Metadata metadata, Spec spec, Status status) {
    /** An annotation on the cluster: the node to recover from. */
    static final String RECOVER_FROM = "groupmembership.io/recover-from";

    ClusterObject {
        // the operator has not processed it yet
        status = status == null ? new Status(null, 0, List.of(), List.of()) : status;
    }

    record Spec(@Nullable String startFrom, Security security) {}

    /** @param operatorSecretName null if the operator issues the certificates */
    record Security(String transport, @Nullable String operatorSecretName) {}

    record Metadata(String namespace, String name, String resourceVersion, Map<String, String> annotations) {
        Metadata {
            annotations = annotations == null ? Map.of() : annotations;
        }
    }

    record Status(@Nullable String clusterId, int recoveryEpoch, List<Condition> conditions, List<Node> nodes) {
        Status {
            conditions = conditions == null ? List.of() : conditions;
            nodes = nodes == null ? List.of() : nodes;
        }
    }

    record Condition(String type, String status, String reason, String message) {}

    /** @param role null if the node does not answer */
    record Node(String nodeId, @Nullable String role, Survivor survivor) {
        Node {
            survivor = survivor == null ? Survivor.NONE : survivor;
        }
    }

    /**
     * What a node still has of the cluster while there is no majority.
     *
     * @param refusal why the operator would not recover from this node; null if it would
     */
    record Survivor(
            long lastLogTerm,
            long lastLogIndex,
            @Nullable Integer groups,
            @Nullable Integer members,
            @Nullable Integer keys,
            @Nullable String refusal) {
        static final Survivor NONE = new Survivor(-1, -1, null, null, null, "it has nothing to recover from");
    }

    /** Returns the name as NAMESPACE/NAME. */
    String name() {
        return metadata.namespace() + "/" + metadata.name();
    }

    boolean isToBeRecovered() {
        return metadata.annotations().containsKey(RECOVER_FROM);
    }

    /** The Ready condition. */
    Condition ready() {
        return status.conditions().stream()
                .filter(condition -> condition.type().equals("Ready"))
                .findFirst()
                .orElse(new Condition("Ready", "Unknown", "Pending", "the operator has not processed it yet"));
    }
}
