package io.groupmembership.operator.group.status;

import io.groupmembership.operator.group.follow.GroupKey;
import io.groupmembership.operator.group.follow.MirroredMember;
import io.groupmembership.operator.pod.PodCache;
import io.groupmembership.operator.pod.PodInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Decides when a group's object may be created. Helm and Velero don't overwrite an object that exists, so the operator
 * waits while the user's own may still come, and creates none for an application that is being uninstalled.
 */
final class GroupCreationDelay {
    /** Time for the pods of an uninstalled chart to be deleted too, or for the user to create the object. */
    static final Duration AFTER_DELETION = Duration.ofSeconds(30);

    /** A restore creates pods before custom resources. */
    static final Duration AFTER_RESTORE = Duration.ofMinutes(2);

    /** How long a pod must be out before its group gets an object without any member. */
    static final Duration AFTER_FIRST_POD = Duration.ofSeconds(30);

    private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(10);

    private final PodCache pods;
    private final Map<GroupKey, Instant> blockedUntil = new ConcurrentHashMap<>();

    GroupCreationDelay(PodCache pods) {
        this.pods = pods;
    }

    void onDeleted(GroupKey group, Instant now) {
        blockedUntil.values().removeIf(now::isAfter);
        blockedUntil.put(group, now.plus(AFTER_DELETION));
    }

    /**
     * Returns {@code now} if the object may be created, and otherwise when to ask again.
     *
     * @param awaited the pods that should be members
     */
    Instant earliest(GroupKey group, List<MirroredMember> members, List<PodInfo> awaited, Instant now) {
        Instant needed = members.stream().allMatch(this::isLeaving)
                ? awaited.stream()
                        .map(pod -> pod.status().createdAt().plus(AFTER_FIRST_POD))
                        .min(Comparator.naturalOrder())
                        .orElse(now.plus(RECHECK_INTERVAL))
                : now;
        Stream<Instant> restores = Stream.concat(
                        members.stream().flatMap(member -> pod(member).stream()), awaited.stream())
                .flatMap(pod -> pod.status().restoredAt().stream())
                .map(at -> at.plus(AFTER_RESTORE));
        return Stream.concat(restores, Stream.of(now, needed, blockedUntil.getOrDefault(group, now)))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /**
     * Whether the member's pod is being deleted, or is gone. A missing pod counts only if the member has a run, because
     * other members need not be labelled pods.
     */
    private boolean isLeaving(MirroredMember member) {
        return pod(member).map(pod -> pod.status().terminating()).orElse(member.run() != 0);
    }

    private Optional<PodInfo> pod(MirroredMember member) {
        return member.podUid().flatMap(pods::byUid);
    }
}
