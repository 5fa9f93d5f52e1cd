package io.groupmembership.membership.detection;

import io.groupmembership.membership.MemberSpec;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.protocol.Machine;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Moves members away from a monitor on their own machine. If that machine were lost, their next monitor would have to
 * wait a whole lease more, and they would leave in a view of their own.
 *
 * <p>Once such a member answers, its monitor hands it to a live node on another machine. If it comes back within ten
 * minutes it stays, because the other node may not reach it. Not thread-safe.
 */
final class MonitorAntiAffinity {
    private static final long COOLDOWN_NANOS = 600_000_000_000L;

    /** The epoch in which this node has asked to hand a member over, and when it first did. */
    private record Handover(int epoch, long atNanos) {}

    private final String nodeId;
    private final SequencedMap<Long, Handover> handovers = new LinkedHashMap<>();
    private Machine own = Machine.UNKNOWN;
    private List<String> elsewhere = List.of();

    MonitorAntiAffinity(String nodeId) {
        this.nodeId = nodeId;
    }

    /**
     * Finds this node's machine, and the nodes on other machines.
     *
     * @param live all live nodes, with or without this one
     */
    void setLiveNodes(List<NodeRecord> live) {
        own = live.stream()
                .filter(node -> node.nodeId().equals(nodeId))
                .map(MonitorAntiAffinity::machineOf)
                .findFirst()
                .orElse(Machine.UNKNOWN);
        elsewhere = live.stream()
                .filter(node -> own.isKnown()
                        && machineOf(node).isKnown()
                        && !machineOf(node).equals(own))
                .map(NodeRecord::nodeId)
                .toList();
    }

    private static Machine machineOf(NodeRecord node) {
        return Machine.ofBootId(node.bootId());
    }

    /** Returns the node that should take over a member that has just answered. */
    Optional<String> chooseOtherMonitor(MemberMonitor monitor, long nowNanos) {
        if (elsewhere.isEmpty() || !monitor.member().member().spec().machine().equals(own)) {
            return Optional.empty();
        }
        while (!handovers.isEmpty()
                && nowNanos - handovers.firstEntry().getValue().atNanos() >= COOLDOWN_NANOS) {
            handovers.pollFirstEntry();
        }
        Handover first = handovers.computeIfAbsent(monitor.incarnation(), _ -> new Handover(monitor.epoch(), nowNanos));
        return first.epoch() == monitor.epoch()
                ? Optional.of(elsewhere.get(Math.floorMod(MemberSpec.mix(monitor.incarnation()), elsewhere.size())))
                : Optional.empty();
    }
}
