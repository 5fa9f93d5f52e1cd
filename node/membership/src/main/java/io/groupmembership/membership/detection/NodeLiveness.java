package io.groupmembership.membership.detection;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.NodeRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Tracks which nodes are alive, from the beats that the leader receives.
 *
 * <p>A beat counts if its node is in the configuration and has applied everything that was committed a node timeout
 * ago: a node that no longer receives the log would act on an old state. Valid beats are added to the next tick. A live
 * node without a valid beat for the node timeout is declared down. This is safe even if the node still works, because a
 * new monitor of its members waits until the node's lease has expired.
 *
 * <p>Each return of a node moves members to it, and a new monitor has to wait before it may suspect anyone. So if a
 * node returns again soon after its last return, its beats only count once it has been heard without a break for as
 * long as a takeover and a removal take. They count at once if the other live nodes are not a majority.
 *
 * <p>A leader that is new, or was paused, has heard nothing yet: all timeouts start again. But it knows which nodes
 * keep returning ({@link NodeFlapHistory}). It forgives one return under earlier leaders, as in a rolling restart, and
 * makes a node wait after two. Not thread-safe.
 */
public class NodeLiveness {
    private static final int PAUSE_TICKS = 4;

    /**
     * Longer leases count as this long, so that one group's long lease does not keep a node without members for
     * minutes.
     */
    private static final long MAX_LEASE_NANOS = 30_000_000_000L;

    private record Committed(long index, long atNanos) {}

    /** A period in which a node's process was heard without a break. */
    private record BeatStreak(long bootId, long sinceNanos, long lastNanos) {}

    /** When a node last came back, and when the streak of beats began that allowed it to. */
    private record Return(long streakSinceNanos, long atNanos) {}

    private final ClusterTiming timing;
    private final NodeFlapHistory flapHistory;
    private final Map<String, Long> heardNanos = new HashMap<>();
    private final Map<String, Command.Beat> validBeats = new HashMap<>();
    private final Map<String, BeatStreak> streaks = new HashMap<>();
    private final Map<String, Return> returns = new HashMap<>();
    private final ArrayDeque<Committed> committed = new ArrayDeque<>();
    private long requiredIndex = -1;
    private long sinceNanos;
    private long lastCallNanos;
    private long tickNanos;
    private int configuredNodes;

    public NodeLiveness(ClusterTiming timing, NodeFlapHistory flapHistory, long nowNanos) {
        this.timing = timing;
        this.flapHistory = flapHistory;
        this.sinceNanos = nowNanos;
        this.lastCallNanos = nowNanos;
        this.tickNanos = nowNanos - timing.tickNanos();
    }

    public void onBeat(Command.Beat beat, Set<String> configured, long nowNanos) {
        configuredNodes = configured.size();
        if (isValid(beat, configured)) {
            BeatStreak before = streaks.get(beat.nodeId());
            long streakSinceNanos = before != null
                            && before.bootId() == beat.bootId()
                            && nowNanos - before.lastNanos() <= timing.nodeTimeoutNanos()
                    ? before.sinceNanos()
                    : nowNanos;
            streaks.put(beat.nodeId(), new BeatStreak(beat.bootId(), streakSinceNanos, nowNanos));
            validBeats.put(beat.nodeId(), beat);
        }
    }

    boolean isValid(Command.Beat beat, Set<String> configured) {
        return configured.contains(beat.nodeId()) && beat.appliedIndex() >= requiredIndex;
    }

    /**
     * Returns the commands to propose now.
     *
     * @param commitIndex the leader's commit index
     * @param longestLeaseMillis the longest lease of all groups; computed only if a node returns, because it visits all
     *     groups
     */
    public List<Command> tick(
            long commitIndex, List<NodeRecord> nodes, LongSupplier longestLeaseMillis, long nowNanos) {
        if (nowNanos - lastCallNanos > PAUSE_TICKS * timing.tickNanos()) {
            sinceNanos = nowNanos;
        }
        lastCallNanos = nowNanos;
        committed.add(new Committed(commitIndex, nowNanos));
        while (nowNanos - committed.getFirst().atNanos() >= timing.nodeTimeoutNanos()) {
            requiredIndex = committed.removeFirst().index();
        }
        for (NodeRecord node : nodes) {
            admitBeat(node, nodes, longestLeaseMillis, nowNanos);
        }
        List<Command> proposals = new ArrayList<>();
        if (!validBeats.isEmpty() && nowNanos - tickNanos >= timing.tickNanos()) {
            tickNanos = nowNanos;
            proposals.add(new Command.Tick(List.copyOf(validBeats.values())));
            validBeats.clear();
        }
        // the last live node can't be declared down
        boolean hasSuccessor = nodes.stream().filter(NodeRecord::live).count() > 1;
        for (NodeRecord node : nodes) {
            if (hasSuccessor && node.live() && nowNanos - lastHeard(node.nodeId()) > timing.nodeTimeoutNanos()) {
                proposals.add(new Command.NodeDown(node.nodeId(), node.liveness()));
            }
        }
        return proposals;
    }

    /** Counts the newest beat of a node, or drops it if the node has to wait. */
    private void admitBeat(NodeRecord node, List<NodeRecord> nodes, LongSupplier longestLeaseMillis, long nowNanos) {
        Command.Beat beat = validBeats.get(node.nodeId());
        BeatStreak streak = streaks.get(node.nodeId());
        if (beat == null || streak == null) {
            return;
        }
        boolean comesBack = !node.live() || (node.bootId() != 0 && node.bootId() != beat.bootId());
        if (comesBack && !mayReturn(node, streak, nodes, longestLeaseMillis, nowNanos)) {
            validBeats.remove(node.nodeId());
            return;
        }
        if (comesBack) {
            returns.put(node.nodeId(), new Return(streak.sinceNanos(), nowNanos));
        }
        heardNanos.put(node.nodeId(), streak.lastNanos());
    }

    private boolean mayReturn(
            NodeRecord node,
            BeatStreak streak,
            List<NodeRecord> nodes,
            LongSupplier longestLeaseMillis,
            long nowNanos) {
        Return last = returns.get(node.nodeId());
        long longestLeaseNanos = longestLeaseMillis.getAsLong() * 1_000_000;
        long probationNanos =
                timing.drift().waited(timing.nodeLeaseNanos()) + 2 * Math.min(longestLeaseNanos, MAX_LEASE_NANOS);
        long others = nodes.stream()
                .filter(other -> other.live() && other.slot() != node.slot())
                .count();
        // both limits allow the same rate of returns, which leaves another node time to remove a member
        boolean tooSoon = last == null
                ? flapHistory.hasReturnedTwiceWithin(node.nodeId(), 4 * probationNanos, nowNanos)
                : last.streakSinceNanos() != streak.sinceNanos() && nowNanos - last.atNanos() < 2 * probationNanos;
        return !tooSoon || nowNanos - streak.sinceNanos() >= probationNanos || 2 * others <= configuredNodes;
    }

    private long lastHeard(String nodeId) {
        Long heard = heardNanos.get(nodeId);
        return heard == null || heard - sinceNanos < 0 ? sinceNanos : heard;
    }
}
