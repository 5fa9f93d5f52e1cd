package io.groupmembership.operator.group;

import io.groupmembership.crds.Group;
import io.groupmembership.crds.GroupStatus;
import io.groupmembership.operator.group.GroupFacts.Reach;
import io.groupmembership.operator.group.WriteScheduler.Outcome;
import io.groupmembership.operator.group.WriteScheduler.Turn;
import io.groupmembership.operator.group.follow.ClusterFollower;
import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.GroupSummary;
import io.groupmembership.operator.kubernetes.ClusterKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/** Carries out the {@link GroupStatusDecision} of each group. */
final class StatusWork implements WriteScheduler.Work<GroupKey> {
    private static final Logger LOG = Logger.getLogger(StatusWork.class);

    private final MirroredCluster cluster;
    private final GroupObjects objects;
    private final ClusterFollower follower;
    private final Supplier<Reach> reach;
    private final PolicyWork policies;
    private final ShardWork shards;
    private final SliceWork slices;
    private final GroupWriter writer;
    private final GroupCreation creation;
    private final MirrorMetrics metrics;
    private final InstantSource clock;
    private final ConcurrentMap<GroupKey, GroupStatusDecision.NotMirrored.Reason> notMirrored =
            new ConcurrentHashMap<>();

    StatusWork(
            MirroredCluster cluster,
            GroupObjects objects,
            ClusterFollower follower,
            Supplier<Reach> reach,
            PolicyWork policies,
            ShardWork shards,
            SliceWork slices,
            GroupWriter writer,
            MirrorMetrics metrics,
            InstantSource clock) {
        this.cluster = cluster;
        this.objects = objects;
        this.follower = follower;
        this.reach = reach;
        this.policies = policies;
        this.shards = shards;
        this.slices = slices;
        this.writer = writer;
        this.creation = new GroupCreation(objects.pods());
        this.metrics = metrics;
        this.clock = clock;
    }

    /** How many groups have members but no object. */
    int notMirrored() {
        return notMirrored.size();
    }

    /** A group's object was deleted. */
    void deleted(GroupKey key) {
        creation.deleted(key, clock.instant());
    }

    @Override
    public Turn decide(GroupKey key) {
        Instant now = clock.instant();
        GroupStatusDecision decision = GroupStatusDecision.of(facts(key, now));
        remember(key, decision);
        return switch (decision) {
            case GroupStatusDecision.Create() -> new Turn.Write(() -> create(key));
            case GroupStatusDecision.Claim(GroupObject object, ClusterKey by) ->
                new Turn.Write(() -> claim(object, by));
            case GroupStatusDecision.DropOldLabel(GroupObject object) -> new Turn.Write(() -> dropOldLabel(object));
            case GroupStatusDecision.PatchStatus(GroupObject object, GroupStatus status, boolean idsAreKnown) ->
                new Turn.Write(() -> write(object, status, idsAreKnown));
            case GroupStatusDecision.Delete(GroupObject object) -> new Turn.Write(() -> delete(object));
            case GroupStatusDecision.Nothing(Optional<Instant> lookAgain) ->
                new Turn.Nothing(lookAgain.map(at -> Duration.between(now, at)));
            case GroupStatusDecision.NotMirrored(var reason) -> Turn.Nothing.AT_ALL;
        };
    }

    private GroupFacts facts(GroupKey key, Instant now) {
        Optional<GroupObject> object = objects.group(key);
        Optional<GroupSummary> group = follower.read(groups -> groups.isComplete()
                ? Optional.of(groups.summary(key, GroupStatus.MAX_MEMBER_IDS).orElse(GroupSummary.NONE))
                : Optional.empty());
        return new GroupFacts(
                cluster.key(),
                key,
                group,
                reach.get(),
                object,
                objects.verdict(key.namespace(), cluster.resource()),
                object.map(policies::state).orElseGet(PolicyState.Unknown::new),
                object.flatMap(named -> named.service().map(service -> slices.binding(named, service))),
                object.flatMap(named -> named.leaderService().map(service -> slices.binding(named, service))),
                object.flatMap(shards::seen),
                List.copyOf(objects.alsoIn(key)),
                object.isPresent() ? now : creation.earliest(key, follower.read(groups -> groups.members(key)), now),
                now);
    }

    private void remember(GroupKey key, GroupStatusDecision decision) {
        boolean elsewhere = false;
        if (decision instanceof GroupStatusDecision.NotMirrored(var reason)) {
            elsewhere = reason == GroupStatusDecision.NotMirrored.Reason.OTHER_CLUSTER;
            if (notMirrored.put(key, reason) != reason) {
                LOG.infof("group %s of %s has no object: %s", key, cluster.key(), reason);
            }
        } else {
            notMirrored.remove(key);
        }
        objects.setAlsoIn(key, cluster.key(), elsewhere);
    }

    /** Withdraws the report that this cluster has members in other clusters' groups. */
    void withdraw() {
        ClusterKey own = cluster.key();
        notMirrored.keySet().forEach(key -> objects.setAlsoIn(key, own, false));
        notMirrored.clear();
    }

    private Outcome create(GroupKey key) {
        Optional<Group> created = metrics.counted("group-create", () -> writer.create(key));
        created.ifPresent(objects.groups()::wrote);
        return created.isPresent() ? Outcome.DUE : Outcome.DONE;
    }

    private Outcome claim(GroupObject object, ClusterKey by) {
        Optional<Group> claimed = metrics.counted("group-claim", () -> writer.claim(object, by));
        claimed.ifPresent(objects.groups()::wrote);
        return claimed.isPresent() ? Outcome.DUE : Outcome.AGAIN;
    }

    private Outcome dropOldLabel(GroupObject object) {
        objects.groups().wrote(metrics.counted("group-label", () -> writer.dropOldLabel(object)));
        return Outcome.DUE;
    }

    private Outcome write(GroupObject object, GroupStatus status, boolean idsAreKnown) {
        metrics.counted("group-status", () -> writer.applyStatus(object, status, idsAreKnown))
                .ifPresent(objects.groups()::wrote);
        return Outcome.DONE;
    }

    private Outcome delete(GroupObject object) {
        metrics.counted("group-delete", () -> {
            writer.delete(object);
            return true;
        });
        return Outcome.DONE;
    }
}
