package io.groupmembership.membership.simulation;

import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.state.MembershipState;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One fault in a cluster that is calm, and what three seats promise about it: no needless fence, no needless removal,
 * and the next leader in bounded time.
 */
final class SeatTrials extends Faults {
    /** Two commits, and the messages around them. */
    private static final long COMMITS_NANOS = 100 * World.MILLI;

    private static final long TAKEOVER_NANOS = 9 * World.SECOND;

    private final MembershipState state;
    private final long intervalNanos;
    private final long leaseNanos;

    /** The members with three seats. */
    private final List<Client> seated;

    SeatTrials(Simulation simulation, SplittableRandom random) {
        super(simulation, random);
        state = simulation.mostRecent().orElseThrow().state;
        intervalNanos = state.policy(PAYMENTS).intervalMillis() * World.MILLI;
        leaseNanos = state.policy(PAYMENTS).leaseMillis() * World.MILLI;
        seated = simulation.clients().stream()
                .filter(client -> client.believesItIsMember()
                        && client.memberIn(state).filter(Member::hasSeats).isPresent())
                .toList();
    }

    void runOne() {
        List<Agent> candidates = state.view(PAYMENTS).map(GroupView::members).orElse(List.of()).stream()
                .filter(member -> member.leadOrder() != 0)
                .sorted(Comparator.comparingLong(Member::leadOrder))
                .limit(2)
                .map(simulation::clientOf)
                .filter(seated::contains)
                .map(Agent.class::cast)
                .toList();
        boolean isSettled = world.now() - simulation.takeoverNanos > TAKEOVER_NANOS
                && state.nodes().stream().allMatch(NodeRecord::live)
                && simulation.clients().stream()
                        .allMatch(client -> !client.alive
                                || !client.wantsMembership
                                || client.believesItIsMember()
                                || !client.hasLease());
        if (candidates.size() < 2 || !isSettled || !candidates.getFirst().knowsThatItLeads()) {
            return;
        }
        Agent leader = candidates.getFirst();
        Agent next = candidates.getLast();
        switch (oneOf(simulation.nodes().size() < 3 ? 4 : 9)) {
            case 0 -> {
                if (chance(0.5)) {
                    simulation.agents().forEach(Agent::silenceStream);
                }
                loseLeader(leader, next, next.calls.hasSilentStream() ? 2 * intervalNanos : 0);
            }
            case 1 -> outage();
            case 2 -> slowAnswerToJoin();
            case 3 -> starveMonitors(leader);
            case 4 -> failLinksInTurn(leader);
            case 5 -> loseNodeAndLink(leader);
            default -> loseNode(leader, next);
        }
    }

    private void loseLeader(Agent leader, Agent next, long moreNanos) {
        world.trace(() -> "trial: " + leader.name() + " is lost");
        leader.dieWithApplication();
        long boundNanos = (leaseNanos + intervalNanos + COMMITS_NANOS + moreNanos)
                * (simulation.plan.clocksDrift() ? 12 : 10)
                / 10;
        world.after(boundNanos, () -> {
            if (!next.knowsThatItLeads()) {
                throw new Violation(
                        "no leader: " + next.name() + " has not taken over in " + boundNanos / World.MILLI + " ms");
            }
        });
    }

    /** A node dies, often the Raft leader, and may come back. The group's leader dies at some time in between. */
    private void loseNode(Agent leader, Agent next) {
        Node node =
                chance(0.5) && simulation.log.leader >= 0 ? simulation.nodes().get(simulation.log.leader) : anyNode();
        long afterNanos = between(0, 8 * World.SECOND);
        long electionNanos = Raft.MAX_ELECTION_NANOS + COMMITS_NANOS;
        if (chance(0.3)) {
            // between the two commits
            afterNanos = 0;
            world.after(
                    leaseNanos - between(0, intervalNanos),
                    () -> crash(node, between(World.SECOND, 12 * World.SECOND)));
        } else {
            crash(node, skewedBetween(100 * World.MILLI, 12 * World.SECOND));
        }
        // the stream may have to move too, and reports are repeated for the next Raft leader
        world.after(afterNanos, () -> loseLeader(leader, next, electionNanos + 3 * intervalNanos));
        expectNoFence(client -> client.alive, world.now() + 18 * World.SECOND);
    }

