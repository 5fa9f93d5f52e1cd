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
 * <p>The rule: once such a member answers, its monitor hands it to a live node on another machine. If it comes back
 * within ten minutes it stays, because the other node may not reach it. Not thread-safe.
 */
final class SharedMachine {
    private static final long AGAIN_NANOS = 600_000_000_000L;

    /** The epoch in which this node has asked to hand a member over, and when it first did. */
    private record Handed(int epoch, long atNanos) {}

    private final String nodeId;
    private final SequencedMap<Long, Handed> handed = new LinkedHashMap<>();
    private Machine own = Machine.UNKNOWN;
    private List<String> elsewhere = List.of();

    SharedMachine(String nodeId) {
        this.nodeId = nodeId;
    }

    /** @param live all live nodes, with or without this one */
    void set(List<NodeRecord> live) {
        own = live.stream()
                .filter(node -> node.nodeId().equals(nodeId))
                .map(SharedMachine::machineOf)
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

    /** The node that should take over a member that has just answered. */
    Optional<String> betterMonitor(MemberMonitor watch, long nowNanos) {
        if (elsewhere.isEmpty() || !watch.member().member().spec().machine().equals(own)) {
            return Optional.empty();
        }
        while (!handed.isEmpty() && nowNanos - handed.firstEntry().getValue().atNanos() >= AGAIN_NANOS) {
            handed.pollFirstEntry();
        }
        Handed first = handed.computeIfAbsent(watch.incarnation(), _ -> new Handed(watch.epoch(), nowNanos));
        return first.epoch() == watch.epoch()
                ? Optional.of(elsewhere.get(Math.floorMod(MemberSpec.mix(watch.incarnation()), elsewhere.size())))
                : Optional.empty();
    }
}
