package io.groupmembership.membership.detection;

import io.groupmembership.membership.Command.Removal;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.state.MembershipState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Collects suspicions on the leader, so that members that die together are removed in one view.
 *
 * <p>After the first suspicion of a crash in a group, the leader waits until every live node has recently reported that
 * no member of that group misses its rounds. It waits no longer than the group's interval, in which the rounds of all
 * members take place, plus one tick, in which the last of them is reported. Then all suspected members are removed with
 * one command. So a new leader first waits for a report from every node. Revoked members are removed at once, because
 * nobody dies together with them.
 *
 * <p>A mass failure overloads the nodes: suspicions are late or get lost, and reports overtake them. So
 * {@value #MASS_FAILURE_MEMBERS} or more suspected members wait up to one more interval: until they are as many as the
 * reports have counted, and the group has been quiet for the time in which a lost suspicion is repeated. Quiet means no
 * new suspicion, and no missing member. The count alone can be too low: the first member may be suspected before the
 * last one has missed a round.
 *
 * <p>A proposal is retried if its outcome was not applied and a monitor still reports a member, because proposals may
 * get lost. It is retried for the whole group, because it may overtake the first one. Not thread-safe.
 */
public final class RemovalBatcher {
    private static final long RETRY_NANOS = MemberMonitor.RETRY_NANOS;
    private static final int MASS_FAILURE_MEMBERS = 100;

    private static final class Suspicion {
        private Removal target;
        private final long sinceNanos;
        private long proposedNanos;
        private boolean proposed;
        private boolean reportedSinceProposal = true;

        Suspicion(Removal target, long nowNanos) {
            this.target = target;
            this.sinceNanos = nowNanos;
        }

        boolean isRetryDue(long nowNanos) {
            return proposed && reportedSinceProposal && nowNanos - proposedNanos >= RETRY_NANOS;
        }
    }

    private record MissingReport(Map<GroupKey, Integer> members, long atNanos) {}

    /** The suspected members of a group whose removal has not been proposed. */
    private record PendingBatch(int members, long shortestNanos, long longestNanos) {
        PendingBatch and(PendingBatch other) {
            return new PendingBatch(
                    members + other.members,
                    Math.min(shortestNanos, other.shortestNanos),
                    Math.max(longestNanos, other.longestNanos));
        }
    }

    /** What the nodes have reported about a group since its last batch of removals, or since it was last healthy. */
    private static final class GroupReports {
        private final Map<String, Integer> maxByNode = new HashMap<>();
        private long lastNanos;

        void add(String nodeId, int members, long nowNanos) {
            maxByNode.merge(nodeId, members, Math::max);
            lastNanos = nowNanos;
        }

        int members() {
            return maxByNode.values().stream().mapToInt(Integer::intValue).sum();
        }
    }

    private final ClusterTiming timing;
    private final Map<Long, Suspicion> suspicions = new LinkedHashMap<>();
    private final Map<String, MissingReport> missing = new HashMap<>();
    private final Map<GroupKey, GroupReports> reported = new HashMap<>();

    public RemovalBatcher(ClusterTiming timing) {
        this.timing = timing;
    }

    /** A monitor reports that a member is gone. */
    public void onSuspicion(Removal target, long nowNanos) {
        Suspicion suspicion = suspicions.get(target.incarnation());
        if (suspicion == null || suspicion.target.assignmentEpoch() < target.assignmentEpoch()) {
            suspicions.put(target.incarnation(), new Suspicion(target, nowNanos));
        } else if (suspicion.target.assignmentEpoch() == target.assignmentEpoch()) {
            suspicion.target = target;
            suspicion.reportedSinceProposal = true;
        }
    }

    /** Records how many members of each group miss their rounds; a monitor reports this with each beat. */
    public void onMissingReport(String nodeId, Map<GroupKey, Integer> members, long nowNanos) {
        MissingReport before = missing.put(nodeId, new MissingReport(members, nowNanos));
        if (before != null) {
            // the last missing member of the previous report may have been suspected just before this one
            before.members().keySet().forEach(group -> reportedOf(group).add(nodeId, 0, nowNanos));
        }
        members.forEach((group, count) -> reportedOf(group).add(nodeId, count, nowNanos));
    }

    private GroupReports reportedOf(GroupKey group) {
        return reported.computeIfAbsent(group, _ -> new GroupReports());
    }

    /** Returns the members to remove now, and marks them as proposed. */
    public List<Removal> takeDue(MembershipState state, long nowNanos) {
        suspicions.values().removeIf(suspicion -> !isCurrent(suspicion.target, state));
        Map<GroupKey, PendingBatch> waiting = waiting(nowNanos);
        forgetOldReports(waiting.keySet(), nowNanos);
        Set<GroupKey> complete = waiting.entrySet().stream()
                .filter(group -> isComplete(group.getKey(), group.getValue(), state, nowNanos))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        reported.keySet().removeAll(complete);
        Set<GroupKey> retried = suspicions.values().stream()
                .filter(suspicion -> suspicion.isRetryDue(nowNanos))
                .map(suspicion -> suspicion.target.group())
                .collect(Collectors.toSet());
        List<Removal> due = new ArrayList<>();
        for (Suspicion suspicion : suspicions.values()) {
            GroupKey group = suspicion.target.group();
            if (suspicion.proposed ? retried.contains(group) : !isCrash(suspicion) || complete.contains(group)) {
                suspicion.proposed = true;
                suspicion.reportedSinceProposal = false;
                suspicion.proposedNanos = nowNanos;
                due.add(suspicion.target);
            }
        }
        return due;
    }

    private static boolean isCrash(Suspicion suspicion) {
        return suspicion.target.reason() == LeaveReason.CRASHED;
    }

    private Map<GroupKey, PendingBatch> waiting(long nowNanos) {
        Map<GroupKey, PendingBatch> waiting = new HashMap<>();
        for (Suspicion suspicion : suspicions.values()) {
            if (!suspicion.proposed && isCrash(suspicion)) {
                long nanos = nowNanos - suspicion.sinceNanos;
                waiting.merge(suspicion.target.group(), new PendingBatch(1, nanos, nanos), PendingBatch::and);
            }
        }
        return waiting;
    }

    private void forgetOldReports(Set<GroupKey> waiting, long nowNanos) {
        missing.values().removeIf(report -> nowNanos - report.atNanos() >= timing.nodeTimeoutNanos());
        Set<GroupKey> unhealthy = new HashSet<>(waiting);
        missing.values().forEach(report -> unhealthy.addAll(report.members().keySet()));
        reported.keySet().retainAll(unhealthy);
    }

    private boolean mayGrow(GroupKey group, PendingBatch waiting, long nowNanos) {
        long quietNanos = RETRY_NANOS + timing.tickNanos();
        GroupReports reports = reported.get(group);
        return waiting.shortestNanos() < quietNanos
                || (reports != null
                        && (waiting.members() < reports.members() || nowNanos - reports.lastNanos < quietNanos));
    }

    private boolean isComplete(GroupKey group, PendingBatch waiting, MembershipState state, long nowNanos) {
        long intervalNanos = state.policy(group).singleSeatFallback().intervalMillis() * 1_000_000L;
        long waitedNanos = waiting.longestNanos() - timing.tickNanos();
        if (waiting.members() >= MASS_FAILURE_MEMBERS && mayGrow(group, waiting, nowNanos)) {
            return waitedNanos >= 2 * intervalNanos;
        }
        return waitedNanos >= intervalNanos
                || state.nodes().stream()
                        .filter(NodeRecord::live)
                        .map(node -> missing.get(node.nodeId()))
                        .allMatch(report -> report != null && !report.members().containsKey(group));
    }

    private static boolean isCurrent(Removal target, MembershipState state) {
        Optional<Member> member = state.member(target.group(), target.memberId());
        return member.isPresent()
                && member.get().incarnation() == target.incarnation()
                && member.get().assignmentEpoch() == target.assignmentEpoch();
    }
}
