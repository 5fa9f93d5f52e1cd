package io.groupmembership.membership.simulation;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.Command.Amendment;
import io.groupmembership.membership.GroupView;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.protocol.lease.Drift;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** What happens to leaders, their applications and their streams. */
final class LeadFaults extends Faults {
    /** The manual's bound for a handover is a lease, two intervals and this. */
    private static final long HANDOVER_MARGIN_MILLIS = 3_000;

    LeadFaults(Simulation simulation, SplittableRandom random) {
        super(simulation, random);
    }

    private void amend(Agent agent, Amendment amendment) {
        world.trace(() -> agent.name() + " is amended: " + amendment);
        simulation.raft.propose(
                anyNode(), new Command.Amend(agent.group, agent.memberId, OptionalLong.empty(), List.of(amendment)));
    }

    void drain() {
        anAgent(agent -> {
            amend(agent, new Amendment.Drained(true));
            if (chance(0.9)) {
                later(skewedBetween(World.MILLI, 10 * World.SECOND), () -> amend(agent, new Amendment.Drained(false)));
            }
        });
    }

    /** The leader is cut off from all nodes, so it does not hear of its removal. */
    void cutOffLeader(long nanos) {
        leader().ifPresent(agent -> simulation.nodes().forEach(node -> cutBothFor(agent, node, nanos)));
    }

    void flapReadiness() {
        anAgent(agent -> {
            long nanos = 0;
            for (int i = 1 + oneOf(3); i > 0; i--) {
                later(nanos, () -> amend(agent, new Amendment.Ready(false)));
                nanos += skewedBetween(World.MILLI, 5 * World.SECOND);
                later(nanos, () -> amend(agent, new Amendment.Ready(true)));
                nanos += skewedBetween(10 * World.MILLI, 3 * World.SECOND);
            }
        });
    }

    /** A successor is admitted while it waits, and changes twice before it hears of that. */
    void changeUnheard() {
        anAgent(former -> simulation
                .addClient(between(0, Long.MAX_VALUE), former.group, former.memberId)
                .ifPresent(successor -> {
                    former.die();
                    changeOnceAdmitted((Agent) successor);
                }));
    }

    private void changeOnceAdmitted(Agent agent) {
        boolean isAdmitted = simulation
                .mostRecent()
                .flatMap(node -> node.state.member(agent.group, agent.memberId))
                .filter(member -> Client.placeOf(member) == agent.place)
                .isPresent();
        if (isAdmitted) {
            amend(agent, new Amendment.Ready(false));
            world.after(50 * World.MILLI, () -> amend(agent, new Amendment.Ready(true)));
            world.after(100 * World.MILLI, () -> anAgent(this::changeMetadata));
        } else if (world.now() < Plan.FAULTS_MILLIS * World.MILLI - World.SECOND) {
            world.after(100 * World.MILLI, () -> changeOnceAdmitted(agent));
        }
    }

    void failCheck() {
        anAgent(agent -> {
            world.trace(() -> "the application of " + agent.name() + " hangs");
            agent.setHealthy(false);
            later(skewedBetween(World.MILLI, 10 * World.SECOND), () -> agent.setHealthy(true));
        });
    }

    /** A leader's agent exits then, and is started again. */
    void crashCommand() {
        anAgent(agent -> {
            world.trace(() -> "a command of " + agent.name() + " exits");
            agent.crashCommand();
            long number = between(0, Long.MAX_VALUE);
            later(12 * World.SECOND, () -> {
                if (!agent.alive) {
                    simulation.addClient(number, agent.group, agent.memberId);
                }
            });
        });
    }

    void drainItself() {
        anAgent(agent -> {
            world.trace(() -> agent.name() + " drains itself");
            agent.deliver(true, agent::drainItself);
            later(skewedBetween(100 * World.MILLI, 8 * World.SECOND), () -> amend(agent, new Amendment.Drained(false)));
        });
    }

    void changeMetadata() {
        anAgent(this::changeMetadata);
    }

    private void changeMetadata(Agent agent) {
        // the nodes would keep the entries of a pod
        if (!agent.isPod()) {
            amend(agent, new Amendment.Described(Map.of("at", Long.toString(world.now()))));
        }
    }

    void repeatJoin() {
        anAgent(agent -> agent.deliver(true, agent::repeatJoin));
    }

    void silenceStream() {
        anAgent(agent -> {
            world.trace(() -> "the stream of " + agent.name() + " dies silently");
            agent.silenceStream();
        });
    }

