package io.groupmembership.node.recent;

import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.availability.GroupDiagnosis;
import io.groupmembership.membership.availability.UnavailableMembers.Report;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.protocol.api.GroupProblems.GroupProblem;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Runs the {@link GroupDiagnosis} of groups, and remembers since when each has had its problem. Thread-safe; it blocks.
 */
@Singleton
public class GroupProblemTracker {

    /** However many clients ask, all groups are scanned at most this often. */
    private static final long MIN_SCAN_INTERVAL_NANOS = 500_000_000;

    /**
     * Identifies a problem across scans. For the lead it ignores the reason, so that leaders that fail in turn count as
     * one outage.
     */
    private record Key(String namespace, String group, String severity, String kind) {
        static Key of(GroupProblem one) {
            return new Key(
                    one.namespace(),
                    one.group(),
                    one.severity(),
                    one.work().equals(GroupProblem.LEAD) ? one.work() : one.reason());
        }
    }

    private final Replica replica;
    private final AvailabilityTracker tracker;
    private volatile Map<Key, String> since = Map.of();
    private List<GroupProblem> all = List.of();
    private long scannedNanos = System.nanoTime() - MIN_SCAN_INTERVAL_NANOS;

    GroupProblemTracker(Replica replica, AvailabilityTracker tracker) {
        this.replica = replica;
        this.tracker = tracker;
    }

    /**
     * Returns all problems: critical ones first, and then the oldest. It reads group by group, so that log entries can
     * be applied in between.
     */
    public synchronized List<GroupProblem> all() {
        if (System.nanoTime() - scannedNanos >= MIN_SCAN_INTERVAL_NANOS) {
            Map<Long, Report> reports = replica.read(this::reports);
            all = replica.read(MembershipState::groups).stream()
                    .flatMap(group -> replica.read(state -> of(state, group.group(), reports)).stream())
                    .sorted(Comparator.comparing(
                                    (GroupProblem one) -> !one.severity().equals(GroupProblem.CRITICAL))
                            .thenComparing(GroupProblem::since))
                    .toList();
            since = all.stream().collect(Collectors.toMap(Key::of, GroupProblem::since));
            scannedNanos = System.nanoTime();
        }
        return all;
    }

    public List<GroupProblem> of(MembershipState state, GroupKey group) {
        return of(state, group, reports(state));
    }

    private List<GroupProblem> of(MembershipState state, GroupKey group, Map<Long, Report> reports) {
        return new GroupDiagnosis(
                        state,
                        group,
                        reports,
                        System.nanoTime(),
                        System.currentTimeMillis(),
                        seconds -> Instant.ofEpochSecond(seconds).toString())
                .problems().stream()
                        .map(one -> one.withSince(since.getOrDefault(Key.of(one), one.since())))
                        .toList();
    }

    private Map<Long, Report> reports(MembershipState state) {
        return tracker.reportedMembers(state, System.nanoTime()).stream()
                .collect(Collectors.toMap(one -> one.member().incarnation(), one -> one));
    }
}
