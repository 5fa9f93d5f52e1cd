package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Entry;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.ShardMap;
import io.groupmembership.membership.detection.NodeLiveness;
import io.groupmembership.membership.detection.RemovalBatcher;
import io.groupmembership.membership.detection.SeatVotes;
import io.groupmembership.membership.format.RemoveCommands;
import io.groupmembership.membership.peers.PeerMessage;
import io.groupmembership.membership.shards.ShardPlanner;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What a node does while it leads, or believes that it does: it forgets all of it when it stops leading. */
final class Leading {
    private final Simulation simulation;
    private final Node node;
    private final NodeLiveness roll;
    private final RemovalBatcher cut;
    private final SeatVotes votes;
    private final Map<GroupKey, ShardPlanner> planners = new TreeMap<>();
    private final Set<GroupKey> changed = new HashSet<>();

    private final RepeatedPlans repeated = new RepeatedPlans();

    Leading(Simulation simulation, Node node) {
        this.simulation = simulation;
        this.node = node;
        this.roll = simulation.parts.nodeRoll(simulation.timing, node.returns, node.clockNow());
        this.votes = simulation.parts.seatVotes(node.clockNow());
        this.cut = new RemovalBatcher(simulation.timing);
        node.state.shardedGroups().forEach(this::shardsChanged);
    }

    void shardsChanged(GroupKey group) {
        planners.computeIfAbsent(group, _ -> simulation.parts.shardPlanner());
        changed.add(group);
    }

    void applied(Entry entry) {
        repeated.applied(entry, node.state);
    }

    private void planShards() {
        planners.forEach((group, planner) -> {
            if (changed.remove(group) || planner.isDue(node.clockNow())) {
                ShardMap map = node.state.shards(group).orElse(ShardMap.NONE);
                List<Command.Move> moves = planner.plan(map, node.clockNow());
                if (!moves.isEmpty()) {
                    Command.MoveShards plan = new Command.MoveShards(group, moves);
                    repeated.planned(plan, map);
                    simulation.raft.proposeAsLeader(node, plan);
                }
            }
        });
    }

    void heard(Command.Beat beat, Map<GroupKey, Integer> missing) {
        roll.heard(beat, configured(), node.clockNow());
        cut.missing(beat.nodeId(), missing, node.clockNow());
    }

    private Set<String> configured() {
        return simulation.log.configured().stream()
                .map(number -> simulation.nodes().get(number).nodeId)
                .collect(Collectors.toSet());
    }

    void suspected(Command.Target target) {
        cut.suspected(target, node.clockNow());
    }

    void voted(PeerMessage.SeatReport report) {
        votes.heard(report, node.clockNow());
        countVotes();
    }

    private void countVotes() {
        votes.due(node.state, node.clockNow()).forEach(command -> simulation.raft.proposeAsLeader(node, command));
    }

    void turn() {
        planShards();
        countVotes();
        roll.turn(simulation.log.size() - 1L, node.state.nodes(), node.state::longestLeaseMillis, node.clockNow())
                .forEach(command -> simulation.raft.proposeAsLeader(node, command));
        RemoveCommands.of(cut.due(node.state, node.clockNow()))
                .forEach(command -> simulation.raft.propose(node, command));
    }
}