    void stopAgent() {
        anAgent(agent -> {
            stop(agent);
            long number = between(0, Long.MAX_VALUE);
            later(
                    skewedBetween(World.MILLI, 5 * World.SECOND),
                    () -> simulation.addClient(number, agent.group, agent.memberId));
        });
    }

    private void stop(Agent agent) {
        world.trace(() -> agent.name() + " gets SIGTERM");
        agent.leave();
        world.after(3 * World.SECOND, agent::die);
    }

    private void anApplication(Consumer<Application> what) {
        anAgent(agent -> {
            if (!agent.applications.isEmpty()) {
                what.accept(agent.applications.get(oneOf(agent.applications.size())));
            }
        });
    }

    void pauseApplication() {
        anApplication(application -> pause(application, false, skewedBetween(200 * World.MILLI, 10 * World.SECOND)));
    }

    void restartApplication() {
        anApplication(application -> {
            if (application.isRunning()) {
                world.trace(() -> application.name() + " ends");
                if (chance(0.5)) {
                    application.close();
                } else {
                    application.die();
                }
                later(skewedBetween(World.MILLI, 4 * World.SECOND), () -> {
                    if (!application.agent.left) {
                        application.start();
                    }
                });
            }
        });
    }

    void reconnectApplication() {
        anApplication(application -> application.deliver(false, application::reconnect));
    }

    /** The command gets SIGTERM and stops its work, but never exits. */
    void shutDownSlowly() {
        anAgent(agent -> {
            if (agent.options.hasCommand() && !agent.options.hasDeadlines() && agent.applicationRuns()) {
                world.trace(() -> agent.name() + " shuts down slowly");
                agent.shutsDown = true;
                agent.deliverLocalInput(0, state -> state.shutdown().begin());
                later(skewedBetween(World.MILLI, 10 * World.SECOND), agent::endApplication);
            }
        });
    }

    void acknowledgeUnasked() {
        anApplication(application -> application.deliver(false, application::acknowledgeUnasked));
    }

    /**
     * Ends the leader's term while the nodes work, and expects the next application to know in time. Streams may be
     * dead, and the member may keep changing.
     */
    void timeHandover() {
        MembershipState state = simulation.mostRecent().orElseThrow().state;
        List<Member> candidates = state.view(PAYMENTS).map(GroupView::members).orElse(List.of()).stream()
                .filter(member -> member.leadOrder() != 0)
                .sorted(Comparator.comparingLong(Member::leadOrder))
                .limit(2)
                .filter(member -> member.hasLease() && member.revocation() == null)
                .toList();
        List<Agent> agents =
                candidates.stream().flatMap(member -> agentOf(member).stream()).toList();
        if (agents.size() < 2 || !simulation.leadChecks.someoneLeads(PAYMENTS)) {
            return;
        }
        Agent leader = agents.getFirst();
        if (chance(0.5)) {
            world.trace(() -> "all streams die silently");
            simulation.agents().forEach(Agent::silenceStream);
        }
        long token = simulation.leadChecks.latestToken(PAYMENTS);
        switch (oneOf(5)) {
            case 0 -> leader.die();
            case 1 -> stop(leader);
            case 2 ->
                admin(new Command.Revoke(
                        PAYMENTS,
                        leader.memberId,
                        OptionalLong.of(candidates.getFirst().incarnation())));
            case 3 -> {
                amend(leader, new Amendment.Drained(true));
                for (int second = 1; second < 20; second++) {
                    world.after(second * World.SECOND, () -> changeMetadata(leader));
                }
            }
            default -> {
                amend(leader, new Amendment.Drained(true));
                world.after(between(0, 5 * World.MILLI), () -> leader.deliver(true, leader::repeatJoin));
            }
        }
        long boundMillis = candidates.getFirst().longestLeaseMillis()
                + 2 * state.policy(PAYMENTS).intervalMillis()
                + HANDOVER_MARGIN_MILLIS;
        long boundNanos = boundMillis * World.MILLI;
        // a new monitor waits before it removes anybody, which has a bound of its own
        long calmSinceNanos = world.now() - boundNanos - simulation.timing.nodeLeaseMillis() * World.MILLI;
        world.after(simulation.plan.clocksDrift() ? Drift.BOUND.waited(boundNanos) : boundNanos, () -> {
            if (simulation.leadChecks.latestToken(PAYMENTS) == token && simulation.takeoverNanos < calmSinceNanos) {
                throw new Violation("no leader: no application has taken over from " + leader.name() + " in "
                        + boundMillis + " ms");
            }
        });
    }
}
