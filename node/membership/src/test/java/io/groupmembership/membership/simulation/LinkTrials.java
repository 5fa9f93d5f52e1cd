package io.groupmembership.membership.simulation;

import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.state.MembershipState;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;

/** A lasting fault of the leader's links in a cluster that is calm. The group must have a leader all the same. */
final class LinkTrials extends Faults {
    /** Enough for a removal after a takeover with the longest lease, and the next join. */
    static final long NANOS = 45 * World.SECOND;

    private final MembershipState state;

    LinkTrials(Simulation simulation, SplittableRandom random) {
        super(simulation, random);
        state = simulation.mostRecent().orElseThrow().state;
    }

    void runOne() {
        List<Member> candidates = state.view(PAYMENTS).map(GroupView::members).orElse(List.of()).stream()
                .filter(member -> member.leadOrder() != 0)
                .sorted(Comparator.comparingLong(Member::leadOrder))
                .limit(2)
                .filter(member -> simulation.clientOf(member).believesItIsMember() && member.revocation() == null)
                .toList();
        // a long lease would outlast the trial
        boolean isLong = state.policy(PAYMENTS).singleSeatFallback().leaseMillis() * World.MILLI > NANOS / 4;
        if (candidates.size() < 2 || simulation.successionNanos() > 0 || isLong) {
            return;
        }
        Member leader = candidates.getFirst();
        simulation.checks.excused.add(simulation.clientOf(leader));
        boolean seatsCanMove = state.nodes().stream().filter(NodeRecord::live).count() >= 5;
        if (leader.hasSeats() && seatsCanMove && chance(0.7)) {
            cutTwoSeats(leader);
        } else {
            slowLink(leader);
        }
    }

    /** Each confirmation arrives after the lease that it grants. */
    private void slowLink(Member member) {
        Client leader = simulation.clientOf(member);
        long leaseNanos = state.policy(PAYMENTS).forMember(member.spec()).leaseMillis() * World.MILLI;
        world.trace(() -> "trial: the link of " + leader.name() + " becomes slow");
        world.slowLinkFor(leader.place, leaseNanos * between(55, 70) / 100, NANOS);
        world.after(NANOS, () -> {
            if (state().leader(PAYMENTS)
                    .filter(now -> now.incarnation() == member.incarnation())
                    .isPresent()) {
                throw new Violation("no leader: " + leader.name() + " is fenced by a slow link, and is not replaced");
            }
        });
    }

    /** It may be removed once, but then it must stay. */
    private void cutTwoSeats(Member member) {
        Client leader = simulation.clientOf(member);
        List<String> cutOff = member.seats().stream()
                .limit(2)
                .map(seat -> state.nodeIdOf(seat.slot()))
                .toList();
        simulation.nodes().stream()
                .filter(node -> cutOff.contains(node.nodeId))
                .forEach(node -> cutBothFor(node, leader, NANOS));
        for (long nanos = NANOS - 10 * World.SECOND; nanos < NANOS; nanos += World.SECOND) {
            world.after(nanos, () -> {
                if (leader.wantsMembership && !leader.believesItIsMember()) {
                    throw new Violation("locked out: " + leader.name() + " reaches three nodes, and has no lease");
                }
            });
        }
    }

    private MembershipState state() {
        return simulation.mostRecent().orElseThrow().state;
    }
}
