package io.groupmembership.crds;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.fabric8.kubernetes.api.model.Condition;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of a group as the operator last wrote it, which may be a second old or more. For the current view, ask a
 * node. Absent lists are empty.
 *
 * @param observedGeneration the generation of the spec that this status refers to
 * @param conditions by type, see the constants
 * @param cluster NAMESPACE/NAME of the cluster that the group belongs to
 * @param view the view's number
 * @param members how many members the view has
 * @param leader the memberId of the group's leader; absent if it has none
 * @param memberIds the ids of the first {@value #MAX_MEMBER_IDS} members, in join order
 * @param changedAt when the view changed
 * @param shards absent unless the spec has shards
 * @param leaderToken the leader's fencing token
 * @param state one of the words in {@link GroupState}
 * @param reason the main reason for the state, in one word; only a healthy group may have none
 * @param since when that reason began to apply
 * @param message the reasons for the state
 * @param pods how many of the labelled pods are members, as in 3/4; ?/4 if that is unknown
 * @param current absent while the nodes can't be read. The view, its members and the shards keep their last values then
 * @param revisions those of the workloads that have trials
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record GroupStatus(
        @Nullable Long observedGeneration,
        List<Condition> conditions,
        @Nullable String cluster,
        @Nullable Long view,
        @Nullable Integer members,
        @Nullable String leader,
        List<String> memberIds,

        @JsonFormat(shape = JsonFormat.Shape.STRING) @Nullable Instant changedAt,

        @Nullable ShardsStatus shards,
        @Nullable Long leaderToken,
        @Nullable String state,
        @Nullable String reason,

        @JsonFormat(shape = JsonFormat.Shape.STRING) @Nullable Instant since,

        @Nullable String message,
        @Nullable String pods,
        @Nullable CurrentGroup current,
        List<RevisionStatus> revisions) {
    /** Condition: the group's cluster is known, allows its namespace, and manages the group as its spec requests. */
    public static final String READY = "Ready";

    /** Condition: the status is up to date with the nodes. */
    public static final String SYNCED = "Synced";

    /** Condition: the endpoints of the spec's Service are the members, and one of them can get traffic. */
    public static final String SERVICE_BOUND = "ServiceBound";

    /** Condition: the only endpoint of the spec's Service for the leader is the leader, and it can get traffic. */
    public static final String LEADER_SERVICE_BOUND = "LeaderServiceBound";

    /** Condition: a NetworkPolicy keeps a pod and the nodes apart. Present only while this is true. */
    public static final String NETWORK_BLOCKED = "NetworkBlocked";

    /** Condition: every shard of the spec has an owner. */
    public static final String SHARDS_OWNED = "ShardsOwned";

    public static final int MAX_MEMBER_IDS = 100;
    public static final GroupStatus EMPTY = builder().build();

    public GroupStatus(
            @Nullable Long observedGeneration,
            @Nullable List<Condition> conditions,
            @Nullable String cluster,
            @Nullable Long view,
            @Nullable Integer members,
            @Nullable String leader,
            @Nullable List<String> memberIds,
            @Nullable Instant changedAt,
            @Nullable ShardsStatus shards,
            @Nullable Long leaderToken,
            @Nullable String state,
            @Nullable String reason,
            @Nullable Instant since,
            @Nullable String message,
            @Nullable String pods,
            @Nullable CurrentGroup current,
            @Nullable List<RevisionStatus> revisions) {
        this.revisions = revisions == null ? List.of() : List.copyOf(revisions);
        this.shards = shards;
        this.leaderToken = leaderToken;
        this.state = state;
        this.reason = reason;
        this.since = since;
        this.message = message;
        this.pods = pods;
        this.current = current;
        this.observedGeneration = observedGeneration;
        this.conditions = conditions == null ? List.of() : List.copyOf(conditions);
        this.cluster = cluster;
        this.view = view;
        this.members = members;
        this.leader = leader;
        this.memberIds = memberIds == null ? List.of() : List.copyOf(memberIds);
        this.changedAt = changedAt;
    }

    /** A builder that starts with these values. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.observedGeneration = observedGeneration;
        builder.conditions = conditions;
        builder.cluster = cluster;
        builder.view = view;
        builder.members = members;
        builder.leader = leader;
        builder.memberIds = memberIds;
        builder.changedAt = changedAt;
        builder.shards = shards;
        builder.leaderToken = leaderToken;
        builder.state = state;
        builder.reason = reason;
        builder.since = since;
        builder.message = message;
        builder.pods = pods;
        builder.current = current;
        builder.revisions = revisions;
        return builder;
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Builds a status. Values that are not set, or null, stay absent. */
    public static final class Builder {
        private @Nullable Long observedGeneration;
        private List<Condition> conditions = List.of();
        private @Nullable String cluster;
        private @Nullable Long view;
        private @Nullable Integer members;
        private @Nullable String leader;
        private List<String> memberIds = List.of();
        private @Nullable Instant changedAt;
        private @Nullable ShardsStatus shards;
        private @Nullable Long leaderToken;
        private @Nullable String state;
        private @Nullable String reason;
        private @Nullable Instant since;
        private @Nullable String message;
        private @Nullable String pods;
        private @Nullable CurrentGroup current;
        private List<RevisionStatus> revisions = List.of();

        private Builder() {}

        public Builder observedGeneration(@Nullable Long value) {
            observedGeneration = value;
            return this;
        }

        public Builder conditions(List<Condition> value) {
            conditions = value;
            return this;
        }

        public Builder cluster(@Nullable String value) {
            cluster = value;
            return this;
        }

        public Builder view(@Nullable Long value) {
            view = value;
            return this;
        }

        public Builder members(@Nullable Integer value) {
            members = value;
            return this;
        }

        public Builder leader(@Nullable String value) {
            leader = value;
            return this;
        }

        public Builder memberIds(List<String> value) {
            memberIds = value;
            return this;
        }

        public Builder changedAt(@Nullable Instant value) {
            changedAt = value;
            return this;
        }

        public Builder shards(@Nullable ShardsStatus value) {
            shards = value;
            return this;
        }

        public Builder leaderToken(@Nullable Long value) {
            leaderToken = value;
            return this;
        }

        public Builder state(@Nullable String value) {
            state = value;
            return this;
        }

        /** Sets the reason, and when it began. If the reason is the same as before, its time is kept. */
        public Builder reason(@Nullable String value, Instant began) {
            if (!Objects.equals(reason, value)) {
                since = value == null ? null : began.truncatedTo(ChronoUnit.SECONDS);
            }
            reason = value;
            return this;
        }

        public Builder message(@Nullable String value) {
            message = value;
            return this;
        }

        public Builder pods(@Nullable String value) {
            pods = value;
            return this;
        }

        public Builder current(@Nullable CurrentGroup value) {
            current = value;
            return this;
        }

        public Builder revisions(List<RevisionStatus> value) {
            revisions = value;
            return this;
        }

        public GroupStatus build() {
            return new GroupStatus(
                    observedGeneration,
                    conditions,
                    cluster,
                    view,
                    members,
                    leader,
                    memberIds,
                    changedAt,
                    shards,
                    leaderToken,
                    state,
                    reason,
                    since,
                    message,
                    pods,
                    current,
                    revisions);
        }
    }
}
