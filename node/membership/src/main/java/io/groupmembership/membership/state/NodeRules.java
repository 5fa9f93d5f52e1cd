package io.groupmembership.membership.state;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.Result;
import io.groupmembership.membership.Result.Refusal;
import io.groupmembership.membership.state.MembershipState.ApplyContext;
import io.groupmembership.membership.state.MembershipState.Tables;
import java.util.Optional;
import java.util.function.BiFunction;

/** The rules for nodes: their registration, and the assignment of monitors when a node comes, goes or restarts. */
class NodeRules {
    private static final int UNCHANGED = -2;

    private final Tables tables;

    NodeRules(Tables tables) {
        this.tables = tables;
    }

    Result nodeUp(Command.NodeUp up, ApplyContext context) {
        Optional<NodeRecord> known = tables.nodes().find(up.nodeId());
        if (known.isEmpty() && tables.nodes().slots() >= NodeRecord.MAX_NODES) {
            return new Result.Refused(Refusal.TOO_MANY_NODES, NodeRecord.MAX_NODES);
        }
        NodeRecord before = known.orElseGet(() -> new NodeRecord(
                tables.nodes().slots(), up.nodeId(), up.address(), up.udpAddress(), up.hashKey(), true, 1, 0, 0, -1));
        NodeRecord node = before.withAddresses(up.address(), up.udpAddress(), up.hashKey());
        if (known.isPresent() && known.get().equals(node)) {
            return new Result.Done();
        }
        tables.nodes().put(node);
        context.events().onNodeChanged(node);
        if (known.isEmpty()) {
            rebalanceTo(node, context);
        }
        return new Result.Done();
    }

    Result tick(Command.Tick tick, ApplyContext context) {
        for (Command.Beat beat : tick.beats()) {
            tables.nodes().find(beat.nodeId()).ifPresent(node -> applyBeat(beat, node, context));
        }
        return new Result.Done();
    }

    private void applyBeat(Command.Beat beat, NodeRecord node, ApplyContext context) {
        if (node.bootId() != beat.bootId()) {
            onRestart(node.withBootId(beat.bootId()), context);
        }
        if (!node.live() && beat.appliedIndex() >= node.downIndex()) {
            NodeRecord up = node.withBootId(beat.bootId()).up();
            tables.nodes().put(up);
            context.events().onNodeChanged(up);
            rebalanceTo(up, context);
        }
        context.events().onBeatApplied(beat.nodeId(), beat.nonce());
    }

    /**
     * The node has a new process, which does not know what the previous one had confirmed, or had stopped confirming.
     * So its members get a new assignment epoch, in which neither matters.
     */
    void onRestart(NodeRecord node, ApplyContext context) {
        tables.nodes().put(node);
        context.events().onNodeChanged(node);
        reassign(
                context,
                (group, member) -> member.monitorSlot() == node.slot() ? node.slot() : UNCHANGED,
                (group, member) -> afterBoot(node.slot(), member));
    }

    Member afterBoot(int slot, Member seated) {
        return SeatAssignment.renewedAt(slot, seated);
    }

    Member withLiveNodes(GroupKey group, Member seated) {
        return SeatAssignment.withLiveNodes(group, seated, tables.nodes());
    }

    /** Gives a node that has become live its share of the members. */
    private void rebalanceTo(NodeRecord node, ApplyContext context) {
        reassign(
                context,
                (group, member) -> {
                    int slot = monitorWith(node.slot(), group, member);
                    return slot == member.monitorSlot() ? UNCHANGED : slot;
                },
                (group, member) -> SeatAssignment.sharedWith(node.slot(), withLiveNodes(group, member)));
    }

    /**
     * Returns the monitor of a member once this node is live: this node if it scores higher and has room, otherwise the
     * old one.
     */
    private int monitorWith(int slot, GroupKey group, Member member) {
        int current = member.monitorSlot();
        long memberHash = MonitorAssignment.memberHash(group, member.spec());
        if (current == NodeTable.NO_NODE || !tables.nodes().isLive(current)) {
            return MonitorAssignment.choose(
                    memberHash, tables.nodes(), tables.groups().memberCount());
        }
        boolean moves = tables.nodes().load(slot)
                        < MonitorAssignment.maxLoad(
                                tables.groups().memberCount(), tables.nodes().liveCount())
                && MonitorAssignment.prefers(
                        memberHash, tables.nodes().hash(slot), tables.nodes().hash(current));
        return moves ? slot : current;
    }

