package io.groupmembership.membership.detection;

import io.groupmembership.membership.NodeRecord;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Moves a seat that gets no answers from its member to a node without a seat. Otherwise a member that reaches three of
 * five nodes could be removed again and again.
 *
 * <p>Once for each second of missed rounds, the seat asks the other nodes about the member, so that all know of its
 * silence. Those without a seat probe it. If one reaches it, and the seat's next ping is not answered either, that node
 * gets the seat. Not thread-safe.
 */
final class SeatRelocator {
    /**
     * The time between probe requests. Dead members with the shortest leases are removed sooner, so a mass failure
     * causes no flood of probes.
     */
    private static final long PROBE_PERIOD_NANOS = 1_000_000_000;

    private List<NodeRecord> live = List.of();

    void setLiveNodes(List<NodeRecord> liveNodes) {
        live = liveNodes;
    }

    /**
     * Requests probes, or moves the seat, after one of its ticks.
     *
     * @param dueActions the result of {@link MemberMonitor#tick}
     */
    void onTick(MemberMonitor monitor, int dueActions, MonitorActions actions, long nowNanos) {
        if (monitor.missedRounds() == 0 || monitor.ignoresAcks(nowNanos)) {
            return;
        }
        if ((dueActions & MemberMonitor.ROUND_MISSED) != 0) {
            if (monitor.missedRounds() % Math.ceilDiv(PROBE_PERIOD_NANOS, monitor.intervalNanos()) == 0) {
                actions.requestPeerProbes(monitor);
            }
        } else if (monitor.isRetry()
                && !monitor.isRevoked()
                && !monitor.peerResults().all().isEmpty()) {
            monitor.peerResults().reachedBy(withoutSeat(monitor)).ifPresent(spare -> {
                monitor.peerResults().clear();
                actions.assign(monitor, spare);
            });
        }
    }

    private Set<String> withoutSeat(MemberMonitor monitor) {
        return live.stream()
                .filter(node -> monitor.seats().stream().noneMatch(seat -> seat.slot() == node.slot()))
                .map(NodeRecord::nodeId)
                .collect(Collectors.toSet());
    }
}
