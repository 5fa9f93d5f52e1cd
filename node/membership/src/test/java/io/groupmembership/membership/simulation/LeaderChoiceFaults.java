package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.LeadPriority;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/** What people do to choose the leader. */
final class LeaderChoiceFaults extends Faults {
    /** For the longest lease of a plan, with drift, and a command's grace time. */
    private static final long MOVE_NANOS = 25 * World.SECOND;

    LeaderChoiceFaults(Simulation simulation, SplittableRandom random) {
        super(simulation, random);
    }

    private static List<Member> members(MembershipState state) {
        return state.view(PAYMENTS).map(GroupView::members).orElse(List.of());
    }

    private static Command.MoveLead move(Member leader, Member transferee) {
        return new Command.MoveLead(
                PAYMENTS, leader.leadOrder(), transferee.memberId(), transferee.incarnation(), true);
    }

    /** To any member, as any node sees them. The request may come again much later. */
    void moveLead() {
        Node node = anyNode();
        List<Member> members = node.alive ? members(node.state) : List.of();
        if (!members.isEmpty()) {
            Member transferee = members.get(oneOf(members.size()));
            node.state.leader(PAYMENTS).ifPresent(leader -> {
                world.trace(() -> transferee.memberId() + " is to lead after " + leader.memberId());
                admin(move(leader, transferee));
                later(
                        skewedBetween(0, 20 * World.SECOND),
                        () -> simulation.raft.propose(node, move(leader, transferee)));
            });
        }
    }

    void setPriority() {
        Map<String, String> metadata = Map.of(LeadPriority.KEY, Integer.toString(oneOf(4) - 1));
        anyMember(client -> {
            // the nodes would keep the entries of a pod
            if (!(client instanceof PodAgent)) {
                world.trace(() -> client.name() + " gets " + metadata);
                admin(new Command.Amend(
                        client.group,
                        client.memberId,
                        OptionalLong.empty(),
                        List.of(new Command.Amendment.Described(metadata))));
            }
        });
    }

    void preempt() {
        setPriority();
        admin(new Command.PutPolicy(PAYMENTS, simulation.plan.policy().preempting(true)));
    }

    /** While the nodes work, expects that the chosen member gets the lead. */
    void timeMove() {
        MembershipState state = simulation.mostRecent().orElseThrow().state;
        Optional<Member> leader = state.leader(PAYMENTS).filter(Member::isCandidate);
        List<Member> transferees = members(state).stream()
                .filter(member -> member.isCandidate() && !leader.equals(Optional.of(member)))
                .toList();
        if (leader.isEmpty()
                || transferees.isEmpty()
                || state.policy(PAYMENTS).preempts()
                || simulation.successionNanos() > 0) {
            return;
        }
        Member transferee = transferees.get(oneOf(transferees.size()));
        world.trace(() -> "as a trial, " + transferee.memberId() + " is to lead");
        admin(move(leader.get(), transferee));
        world.after(MOVE_NANOS, () -> {
            MembershipState later = simulation.mostRecent().orElseThrow().state;
            boolean isStillInLine = later.member(PAYMENTS, transferee.memberId())
                    .filter(member -> member.leadOrder() == transferee.leadOrder())
                    .isPresent();
            long token = later.leader(PAYMENTS).map(Member::leadOrder).orElse(0L);
            if (isStillInLine && token != transferee.leadOrder()) {
                throw new Violation("choice: " + transferee.memberId() + " has not got the lead");
            }
        });
    }
}
