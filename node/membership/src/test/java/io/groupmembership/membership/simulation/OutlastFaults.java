package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.sidecar.rules.lease.MemberSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/** What happens to a group that outlasts outages. */
final class OutlastFaults extends Faults {
    /** Its lease is 30 s: twice the default, and yet over within a schedule. */
    static final GroupPolicy POLICY = GroupPolicy.outlasting(15_000, 1_000);

    /** From the end of the faults: until their last lease is over, and then for a trial and its consequences. */
    static final long SETTLED_NANOS = 50 * World.SECOND;

    static final long TRIAL_NANOS = 40 * World.SECOND;

    /** These bounds are those of the default policy, with drift. A wait for the lease takes 25 s or more. */
    private static final long DRAIN_NANOS = 16 * World.SECOND;

    private static final long REMOVAL_NANOS = 23 * World.SECOND;

    OutlastFaults(Simulation simulation, SplittableRandom random) {
        super(simulation, random);
    }

    void setPolicy() {
        admin(new Command.PutPolicy(PAYMENTS, POLICY));
    }

    /** Its machine lives on, and may start it again. */
    void killAgent() {
        anAgent(agent -> {
            world.trace(() -> agent.name() + " is killed");
            agent.die();
            long number = between(0, Long.MAX_VALUE);
            later(
                    skewedBetween(World.MILLI, 8 * World.SECOND),
                    () -> simulation.addClient(number, agent.group, agent.memberId));
        });
    }

    void evict() {
        anAgent(agent -> admin(new Command.Revoke(agent.group, agent.memberId, OptionalLong.empty())));
    }

    void keepDrained() {
        anAgent(agent -> {
            admin(amend(agent, new Amendment.KeepsDrain(), new Amendment.Drained(true)));
            later(
                    skewedBetween(2 * World.SECOND, 30 * World.SECOND),
                    () -> admin(amend(agent, new Amendment.Drained(false))));
        });
    }

    private static Command amend(Agent agent, Amendment... amendments) {
        return new Command.Amend(agent.group, agent.memberId, OptionalLong.empty(), List.of(amendments));
    }

    /** Shorter or longer than the lease. */
    void killAllNodes() {
        killAllNodes(skewedBetween(World.SECOND, 35 * World.SECOND));
    }

    private void killAllNodes(long nanos) {
        world.trace(() -> "all nodes are down for " + nanos / World.MILLI + " ms");
        for (Node node : simulation.nodes()) {
            if (node.alive) {
                node.crash(false);
                world.after(nanos, () -> {
                    if (!node.alive) {
                        node.restart();
                    }
                });
            }
        }
    }

    /** Strikes once while all is well. */
    void runTrial() {
        MembershipState state = simulation.mostRecent().orElseThrow().state;
        Optional<Agent> found = leader().filter(Agent::knowsThatItLeads);
        if (found.isEmpty() || !state.policy(PAYMENTS).equals(POLICY) || !isSettled(state)) {
            return;
        }
        Agent agent = found.get();
        Member member = state.leader(PAYMENTS).orElseThrow();
        int kind = agent.isCurrent ? oneOf(5) : 0;
        if (kind == 0) {
            killAllNodes(10 * World.SECOND);
            MemberSnapshot before = agent.state.snapshot();
            world.after(30 * World.SECOND, () -> {
                if (!agent.knowsThatItLeads()
                        || agent.state.snapshot().token() != before.token()
                        || agent.wasFencedSince(before)) {
                    throw new Violation("outage: " + agent.name() + " has not led through it");
                }
            });
        } else if (kind == 1) {
            admin(amend(agent, new Amendment.Drained(true)));
            expectEnd("drain", member, DRAIN_NANOS, one -> one.leadOrder() == member.leadOrder());
        } else if (kind == 2) {
            admin(new Command.Revoke(PAYMENTS, agent.memberId, OptionalLong.of(member.incarnation())));
            expectEnd("eviction", member, REMOVAL_NANOS, _ -> true);
        } else if (kind == 3 && !agent.isPod()) {
            agent.leave();
            expectEnd("stop", member, REMOVAL_NANOS + 6 * World.SECOND, _ -> true);
        } else if (agent.isPod() || agent.options.hasSupervisor()) {
            agent.die();
            expectEnd("kill", member, REMOVAL_NANOS, _ -> true);
        }
    }

    private boolean isSettled(MembershipState state) {
        return simulation.successionNanos() == 0
                && state.groups().stream()
                        .flatMap(group -> state.view(group.group()).orElseThrow().members().stream())
                        .allMatch(member -> member.revocation() == null
                                && !member.eligibility().yields()
                                && agentOf(member).isPresent());
    }

    private void expectEnd(String what, Member member, long nanos, Predicate<Member> isUnchanged) {
        world.trace(() -> "as a trial: the " + what + " of " + member.memberId());
        world.after(nanos, () -> {
            if (simulation
                    .mostRecent()
                    .orElseThrow()
                    .state
                    .member(PAYMENTS, member.memberId())
                    .filter(one -> one.incarnation() == member.incarnation())
                    .filter(isUnchanged)
                    .isPresent()) {
                throw new Violation("slow: the " + what + " of " + member.memberId() + " waits for the long lease");
            }
        });
    }
}
