package io.groupmembership.membership.detection;

import io.groupmembership.membership.NodeRecord;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Moves a seat that does not hear its member to a node without a seat. Otherwise a member that reaches three of five
 * nodes could be removed again and again.
 *
 * <p>The rule: once for each second of missed rounds, the seat asks the other nodes about the member, so that all
 * know of its silence. Those without a seat probe it. If one reaches it, and the seat's next ping is not answered either,
 * that node gets the seat. Not thread-safe.
 */
final class SpareNodes {
    /** Dead members with the shortest leases are removed before that, so a mass failure causes no flood of probes. */
    private static final long ASK_NANOS = 1_000_000_000;

    private List<NodeRecord> live = List.of();

    void set(List<NodeRecord> liveNodes) {
        live = liveNodes;
    }

    /** @param wanted the result of the seat's turn */
    void turned(MemberMonitor watch, int wanted, MonitorActions actions, long nowNanos) {
        if (watch.missed() == 0 || watch.ignoresAcks(nowNanos)) {
            return;
        }
        if ((wanted & MemberMonitor.ROUND_MISSED) != 0) {
            if (watch.missed() % Math.ceilDiv(ASK_NANOS, watch.intervalNanos()) == 0) {
                actions.askPeers(watch);
            }
        } else if (watch.repeats() && !watch.isRevoked() && !watch.peers().all().isEmpty()) {
            watch.peers().reachedBy(withoutSeat(watch)).ifPresent(spare -> {
                watch.peers().forget();
                actions.assign(watch, spare);
            });
        }
    }

    private Set<String> withoutSeat(MemberMonitor watch) {
        return live.stream()
                .filter(node -> watch.seats().stream().noneMatch(seat -> seat.slot() == node.slot()))
                .map(NodeRecord::nodeId)
                .collect(Collectors.toSet());
    }
}
