package io.groupmembership.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The observed state of a cluster. Absent lists are empty.
 *
 * @param observedGeneration the generation of the spec that this status refers to
 * @param conditions by type, see the constants
 * @param replicas the pods of the StatefulSet
 * @param selector of the pods, for the scale subresource
 * @param leader the nodeId of the Raft leader
 * @param clusterId the identity that was generated when the cluster was formed
 * @param recoveryEpoch how many forced recoveries the cluster has had
 * @param nodes by nodeId
 * @param groups how many groups have members
 * @param members how many members all groups have in total
 * @param image the image that every node runs; absent if they differ
 * @param storageSize what the smallest volume claim of the nodes requests; the size in the spec may go back to it
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record GroupMembershipClusterStatus(
        @Nullable Long observedGeneration,
        List<Condition> conditions,
        @Nullable Integer replicas,
        @Nullable Integer readyReplicas,
        @Nullable String selector,
        @Nullable String leader,
        @Nullable Long term,
        @Nullable String clusterId,
        @Nullable Integer recoveryEpoch,
        List<NodeStatus> nodes,
        @Nullable Integer groups,
        @Nullable Integer members,
        @Nullable String image,
        @Nullable Quantity storageSize) {
    /** Condition: the spec is carried out: all requested nodes run it, vote and are ready, and a leader answers. */
    public static final String READY = "Ready";

    /** Condition: the nodes have formed a cluster. Never becomes false again. */
    public static final String FORMED = "Formed";

    /** Condition: nodes are being added, removed or replaced. */
    public static final String SCALING = "Scaling";

    /** Condition: a change is unsafe or fails, or an object of the user is in the way; the message says what to do. */
    public static final String REFUSED = "Refused";

    /** Condition: the cluster was formed, and every volume is empty. */
    public static final String DATA_LOST = "DataLost";

    /** Condition: fewer nodes answer than a majority. */
    public static final String QUORUM_LOST = "QuorumLost";

    /** Condition: two nodes run on one machine, and fail together. */
    public static final String SHARED_MACHINE = "SharedMachine";

    /** Condition: the user has paused the operator; absent if this never happened. */
    public static final String PAUSED = "Paused";

    /** Condition: the nodes have the limits of the spec. */
    public static final String LIMITS_APPLIED = "LimitsApplied";

    /** Condition: the nodes have data of namespaces that were deleted, or that the cluster does not allow. */
    public static final String STRAY_DATA = "StrayData";

    /** Condition: a certificate is in the last fifth of its life; absent without TLS. */
    public static final String RENEWAL_OVERDUE = "RenewalOverdue";

    public static final GroupMembershipClusterStatus EMPTY = builder().build();

    public GroupMembershipClusterStatus(
            @Nullable Long observedGeneration,
            @Nullable List<Condition> conditions,
            @Nullable Integer replicas,
            @Nullable Integer readyReplicas,
            @Nullable String selector,
            @Nullable String leader,
            @Nullable Long term,
            @Nullable String clusterId,
            @Nullable Integer recoveryEpoch,
            @Nullable List<NodeStatus> nodes,
            @Nullable Integer groups,
            @Nullable Integer members,
            @Nullable String image,
            @Nullable Quantity storageSize) {
        this.observedGeneration = observedGeneration;
        this.conditions = conditions == null ? List.of() : List.copyOf(conditions);
        this.replicas = replicas;
        this.readyReplicas = readyReplicas;
        this.selector = selector;
        this.leader = leader;
        this.term = term;
        this.clusterId = clusterId;
        this.recoveryEpoch = recoveryEpoch;
        this.nodes = nodes == null ? List.of() : List.copyOf(nodes);
        this.groups = groups;
        this.members = members;
        this.image = image;
        this.storageSize = storageSize;
    }

    /** A builder that starts with these values. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.observedGeneration = observedGeneration;
        builder.conditions = conditions;
        builder.replicas = replicas;
        builder.readyReplicas = readyReplicas;
        builder.selector = selector;
        builder.leader = leader;
        builder.term = term;
        builder.clusterId = clusterId;
        builder.recoveryEpoch = recoveryEpoch;
        builder.nodes = nodes;
        builder.groups = groups;
        builder.members = members;
        builder.image = image;
        builder.storageSize = storageSize;
        return builder;
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Builds a status. Values that are not set, or null, stay absent. */
    public static final class Builder {
        private @Nullable Long observedGeneration;
        private List<Condition> conditions = List.of();
        private @Nullable Integer replicas;
        private @Nullable Integer readyReplicas;
        private @Nullable String selector;
        private @Nullable String leader;
        private @Nullable Long term;
        private @Nullable String clusterId;
        private @Nullable Integer recoveryEpoch;
        private List<NodeStatus> nodes = List.of();
        private @Nullable Integer groups;
        private @Nullable Integer members;
        private @Nullable String image;
        private @Nullable Quantity storageSize;

        private Builder() {}

        public Builder observedGeneration(@Nullable Long value) {
            observedGeneration = value;
            return this;
        }

        public Builder conditions(List<Condition> value) {
            conditions = value;
            return this;
        }

        public Builder replicas(@Nullable Integer value) {
            replicas = value;
            return this;
        }

        public Builder readyReplicas(@Nullable Integer value) {
            readyReplicas = value;
            return this;
        }

        public Builder selector(@Nullable String value) {
            selector = value;
            return this;
        }

        public Builder leader(@Nullable String value) {
            leader = value;
            return this;
        }

        public Builder term(@Nullable Long value) {
            term = value;
            return this;
        }

        public Builder clusterId(@Nullable String value) {
            clusterId = value;
            return this;
        }

        public Builder recoveryEpoch(@Nullable Integer value) {
            recoveryEpoch = value;
            return this;
        }

        public Builder nodes(List<NodeStatus> value) {
            nodes = value;
            return this;
        }

        public Builder groups(@Nullable Integer value) {
            groups = value;
            return this;
        }

        public Builder members(@Nullable Integer value) {
            members = value;
            return this;
        }

        public Builder image(@Nullable String value) {
            image = value;
            return this;
        }

        public Builder storageSize(@Nullable Quantity value) {
            storageSize = value;
            return this;
        }

        public GroupMembershipClusterStatus build() {
            return new GroupMembershipClusterStatus(
                    observedGeneration,
                    conditions,
                    replicas,
                    readyReplicas,
                    selector,
                    leader,
                    term,
                    clusterId,
                    recoveryEpoch,
                    nodes,
                    groups,
                    members,
                    image,
                    storageSize);
        }
    }
}
