package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.FormatLevel;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.lead.LeadPlanner;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.lease.Drift;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What holds for the lead, as applications see it. */
final class LeadChecks {
    private record Term(long token, Agent agent) {}

    private final Simulation simulation;
    private final Map<GroupKey, Term> latest = new HashMap<>();
    private final Map<GroupKey, Long> latestOrders = new HashMap<>();
    private final Map<Long, Long> termsBegun = new HashMap<>();
    private int handovers;

    LeadChecks(Simulation simulation) {
        this.simulation = simulation;
    }

    /** How often an application learned that it leads with a new token. */
    int handovers() {
        return handovers;
    }

    /** The largest token that an application of the group has acted with. */
    long latestToken(GroupKey group) {
        Term term = latest.get(group);
        return term == null ? 0 : term.token;
    }

    /** One leader, and growing tokens. Only an answer starts a belief, so this is the moment to check. */
    void onToldToLead(LeaderProcess application) {
        long token = application.leadsWith();
        Agent agent = application.agent();
        if (token == 0) {
            return;
        }
        for (Agent other : simulation.agents()) {
            for (LeaderProcess rival : other.leaders()) {
                boolean sameTerm = other.equals(agent) && rival.leadsWith() == token;
                if (other.group.equals(agent.group) && rival.leadsWith() != 0 && !sameTerm) {
                    throw new Violation("two leaders: " + application.name() + " leads with " + token + ", and "
                            + rival.name() + " with " + rival.leadsWith());
                }
            }
        }
        Term before = latest.put(agent.group, new Term(token, agent));
        if (before == null || token > before.token) {
            if (agent.options.standbyCheck().isPresent()
                    && !agent.wasHealthyAfter(termsBegun.getOrDefault(token, 0L))) {
                throw new Violation("unfit: " + application.name() + " leads with " + token
                        + ", but has not been fit since it was chosen");
            }
            handovers++;
            simulation.stopCommands.onWorkStarted(LivenessChecks.LEAD);
            simulation.world.trace(() -> application.name() + " leads with " + token);
        } else if (token < before.token || !agent.equals(before.agent)) {
            throw new Violation("tokens: " + application.name() + " leads with " + token + ", after "
                    + before.agent.name() + " with " + before.token);
        }
    }

    void onStandbyCheck(Agent agent) {
        // another reader of the local API is not the command
        if (agent.leaders().stream()
                .anyMatch(
                        one -> (one instanceof LauncherModel || one instanceof PodLauncher) && one.leadsWith() != 0)) {
            throw new Violation("standby check: " + agent.name() + " is checked while its command runs");
        }
    }

    /** The tokens in views grow too, for members without an agent. Called for the first node with each view. */
    void onViewInstalled(Node node, GroupKey group) {
        node.state.leader(group).ifPresent(leader -> {
            if (!leader.hasLease() && mustHaveLease(node.state, group)) {
                throw new Violation("leaseless: " + leader.memberId() + " leads a view, ahead of members with a lease");
            }
            Long before = latestOrders.put(group, leader.leadOrder());
            for (Agent agent : simulation.agents()) {
                if (agent.options.standbyCheck().isPresent()
                        && !agent.hasBeenFit
                        && leader.spec().instance().equals(Optional.ofNullable(agent.instance))) {
                    throw new Violation("never fit: " + agent.name() + " leads a view");
                }
            }
            termsBegun.putIfAbsent(leader.leadOrder(), simulation.world.now());
            if (before != null && leader.leadOrder() < before) {
                throw new Violation("tokens: " + leader.memberId() + " leads a view with " + leader.leadOrder()
                        + ", after " + before);
            }
        });
    }

    private static boolean mustHaveLease(MembershipState state, GroupKey group) {
        return state.level().includes(FormatLevel.LEVEL_10)
                && state.view(group).orElseThrow().members().stream().anyMatch(Member::hasLease);
    }

