package io.groupmembership.operator.group.trial;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * How well a group's leaders have served, as far as this operator has seen. A new operator starts its waits again.
 *
 * @param knownSince since when the nodes have been followed without a break
 * @param token the leader's; 0 if there is none
 * @param changedAt when the group's service last began or ended
 * @param unreadyLeaders how many leaders were unready for some time when they lost the lead, since one last served for
 *     long
 */
record LeaderReadinessHistory(
        Instant knownSince,
        long token,
        Instant leadsSince,
        boolean serves,
        Instant changedAt,
        int unreadyLeaders,
        Set<UUID> podUids,
        Instant podsChangedAt) {
    private static final Duration UNREADY_TIME = Duration.ofSeconds(10);
    private static final Duration RECOVERY_TIME = Duration.ofMinutes(5);
    private static final int MAX_DOUBLINGS = 6;

    static LeaderReadinessHistory from(Instant now) {
        return new LeaderReadinessHistory(now, 0, now, false, now, 0, Set.of(), now);
    }

    static Duration doubled(Duration time, int times) {
        return time.multipliedBy(1L << Math.clamp(times, 0, MAX_DOUBLINGS));
    }

    LeaderReadinessHistory next(List<LeaderCandidate> pods, Instant now) {
        long present = pods.stream()
                .filter(LeaderCandidate::leads)
                .mapToLong(LeaderCandidate::token)
                .findFirst()
                .orElse(0);
        boolean servesNow = pods.stream().anyMatch(LeaderCandidate::serves);
        boolean wasReplaced = present != token && token != 0 && isUnservedFor(UNREADY_TIME, leadsSince, now);
        Set<UUID> uids = pods.stream().map(candidate -> candidate.pod().uid()).collect(Collectors.toSet());
        boolean hasRecovered = serves && !now.isBefore(changedAt.plus(RECOVERY_TIME));
        return new LeaderReadinessHistory(
                knownSince,
                present,
                present == token ? leadsSince : now,
                servesNow,
                servesNow == serves ? changedAt : now,
                hasRecovered ? 0 : unreadyLeaders + (wasReplaced ? 1 : 0),
                uids,
                uids.equals(podUids) ? podsChangedAt : now);
    }

    /**
     * Whether the group has had no ready leader for this long.
     *
     * @param from earlier time does not count
     */
    boolean isUnservedFor(Duration time, Instant from, Instant now) {
        return !serves && !now.isBefore(changedAt.plus(time)) && !now.isBefore(from.plus(time));
    }

    /**
     * Whether the leader has been unready for too long: 10 s if it was ready before, and otherwise its start timeout.
     * The time doubles after each unready leader.
     */
    boolean staysUnready(Duration startTimeout, Instant now) {
        return isUnservedFor(
                doubled(changedAt.isAfter(leadsSince) ? UNREADY_TIME : startTimeout, unreadyLeaders), leadsSince, now);
    }
}
