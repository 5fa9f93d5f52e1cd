package io.groupmembership.operator.group;

import io.fabric8.kubernetes.api.model.Condition;
import io.groupmembership.crds.Conditions;
import io.groupmembership.crds.Conditions.Finding;
import io.groupmembership.crds.Conditions.Status;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.group.GroupFacts.NamespaceVerdict;
import io.groupmembership.operator.group.GroupFacts.Reach;
import io.groupmembership.operator.group.follow.GroupSummary;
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
 *   <li>A group with members or pods but no object gets one with an empty spec, if the namespace allows it and {@link
 *       GroupCreation} agrees.
 *   <li>The object belongs to the cluster in its spec. Without one, the first cluster with members or pods claims it in the
 *       status, and passes it on once only another cluster has members. Groups of other clusters with the same name are
 *       not mirrored, which the object's own cluster reports in the condition {@value #CONFLICT}.
 *   <li>Its status is what the nodes last reported. While the nodes can't be read, the status stays as it is,
 *       but Synced becomes false, and {@link GroupHealth} claims nothing.
 *   <li>If the operator created it and nobody has changed it, it is deleted after being empty for {@link #EXPIRY} if it has no pods, or
 *       if its cluster does not allow the namespace.
 * </ul>
 */
sealed interface GroupStatusDecision {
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

    /** @param lookAgain when something may become due without an event */
    record Nothing(Optional<Instant> lookAgain) implements GroupStatusDecision {
        static final Nothing AT_ALL = new Nothing(Optional.empty());
    }

    /** The group has members but no object. */
    record NotMirrored(Reason reason) implements GroupStatusDecision {
        enum Reason {
            OTHER_CLUSTER,
            NAMESPACE_NOT_ALLOWED,
            NAMESPACE_MISSING
        }
    }

    static GroupStatusDecision of(GroupFacts facts) {
        boolean inhabited = facts.group().filter(group -> group.members() > 0).isPresent();
        if (facts.object().isEmpty()) {
            boolean wanted = inhabited || (facts.awaited() && facts.namespace() == NamespaceVerdict.ALLOWED);
            return wanted ? creation(facts) : Nothing.AT_ALL;
        }
        GroupObject object = facts.object().get();
        if (object.beingDeleted()) {
            return Nothing.AT_ALL;
        }
        if (object.cluster().isEmpty()) {
            return (inhabited || facts.awaited()) && facts.namespace() == NamespaceVerdict.ALLOWED
                    ? new Claim(object, facts.cluster())
                    : Nothing.AT_ALL;
        }
        if (!object.cluster().get().equals(facts.cluster())) {
            return inhabited ? new NotMirrored(NotMirrored.Reason.OTHER_CLUSTER) : Nothing.AT_ALL;
        }
        if (object.hasOldLabel()) {
            return new DropOldLabel(object);
        }
        if (object.isNobodys() && facts.namespace() == NamespaceVerdict.NOT_ALLOWED) {
            return new Delete(object);
        }
        boolean deserted = facts.group().isPresent() && !inhabited && facts.reach() == Reach.CONNECTED;
        if (deserted && object.spec().clusterRef() == null && !facts.alsoIn().isEmpty()) {
            return new Claim(object, Collections.min(facts.alsoIn()));
        }
        return ofOwn(facts, object);
    }

    private static GroupStatusDecision creation(GroupFacts facts) {
        return switch (facts.namespace()) {
            case ALLOWED ->
                facts.now().isBefore(facts.createAt()) ? new Nothing(Optional.of(facts.createAt())) : new Create();
            case NOT_ALLOWED -> new NotMirrored(NotMirrored.Reason.NAMESPACE_NOT_ALLOWED);
            case MISSING -> new NotMirrored(NotMirrored.Reason.NAMESPACE_MISSING);
        };
    }

    private static GroupStatusDecision ofOwn(GroupFacts facts, GroupObject object) {
        boolean unread = facts.group().isEmpty();
        boolean policyPending = facts.policy().isPending()
                && facts.namespace() == NamespaceVerdict.ALLOWED
                && told(object, GroupStatus.READY).isEmpty();
        if (facts.reach() != Reach.LOST && (unread || policyPending)) {
            // details follow soon
            return Nothing.AT_ALL;
        }
        GroupStatus status = status(facts, object);
        boolean same = GroupObject.withoutLists(status).equals(object.status())
                && (unread || GroupObject.hashOfLists(status) == object.listsHash());
        Instant emptySince = object.status().changedAt();
        boolean expires = facts.group().filter(group -> group.members() == 0).isPresent()
                && facts.reach() == Reach.CONNECTED
                && object.isNobodys()
                && !facts.awaited()
                && emptySince != null
                && same;
        if (!expires || emptySince == null) {
            return same ? Nothing.AT_ALL : new PatchStatus(object, status, !unread);
        }
        Instant end = emptySince.plus(EXPIRY);
        return facts.now().isBefore(end) ? new Nothing(Optional.of(end)) : new Delete(object);
    }

    private static GroupStatus status(GroupFacts facts, GroupObject object) {
        GroupStatus before = object.status();
        GroupStatus.Builder status = before.toBuilder()
                .cluster(facts.cluster().toString())
                .observedGeneration(object.generation())
                .conditions(conditions(facts, object));
        facts.group()
                .ifPresent(group -> status.view(group.view())
                        .members(group.members())
                        .leader(group.leader().orElse(null))
                        .leaderToken(facts.token().orElse(null))
                        .memberIds(group.firstIds())
                        .changedAt(changedAt(object, group, facts.now())));
        status.shards(
                object.spec().shards() == null
                        ? null
                        : facts.shards().flatMap(ShardsSeen::status).orElse(before.shards()));
        return GroupHealth.addTo(status.build(), facts);
    }

    /** Meanwhile the status says what it said before. */
    private static boolean awaitsShards(GroupFacts facts, GroupObject object) {
        return object.spec().shards() != null && facts.shards().isEmpty();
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

    private static List<Condition> conditions(GroupFacts facts, GroupObject object) {
        List<Condition> conditions = object.status().conditions();
        conditions = with(conditions, Optional.of(ready(facts, object)), GroupStatus.READY, facts, object);
        conditions = with(conditions, Optional.of(synced(facts, object)), GroupStatus.SYNCED, facts, object);
        conditions = withBinding(conditions, facts.binding(), GroupStatus.SERVICE_BOUND, facts, object);
        conditions = withBinding(conditions, facts.leaderBinding(), GroupStatus.LEADER_SERVICE_BOUND, facts, object);
        if (!awaitsShards(facts, object)) {
            conditions =
                    with(conditions, facts.shards().map(ShardsSeen::finding), GroupStatus.SHARDS_OWNED, facts, object);
        }
        conditions = with(conditions, facts.blockage(), GroupStatus.NETWORK_BLOCKED, facts, object);
        return with(conditions, conflict(facts), CONFLICT, facts, object);
    }

    private static List<Condition> withBinding(
            List<Condition> conditions,
            Optional<ServiceBinding> binding,
            String type,
            GroupFacts facts,
            GroupObject object) {
        return with(conditions, binding.map(found -> found.finding(type)), type, facts, object);
    }

    private static List<Condition> with(
            List<Condition> conditions, Optional<Finding> finding, String type, GroupFacts facts, GroupObject object) {
        return finding.map(found -> Conditions.with(conditions, found, object.generation(), facts.now()))
                .orElseGet(() -> conditions.stream()
                        .filter(condition -> !condition.getType().equals(type))
                        .toList());
    }

    /** The condition, if it refers to the current spec. */
    private static Optional<Finding> told(GroupObject object, String type) {
        return Objects.equals(object.status().observedGeneration(), object.generation())
                ? Conditions.find(object.status().conditions(), type)
                        .map(condition -> new Finding(
                                type,
                                Status.valueOf(condition.getStatus().toUpperCase(Locale.ROOT)),
                                condition.getReason(),
                                condition.getMessage()))
                : Optional.empty();
    }

    private static Finding ready(GroupFacts facts, GroupObject object) {
        if (facts.namespace() != NamespaceVerdict.ALLOWED) {
            return new Finding(
                    GroupStatus.READY,
                    Status.FALSE,
                    "NamespaceNotAllowed",
                    "cluster " + facts.cluster() + " does not allow namespace "
                            + facts.key().namespace());
        }
        return switch (facts.policy()) {
            case PolicyState.InForce _ ->
                new Finding(
                        GroupStatus.READY,
                        Status.TRUE,
                        "Kept",
                        "the group belongs to cluster " + facts.cluster()
                                + (object.isNobodys()
                                        ? "; the operator created this object, and deletes it " + EXPIRY.toMinutes()
                                                + " minutes after the last member has left"
                                        : ""));
            case PolicyState.Refused(var policy, String detail) ->
                new Finding(GroupStatus.READY, Status.FALSE, "PolicyRefused", detail);
            case PolicyState.Unknown _, PolicyState.Unreachable _ ->
                told(object, GroupStatus.READY)
                        .orElseGet(() -> new Finding(
                                GroupStatus.READY,
                                Status.UNKNOWN,
                                NODES_UNREACHABLE,
                                "the nodes of cluster " + facts.cluster() + " have not answered yet"));
        };
    }

    private static Finding synced(GroupFacts facts, GroupObject object) {
        Finding upToDate = new Finding(GroupStatus.SYNCED, Status.TRUE, "UpToDate", "the status is up to date");
        if (facts.reach() == Reach.LOST) {
            return new Finding(
                    GroupStatus.SYNCED,
                    Status.FALSE,
                    NODES_UNREACHABLE,
                    "no node of cluster " + facts.cluster() + " can be read: the status may be out of date");
        }
        return switch (facts.policy()) {
            case PolicyState.Refused(var policy, String detail) ->
                new Finding(GroupStatus.SYNCED, Status.FALSE, "PolicyRefused", detail);
            case PolicyState.InForce _ -> upToDate;
            case PolicyState.Unknown _, PolicyState.Unreachable _ ->
                told(object, GroupStatus.SYNCED)
                        .filter(finding -> !finding.reason().equals(NODES_UNREACHABLE))
                        .orElse(upToDate);
        };
    }

    private static Optional<Finding> conflict(GroupFacts facts) {
        if (facts.alsoIn().isEmpty()) {
            return Optional.empty();
        }
        String others = String.join(
                ", ", facts.alsoIn().stream().map(Object::toString).sorted().toList());
        return Optional.of(new Finding(
                CONFLICT,
                Status.TRUE,
                "AlsoInOtherCluster",
                "clusters " + others + " also have a group of this name, which is separate and not shown here"));
    }
}