    /** A leader is not interrupted for a priority soon after it has begun. */
    void onPlanned(Command.MoveLead move) {
        if (move.now()) {
            simulation.liveness.ifPresent(liveness -> liveness.harm.onPlanned(LivenessChecks.LEAD, move.incarnation()));
        }
        long ledNanos = nanosSinceBeginOf(move.token());
        if (move.now() && ledNanos < Drift.BOUND.held(LeadPlanner.FIRST_WAIT_NANOS)) {
            throw new Violation("flapping: " + move + " after " + ledNanos / World.MILLI + " ms");
        }
    }

    private long nanosSinceBeginOf(long token) {
        return simulation.world.now() - termsBegun.getOrDefault(token, Long.MIN_VALUE / 2);
    }

    /** Once a leader has worked for a while, no standby has a higher priority than the one that is next. */
    private void checkLine(MembershipState state) {
        List<Member> line = state.view(Faults.PAYMENTS).map(GroupView::members).orElse(List.of()).stream()
                .filter(member -> member.leadOrder() != 0)
                .sorted(Comparator.comparingLong(Member::leadOrder))
                .toList();
        List<Member> standbys =
                line.stream().skip(1).filter(Member::isCandidate).toList();
        if (standbys.stream()
                        .anyMatch(member ->
                                member.priority() > standbys.getFirst().priority())
                && !line.getFirst().eligibility().yields()
                && !line.getFirst().eligibility().unready()
                && nanosSinceBeginOf(line.getFirst().leadOrder()) > 45 * World.SECOND) {
            throw new Violation("choice: " + standbys.getFirst().memberId() + " is next, but is not the best");
        }
    }

    /** A recovery in the first form keeps the tokens in its views. */
    void forgetOrders() {
        latestOrders.clear();
    }

    /** At the end, a group whose member has a lease and may lead has an application that knows that it leads. */
    void checkFinalState(MembershipState state) {
        if (simulation.hasChoices) {
            checkLine(state);
        }
        for (Agent agent : simulation.agents()) {
            Optional<Member> member = agent.memberIn(state).filter(Member::hasLease);
            if (!agent.alive || !agent.wantsMembership || member.isEmpty()) {
                continue;
            }
            boolean unready = member.get().eligibility().unready();
            if (agent.shutsDown && !unready) {
                throw new Violation("traffic: " + agent.name() + " shuts down, but is listed as ready");
            }
            if (agent.options.check().isPresent()
                    && unready == agent.state.application().isPassing()) {
                throw new Violation("readiness: the view of " + agent.name() + " contradicts its check");
            }
            if (member.get().eligibility().drained() || (unready && agent.options.role() != Candidacy.Role.STANDS_BY)) {
                continue;
            }
            // after a failed check, it waits for up to a minute
            if (member.get().leadOrder() == 0 && agent.options.check().isEmpty()) {
                throw new Violation("no leader: " + agent.name() + " may lead, but has no token");
            }
            Optional<Member> leader = state.leader(agent.group);
            // without a lease, the view is all that an application has
            boolean known = leader.filter(one -> !one.hasLease()).isPresent()
                    || someoneLeads(agent.group)
                    // a short lease may have ended for an application that only polls
                    || (leader.filter(Member::hasSeats).isPresent() && anAgentLeads(agent.group))
                    // in these plans, an agent that runs commands for shards may have nobody to tell
                    || (simulation.plan.outlasts()
                            && simulation.agents().stream()
                                    .anyMatch(one -> one.group.equals(agent.group)
                                            && one.options.perShard().isPresent()
                                            && one.knowsThatItLeads()));
            if (!known) {
                throw new Violation(
                        "no leader: " + agent.name() + " may lead, but no application leads; the view names "
                                + leader.map(Member::memberId).orElse("nobody"));
            }
        }
    }

    boolean anAgentLeads(GroupKey group) {
        return simulation.agents().stream().anyMatch(agent -> agent.group.equals(group) && agent.knowsThatItLeads());
    }

    boolean someoneLeads(GroupKey group) {
        return simulation.agents().stream()
                .filter(agent -> agent.group.equals(group))
                .flatMap(agent -> agent.leaders().stream())
                .anyMatch(application -> application.leadsWith() != 0);
    }
}