    private void crash(Node node, long nanos) {
        world.trace(() -> "trial: " + node.name() + " dies for " + nanos / World.MILLI + " ms");
        node.save();
        node.crash(false);
        world.after(nanos, node::restart);
    }

    /** Without the dead node's seat, one seat hears the leader and one does not. */
    private void loseNodeAndLink(Agent leader) {
        List<Node> holders = holders(leader);
        simulation.checks.excused.add(leader);
        crash(holders.getFirst(), 18 * World.SECOND);
        cutBothFor(holders.getLast(), leader, 18 * World.SECOND);
        world.after(17 * World.SECOND, () -> {
            if (!simulation.leadChecks.anAgentLeads(PAYMENTS)) {
                throw new Violation("no leader: " + leader.name() + " has no lease, and is not replaced");
            }
        });
    }

    private void failLinksInTurn(Agent leader) {
        List<Node> holders = holders(leader);
        cutBothFor(holders.getFirst(), leader, 2 * leaseNanos);
        world.after(2 * leaseNanos + intervalNanos, () -> cutBothFor(holders.getLast(), leader, 2 * leaseNanos));
        expectNoRemoval();
        expectNoFence(leader::equals, world.now() + 5 * leaseNanos);
    }

    /** No member reaches a node. A member that is alone at a node has no witness there, and may be removed. */
    private void outage() {
        boolean allHaveWitnesses = simulation.nodes().size() <= 3
                && !seated.stream()
                        .collect(Collectors.groupingBy(
                                client -> state.policy(client.group).intervalMillis(), Collectors.counting()))
                        .containsValue(1L);
        if (allHaveWitnesses) {
            long nanos = between(World.SECOND, 3 * World.SECOND);
            seated.forEach(client -> simulation.nodes().forEach(node -> cutBothFor(client, node, nanos)));
            expectNoRemoval();
        }
    }

    /** The joiner is paused just after it has sent its request. */
    private void slowAnswerToJoin() {
        simulation
                .addClient(between(0, Long.MAX_VALUE), PAYMENTS, "late")
                .filter(Client::hasLease)
                .ifPresent(joiner -> world.after(1, () -> pause(joiner, false, 3_500 * World.MILLI)));
        expectNoRemoval();
    }

    /** The machine of the leader is as overloaded as those of the nodes. */
    private void starveMonitors(Agent leader) {
        simulation.nodes().forEach(node -> node.heartbeats.lateNanos = intervalNanos * 7 / 10);
        world.after(2 * intervalNanos, () -> pause(leader, false, Math.min(3 * leaseNanos, 2 * World.SECOND)));
        world.after(6 * World.SECOND, () -> simulation.nodes().forEach(node -> node.heartbeats.lateNanos = 0));
        expectNoRemoval();
    }

    private List<Node> holders(Client client) {
        return client.memberIn(state).orElseThrow().seats().stream()
                .map(seat -> state.nodeIdOf(seat.slot()))
                .flatMap(nodeId -> simulation.nodes().stream().filter(node -> node.nodeId.equals(nodeId)))
                .toList();
    }

    private void expectNoRemoval() {
        simulation.checks.whenLeft = (member, change) -> {
            if (change.left().stream().anyMatch(left -> left.reason() == LeaveReason.CRASHED)) {
                throw new Violation("needless removal: " + member.memberId());
            }
        };
    }

    private void expectNoFence(Predicate<Client> whom, long untilNanos) {
        for (Client client : seated) {
            if (whom.test(client) && !client.believesItIsMember()) {
                throw new Violation("needless fence: " + client.name());
            }
        }
        if (world.now() < untilNanos) {
            world.after(intervalNanos / 5, () -> expectNoFence(whom, untilNanos));
        }
    }
}
