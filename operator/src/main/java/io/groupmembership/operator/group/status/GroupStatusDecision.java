package io.groupmembership.operator.group.status;

import io.fabric8.kubernetes.api.model.Condition;
import io.groupmembership.crds.Conditions;
import io.groupmembership.crds.Conditions.Finding;
import io.groupmembership.crds.Conditions.Status;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.group.cache.GroupObject;
import io.groupmembership.operator.group.cache.NamespaceInfo.NamespaceVerdict;
import io.groupmembership.operator.group.follow.GroupSummary;
import io.groupmembership.operator.group.status.GroupObservation.Reachability;
import io.groupmembership.operator.group.sync.PolicyState;
import io.groupmembership.operator.group.sync.ShardObservation;
import io.groupmembership.operator.group.traffic.ServiceBoundCondition;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides what to do with a group's object.
 *
 * <ul>
 *   <li>A group with members or pods but no object gets one with an empty spec, if the namespace allows it and
 *       {@link GroupCreationDelay} agrees.
 *   <li>The object belongs to the cluster in its spec. Without one, the first cluster with members or pods claims it in
 *       the status, and passes it on once only another cluster has members. Groups of other clusters with the same name
 *       are not mirrored, which the object's own cluster reports in the condition {@value #CONFLICT}.
 *   <li>Its status is what the nodes last reported. While the nodes can't be read, the status stays as it is, but
 *       Synced becomes false, Ready is no longer true, and {@link GroupHealth} claims nothing.
 *   <li>If the operator created it and nobody has changed it, it is deleted once it has no pods: after being empty for
 *       {@link #EXPIRY}, or at once if its cluster does not allow the namespace. Until then, it tells why they can't join.
 * </ul>
 */
public sealed interface GroupStatusDecision {
    /** How long a group must be empty before its automatically created object is deleted. */
    Duration EXPIRY = Duration.ofMinutes(10);

    /** Condition: other clusters have groups of the same name. Present only while this is true. */
    String CONFLICT = "Conflict";

    /** The reason of conditions whose status is unknown. */
    String NODES_UNREACHABLE = "NodesUnreachable";

    record Create() implements GroupStatusDecision {}

    /** Sets the cluster of an object whose spec names none. */
    record Claim(GroupObject object, ClusterKey cluster) implements GroupStatusDecision {}

    record DropOldLabel(GroupObject object) implements GroupStatusDecision {}

    /** @param idsAreKnown whether the status has the ids; otherwise the object keeps its ids */
    record PatchStatus(GroupObject object, GroupStatus status, boolean idsAreKnown) implements GroupStatusDecision {}

    record Delete(GroupObject object) implements GroupStatusDecision {}

    /** @param recheckAt when something may become due without an event */
    record Nothing(Optional<Instant> recheckAt) implements GroupStatusDecision {
        static final Nothing NO_RECHECK = new Nothing(Optional.empty());
    }

    /** The group has members but no object. */
    record NotMirrored(Reason reason) implements GroupStatusDecision {
        enum Reason {
            OTHER_CLUSTER,
            NAMESPACE_NOT_ALLOWED,
            NAMESPACE_MISSING
        }
    }

    static GroupStatusDecision of(GroupObservation observed) {
        boolean hasMembers =
                observed.group().filter(group -> group.members() > 0).isPresent();
        if (observed.object().isEmpty()) {
            boolean wanted =
                    hasMembers || (observed.hasExpectedPods() && observed.namespace() == NamespaceVerdict.ALLOWED);
            return wanted ? creation(observed) : Nothing.NO_RECHECK;
        }
        GroupObject object = observed.object().get();
        if (object.beingDeleted()) {
            return Nothing.NO_RECHECK;
        }
        if (object.cluster().isEmpty()) {
            return (hasMembers || observed.hasExpectedPods()) && observed.namespace() == NamespaceVerdict.ALLOWED
                    ? new Claim(object, observed.cluster())
                    : Nothing.NO_RECHECK;
        }
        if (!object.cluster().get().equals(observed.cluster())) {
            return hasMembers ? new NotMirrored(NotMirrored.Reason.OTHER_CLUSTER) : Nothing.NO_RECHECK;
        }
        if (object.hasOldLabel()) {
            return new DropOldLabel(object);
        }
        if (object.isAutoCreatedAndUnchanged()
                && observed.namespace() == NamespaceVerdict.NOT_ALLOWED
                && !observed.hasExpectedPods()) {
            return new Delete(object);
        }
        boolean isKnownEmpty =
                observed.group().isPresent() && !hasMembers && observed.reachability() == Reachability.CONNECTED;
        if (isKnownEmpty
                && object.spec().clusterRef() == null
                && !observed.alsoIn().isEmpty()) {
            return new Claim(object, Collections.min(observed.alsoIn()));
        }
        return ofOwn(observed, object);
    }

    private static GroupStatusDecision creation(GroupObservation observed) {
        return switch (observed.namespace()) {
            case ALLOWED ->
                observed.now().isBefore(observed.createAt())
                        ? new Nothing(Optional.of(observed.createAt()))
                        : new Create();
            case NOT_ALLOWED -> new NotMirrored(NotMirrored.Reason.NAMESPACE_NOT_ALLOWED);
            case MISSING -> new NotMirrored(NotMirrored.Reason.NAMESPACE_MISSING);
        };
    }

    private static GroupStatusDecision ofOwn(GroupObservation observed, GroupObject object) {
        boolean unread = observed.group().isEmpty();
        boolean policyPending = observed.policy().isPending()
                && observed.namespace() == NamespaceVerdict.ALLOWED
                && currentCondition(object, GroupStatus.READY).isEmpty();
        if (observed.reachability() != Reachability.LOST && (unread || policyPending)) {
            // details follow soon
            return Nothing.NO_RECHECK;
        }
        GroupStatus status = status(observed, object);
        boolean same = GroupObject.withoutLists(status).equals(object.status())
                && (unread || GroupObject.hashOfLists(status) == object.listsHash());
        Instant emptySince = object.status().changedAt();
        boolean expires = observed.group().filter(group -> group.members() == 0).isPresent()
                && observed.reachability() == Reachability.CONNECTED
                && object.isAutoCreatedAndUnchanged()
                && !observed.hasExpectedPods()
                && emptySince != null
                && same;
        if (!expires || emptySince == null) {
            return same ? new Nothing(observed.roster().startDeadline()) : new PatchStatus(object, status, !unread);
        }
        Instant end = emptySince.plus(EXPIRY);
        return observed.now().isBefore(end) ? new Nothing(Optional.of(end)) : new Delete(object);
    }

    private static GroupStatus status(GroupObservation observed, GroupObject object) {
        GroupStatus before = object.status();
        GroupStatus.Builder status = before.toBuilder()
                .cluster(observed.cluster().toString())
                .observedGeneration(object.generation())
                .conditions(conditions(observed, object));
        observed.group()
                .ifPresent(group -> status.view(group.view())
                        .members(group.members())
                        .leader(group.leader().orElse(null))
                        .leaderToken(observed.token().orElse(null))
                        .memberIds(group.firstIds())
                        .changedAt(changedAt(object, group, observed.now())));
        status.shards(
                object.spec().shards() == null
                        ? null
                        : observed.shards().flatMap(ShardObservation::status).orElse(before.shards()));
        return GroupHealth.addTo(status.build(), observed);
    }

    /** Whether the shards have not been read yet. Their condition keeps its previous value until then. */
    private static boolean awaitsShards(GroupObservation observed, GroupObject object) {
        return object.spec().shards() != null && observed.shards().isEmpty();
    }

    /**
     * When the operator saw the view: the nodes' events don't include the time of the change, which was shortly before.
     */
    private static @Nullable Instant changedAt(GroupObject object, GroupSummary group, Instant now) {
        Instant known = object.status().changedAt();
        boolean same = Objects.equals(object.status().view(), group.view())
                && Objects.equals(object.status().members(), group.members());
        boolean neverJoined = group.view() == 0 && known == null && !object.autoCreated();
        return (same && known != null) || neverJoined ? known : now.truncatedTo(ChronoUnit.SECONDS);
    }

    private static List<Condition> conditions(GroupObservation observed, GroupObject object) {
        List<Condition> conditions = object.status().conditions();
        conditions = with(conditions, Optional.of(ready(observed, object)), GroupStatus.READY, observed, object);
        conditions = with(conditions, Optional.of(synced(observed, object)), GroupStatus.SYNCED, observed, object);
        conditions = withBinding(conditions, observed.binding(), GroupStatus.SERVICE_BOUND, observed, object);
        conditions =
                withBinding(conditions, observed.leaderBinding(), GroupStatus.LEADER_SERVICE_BOUND, observed, object);
        if (!awaitsShards(observed, object)) {
            conditions = with(
                    conditions,
                    observed.shards().map(ShardObservation::finding),
                    GroupStatus.SHARDS_OWNED,
                    observed,
                    object);
        }
        conditions = with(conditions, observed.networkBlock(), GroupStatus.NETWORK_BLOCKED, observed, object);
        return with(conditions, conflict(observed), CONFLICT, observed, object);
    }

    private static List<Condition> withBinding(
            List<Condition> conditions,
            Optional<ServiceBoundCondition> binding,
            String type,
            GroupObservation observed,
            GroupObject object) {
        return with(conditions, binding.map(found -> found.finding(type)), type, observed, object);
    }

    private static List<Condition> with(
            List<Condition> conditions,
            Optional<Finding> finding,
            String type,
            GroupObservation observed,
            GroupObject object) {
        return finding.map(found -> Conditions.with(conditions, found, object.generation(), observed.now()))
                .orElseGet(() -> conditions.stream()
                        .filter(condition -> !condition.getType().equals(type))
                        .toList());
    }

    /** The condition, if it refers to the current spec. */
    private static Optional<Finding> currentCondition(GroupObject object, String type) {
        return Objects.equals(object.status().observedGeneration(), object.generation())
                ? Conditions.find(object.status().conditions(), type)
                        .map(condition -> new Finding(
                                type,
                                Status.valueOf(condition.getStatus().toUpperCase(Locale.ROOT)),
                                condition.getReason(),
                                condition.getMessage()))
                : Optional.empty();
    }

    private static Finding ready(GroupObservation observed, GroupObject object) {
        if (observed.namespace() != NamespaceVerdict.ALLOWED) {
            return new Finding(
                    GroupStatus.READY,
                    Status.FALSE,
                    "NamespaceNotAllowed",
                    "cluster " + observed.cluster() + " does not allow namespace "
                            + observed.key().namespace());
        }
        Finding known = switch (observed.policy()) {
            case PolicyState.InForce _ ->
                new Finding(
                        GroupStatus.READY,
                        Status.TRUE,
                        "Kept",
                        "the group belongs to cluster " + observed.cluster()
                                + (object.isAutoCreatedAndUnchanged()
                                        ? "; the operator created this object, and deletes it " + EXPIRY.toMinutes()
                                                + " minutes after the last member has left"
                                        : ""));
            case PolicyState.Refused(var policy, String detail) ->
                new Finding(GroupStatus.READY, Status.FALSE, "PolicyRefused", detail);
            case PolicyState.Unknown _, PolicyState.Unreachable _ ->
                currentCondition(object, GroupStatus.READY)
                        .orElseGet(() -> new Finding(
                                GroupStatus.READY,
                                Status.UNKNOWN,
                                NODES_UNREACHABLE,
                                "the nodes of cluster " + observed.cluster() + " have not answered yet"));
        };
        return observed.reachability() == Reachability.LOST && known.status() == Status.TRUE
                ? new Finding(
                        GroupStatus.READY,
                        Status.UNKNOWN,
                        NODES_UNREACHABLE,
                        "no node of cluster " + observed.cluster() + " can be read")
                : known;
    }

    private static Finding synced(GroupObservation observed, GroupObject object) {
        Finding upToDate = new Finding(GroupStatus.SYNCED, Status.TRUE, "UpToDate", "the status is up to date");
        if (observed.reachability() == Reachability.LOST) {
            return new Finding(
                    GroupStatus.SYNCED,
                    Status.FALSE,
                    NODES_UNREACHABLE,
                    "no node of cluster " + observed.cluster() + " can be read: the status may be out of date");
        }
        return switch (observed.policy()) {
            case PolicyState.Refused(var policy, String detail) ->
                new Finding(GroupStatus.SYNCED, Status.FALSE, "PolicyRefused", detail);
            case PolicyState.InForce _ -> upToDate;
            case PolicyState.Unknown _, PolicyState.Unreachable _ ->
                currentCondition(object, GroupStatus.SYNCED)
                        .filter(finding -> !finding.reason().equals(NODES_UNREACHABLE))
                        .orElse(upToDate);
        };
    }

    private static Optional<Finding> conflict(GroupObservation observed) {
        if (observed.alsoIn().isEmpty()) {
            return Optional.empty();
        }
        String others = String.join(
                ", ", observed.alsoIn().stream().map(Object::toString).sorted().toList());
        return Optional.of(new Finding(
                CONFLICT,
                Status.TRUE,
                "AlsoInOtherCluster",
                "clusters " + others + " also have a group of this name, which is separate and not shown here"));
    }
}