    Result nodeDown(Command.NodeDown down, ApplyContext context) {
        Optional<NodeRecord> known = tables.nodes().find(down.nodeId());
        if (known.isEmpty()) {
            return new Result.Refused(Refusal.UNKNOWN_NODE, 0);
        }
        NodeRecord node = known.get();
        if (!node.live() || node.liveness() != down.liveness()) {
            return new Result.Done();
        }
        if (tables.nodes().liveCount() == 1) {
            return new Result.Refused(Refusal.LAST_LIVE_NODE, 0);
        }
        NodeRecord dead = node.down(context.logIndex());
        tables.nodes().put(dead);
        context.events().onNodeChanged(dead);
        reassign(
                context,
                (group, member) -> member.monitorSlot() == dead.slot()
                        ? MonitorAssignment.choose(
                                MonitorAssignment.memberHash(group, member.spec()),
                                tables.nodes(),
                                tables.groups().memberCount())
                        : UNCHANGED,
                this::withLiveNodes);
        return new Result.Done();
    }

    Result assign(Command.Assign assign, ApplyContext context) {
        for (Command.Assignment assignment : assign.assignments()) {
            assign(assignment, context);
        }
        return new Result.Done();
    }

    private void assign(Command.Assignment assignment, ApplyContext context) {
        Optional<NodeRecord> to = tables.nodes().find(assignment.to()).filter(NodeRecord::live);
        Optional<GroupState> group = tables.groups().find(assignment.group());
        if (to.isEmpty() || group.isEmpty()) {
            return;
        }
        group.get()
                .members()
                .find(assignment.memberId())
                .filter(member -> member.incarnation() == assignment.incarnation()
                        && member.assignmentEpoch() == assignment.assignmentEpoch()
                        && !member.hasSeats())
                .ifPresent(member -> move(
                        tables,
                        group.get(),
                        member,
                        member.assignedTo(to.get().slot(), assignment.heard() ? 0 : member.unheardMoves() + 1),
                        context));
    }

    Result moveSeats(Command.MoveSeats command, ApplyContext context) {
        command.moves().forEach(move -> moveSeat(move, context));
        return new Result.Done();
    }

    /**
     * Moves one seat, unless the request is out of date. A revoked member keeps its seats, because a new holder would
     * only delay the removal.
     */
    private void moveSeat(Command.SeatMove move, ApplyContext context) {
        Optional<NodeRecord> to = tables.nodes().find(move.to()).filter(NodeRecord::live);
        Optional<GroupState> group = tables.groups().find(move.group());
        if (to.isEmpty() || group.isEmpty() || !Member.THREE_SEATS.contains(move.seat())) {
            return;
        }
        int slot = to.get().slot();
        group.get()
                .members()
                .find(move.memberId())
                .filter(member -> member.incarnation() == move.incarnation()
                        && member.revocation() == null
                        && member.hasSeats()
                        && member.seat(move.seat()).epoch() == move.epoch()
                        && member.seatsAt(slot) == 0)
                .ifPresent(member -> move(tables, group.get(), member, member.withSeatAt(move.seat(), slot), context));
    }

    static void move(Tables tables, GroupState group, Member before, Member moved, ApplyContext context) {
        tables.nodes().addLoad(before.monitorSlot(), -1);
        tables.nodes().addLoad(moved.monitorSlot(), 1);
        group.members().replace(moved);
        tables.nodes().recordMove(context.logIndex());
        context.events().onAssigned(group.key(), moved, group.policy());
    }

    /** Chooses the slot of a member's monitor, or {@link #UNCHANGED}. */
    private interface MonitorChooser {
        int choose(GroupKey group, Member member);
    }

    /**
     * Reassigns the monitors of all members, by group and join order.
     *
     * @param seats returns a member that has three seats with its new ones, or unchanged
     */
    private void reassign(ApplyContext context, MonitorChooser monitors, BiFunction<GroupKey, Member, Member> seats) {
        for (GroupState group : tables.groups().all()) {
            for (Member member : group.members().toArray()) {
                Member moved = member.hasSeats()
                        ? seats.apply(group.key(), member)
                        : at(monitors.choose(group.key(), member), member);
                if (moved.assignmentEpoch() != member.assignmentEpoch()) {
                    move(tables, group, member, moved, context);
                }
            }
        }
    }

    private static Member at(int slot, Member member) {
        return slot == UNCHANGED ? member : member.assignedTo(slot);
    }
}
