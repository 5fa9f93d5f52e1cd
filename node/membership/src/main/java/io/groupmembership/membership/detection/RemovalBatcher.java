package io.groupmembership.membership.detection;

import io.groupmembership.membership.Command.Target;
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
 * <p>The rule. After the first suspicion of a crash in a group, the leader waits until every live node has recently
 * reported that no member of that group misses its rounds. It waits no longer than the group's interval, in which the
 * rounds of all members take place, plus one tick, in which the last of them is reported. Then all suspected members
 * are removed with one command. So a new leader first waits for a report from every node. Revoked members are removed
 * at once, because nobody dies together with them.
 *
 * <p>A mass failure overloads the nodes: suspicions are late or get lost, and reports overtake them. So {@value #MANY}
 * or more suspected members wait up to one more interval: until they are as many as the reports have counted, and the
 * group has been quiet for the time in which a lost suspicion is repeated. Quiet means no new suspicion, and no missing
 * member. The count alone can be too low: the first member may be suspected before the last one has missed a round.
 *
 * <p>A proposal is repeated if its outcome was not applied and a monitor still reports a member, because proposals may
 * get lost. It is repeated for the whole group, because it may overtake the first one. Not thread-safe.
 */
public final class RemovalBatcher {
    private static final long AGAIN_NANOS = MemberMonitor.REPEAT_NANOS;
    private static final int MANY = 100;

    private static final class Held {
        private Target target;
        private final long sinceNanos;
        private long proposedNanos;
        private boolean proposed;
        private boolean told = true;

        Held(Target target, long nowNanos) {
            this.target = target;
            this.sinceNanos = nowNanos;
        }

        boolean isDueAgain(long nowNanos) {
            return proposed && told && nowNanos - proposedNanos >= AGAIN_NANOS;
        }
    }

    private record Missing(Map<GroupKey, Integer> members, long atNanos) {}

    /** The suspected members of a group whose removal has not been proposed. */
    private record Waiting(int members, long shortestNanos, long longestNanos) {
        Waiting and(Waiting other) {
            return new Waiting(
                    members + other.members,
                    Math.min(shortestNanos, other.shortestNanos),
                    Math.max(longestNanos, other.longestNanos));
        }
    }

    /** What the nodes have reported about a group since it was last cut or healthy. */
    private static final class Reported {
        private final Map<String, Integer> mostByNode = new HashMap<>();
        private long lastNanos;

        void add(String nodeId, int members, long nowNanos) {
            mostByNode.merge(nodeId, members, Math::max);
            lastNanos = nowNanos;
        }

        int members() {
            return mostByNode.values().stream().mapToInt(Integer::intValue).sum();
        }
    }

    private final ClusterTiming timing;
    private final Map<Long, Held> suspicions = new LinkedHashMap<>();
    private final Map<String, Missing> missing = new HashMap<>();
    private final Map<GroupKey, Reported> reported = new HashMap<>();

    public RemovalBatcher(ClusterTiming timing) {
        this.timing = timing;
    }

    /** A monitor reports that a member is gone. */
    public void suspected(Target target, long nowNanos) {
        Held held = suspicions.get(target.incarnation());
        if (held == null || held.target.assignmentEpoch() < target.assignmentEpoch()) {
            suspicions.put(target.incarnation(), new Held(target, nowNanos));
        } else if (held.target.assignmentEpoch() == target.assignmentEpoch()) {
            held.target = target;
            held.told = true;
        }
    }

    /** Records how many members of each group miss their rounds; a monitor reports this with each beat. */
    public void missing(String nodeId, Map<GroupKey, Integer> members, long nowNanos) {
        Missing before = missing.put(nodeId, new Missing(members, nowNanos));
        if (before != null) {
            // the last of those may have been suspected just before this report
            before.members().keySet().forEach(group -> reportedOf(group).add(nodeId, 0, nowNanos));
        }
        members.forEach((group, count) -> reportedOf(group).add(nodeId, count, nowNanos));
    }

    private Reported reportedOf(GroupKey group) {
        return reported.computeIfAbsent(group, _ -> new Reported());
    }

    /** The members to remove now. */
    public List<Target> due(MembershipState state, long nowNanos) {
        suspicions.values().removeIf(held -> !matters(held.target, state));
        Map<GroupKey, Waiting> waiting = waiting(nowNanos);
        forgetOldReports(waiting.keySet(), nowNanos);
        Set<GroupKey> complete = waiting.entrySet().stream()
                .filter(group -> isComplete(group.getKey(), group.getValue(), state, nowNanos))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        reported.keySet().removeAll(complete);
        Set<GroupKey> again = suspicions.values().stream()
                .filter(held -> held.isDueAgain(nowNanos))
                .map(held -> held.target.group())
                .collect(Collectors.toSet());
        List<Target> due = new ArrayList<>();
        for (Held held : suspicions.values()) {
            GroupKey group = held.target.group();
            if (held.proposed ? again.contains(group) : !isCrash(held) || complete.contains(group)) {
                held.proposed = true;
                held.told = false;
                held.proposedNanos = nowNanos;
                due.add(held.target);
            }
        }
        return due;
    }

    private static boolean isCrash(Held held) {
        return held.target.reason() == LeaveReason.CRASHED;
    }

    private Map<GroupKey, Waiting> waiting(long nowNanos) {
        Map<GroupKey, Waiting> waiting = new HashMap<>();
        for (Held held : suspicions.values()) {
            if (!held.proposed && isCrash(held)) {
                long nanos = nowNanos - held.sinceNanos;
                waiting.merge(held.target.group(), new Waiting(1, nanos, nanos), Waiting::and);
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

    private boolean mayGrow(GroupKey group, Waiting waiting, long nowNanos) {
        long quietNanos = AGAIN_NANOS + timing.tickNanos();
        Reported reports = reported.get(group);
        return waiting.shortestNanos() < quietNanos
                || (reports != null
                        && (waiting.members() < reports.members() || nowNanos - reports.lastNanos < quietNanos));
    }

    private boolean isComplete(GroupKey group, Waiting waiting, MembershipState state, long nowNanos) {
        long intervalNanos = state.policy(group).slowest().intervalMillis() * 1_000_000L;
        long waitedNanos = waiting.longestNanos() - timing.tickNanos();
        if (waiting.members() >= MANY && mayGrow(group, waiting, nowNanos)) {
            return waitedNanos >= 2 * intervalNanos;
        }
        return waitedNanos >= intervalNanos
                || state.nodes().stream()
                        .filter(NodeRecord::live)
                        .map(node -> missing.get(node.nodeId()))
                        .allMatch(report -> report != null && !report.members().containsKey(group));
    }

    private static boolean matters(Target target, MembershipState state) {
        Optional<Member> member = state.member(target.group(), target.memberId());
        return member.isPresent()
                && member.get().incarnation() == target.incarnation()
                && member.get().assignmentEpoch() == target.assignmentEpoch();
    }
}
