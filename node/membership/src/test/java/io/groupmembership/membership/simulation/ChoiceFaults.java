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
final class ChoiceFaults extends Faults {
    /** For the longest lease of a plan, with drift, and a command's grace time. */
    private static final long MOVE_NANOS = 25 * World.SECOND;

    ChoiceFaults(Simulation simulation, SplittableRandom random) {
        super(simulation, random);
    }

    private static List<Member> members(MembershipState state) {
        return state.view(PAYMENTS).map(GroupView::members).orElse(List.of());
    }

    private static Command.MoveLead move(Member leader, Member heir) {
        return new Command.MoveLead(PAYMENTS, leader.leadOrder(), heir.memberId(), heir.incarnation(), true);
    }

    /** To any member, as any node sees them. The request may come again much later. */
    void moveLead() {
        Node node = anyNode();
        List<Member> members = node.alive ? members(node.state) : List.of();
        if (!members.isEmpty()) {
            Member heir = members.get(oneOf(members.size()));
            node.state.leader(PAYMENTS).ifPresent(leader -> {
                world.tell(() -> heir.memberId() + " is to lead after " + leader.memberId());
                admin(move(leader, heir));
                later(mostly(0, 20 * World.SECOND), () -> simulation.raft.propose(node, move(leader, heir)));
            });
        }
    }

    void setPriority() {
        Map<String, String> metadata = Map.of(LeadPriority.KEY, Integer.toString(oneOf(4) - 1));
        anyMember(client -> {
            // the nodes would keep the entries of a pod
            if (!(client instanceof PodAgent)) {
                world.tell(() -> client.name() + " gets " + metadata);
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
        List<Member> heirs = members(state).stream()
                .filter(member -> member.isCandidate() && !leader.equals(Optional.of(member)))
                .toList();
        if (leader.isEmpty()
                || heirs.isEmpty()
                || state.policy(PAYMENTS).preempts()
                || simulation.successionNanos() > 0
                || !simulation.leadChecks.allHearOfMoves()) {
            return;
        }
        Member heir = heirs.get(oneOf(heirs.size()));
        world.tell(() -> "as a trial, " + heir.memberId() + " is to lead");
        admin(move(leader.get(), heir));
        world.after(MOVE_NANOS, () -> {
            MembershipState later = simulation.mostRecent().orElseThrow().state;
            boolean isStillInLine = later.member(PAYMENTS, heir.memberId())
                    .filter(member -> member.leadOrder() == heir.leadOrder())
                    .isPresent();
            long token = later.leader(PAYMENTS).map(Member::leadOrder).orElse(0L);
            if (isStillInLine && token != heir.leadOrder()) {
                throw new Violation("choice: " + heir.memberId() + " has not got the lead");
            }
        });
    }
}
