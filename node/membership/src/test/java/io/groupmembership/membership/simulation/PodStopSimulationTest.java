package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.detection.ClusterTiming;
import io.groupmembership.protocol.HeartbeatMode;
import io.groupmembership.protocol.lease.StopSignal;
import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.reader.PodStopCommand;
import io.groupmembership.sidecar.rules.settings.StopMethod;
import io.groupmembership.sidecar.rules.settings.WhileLeaderOptions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Pods with a stop command, whose containers and sidecars are killed, and which are drained and deleted.
 * {@link WorkElsewhere} has the properties.
 */
@Tag("slow")
class PodStopSimulationTest {
    private static final int SEEDS = 100;
    private static final int MAX_AGENTS = 256;
    private static final long FAULTS_NANOS = 120 * World.SECOND;

    /** What breaks, if anything does. */
    private static Optional<String> run(long seed, PodRules rules, Parts parts) {
        Plan plan = new Plan(seed, 3, false, GroupPolicy.DEFAULT, Plan.Ending.ALL_IS_WELL, List.of());
        Simulation simulation = new Simulation(plan, parts, null, ClusterTiming.FAST, MAX_AGENTS);
        simulation.hasApplications = true;
        simulation.agentOptions = drawn -> withStopCommand(drawn, seed);
        SplittableRandom random = new SplittableRandom(seed);
        World world = simulation.world;
        try {
            simulation.start();
            world.runUntil(World.SECOND);
            simulation.raft.propose(
                    simulation.nodes().getFirst(), new Command.PutPolicy(Faults.PAYMENTS, plan.policy()));
            world.runUntil(2 * World.SECOND);
            for (int i = 0; i < 3; i++) {
                Pod pod = new Pod(simulation, Faults.PAYMENTS, "pod-" + i, rules, true);
                simulation.pods.add(pod);
                world.after(random.nextLong(3 * World.SECOND), pod::applicationStarts);
            }
            for (int i = 0; i < 14; i++) {
                world.at(random.nextLong(10 * World.SECOND, FAULTS_NANOS), () -> disturb(simulation, random));
            }
            // a stop command may fail several times in a row
            for (long end = FAULTS_NANOS + 90 * World.SECOND; end < 5 * FAULTS_NANOS; end += 30 * World.SECOND) {
                world.runUntil(end);
                if (simulation.pods.stream().filter(pod -> pod.work.goesOn()).count() == 1 && isLed(simulation)) {
                    return Optional.empty();
                }
            }
            return Optional.of("liveness: the work does not run in exactly one pod");
        } catch (Violation broken) {
            return Optional.of(broken.what());
        }
    }

    private static boolean isLed(Simulation simulation) {
        return simulation.agents().stream()
                .flatMap(agent -> agent.applications.stream())
                .anyMatch(application -> application.isLauncher() && application.leadsWith() != 0);
    }

    private static SimulatedAgentOptions withStopCommand(SimulatedAgentOptions drawn, long seed) {
        Duration grace = Duration.ofSeconds(seed % 2 * 6);
        return new SimulatedAgentOptions(
                drawn.group(),
                drawn.memberId(),
                true,
                drawn.nodeCount(),
                HeartbeatMode.UDP,
                false,
                Optional.of(new WhileLeaderOptions(Duration.ofSeconds(2), false, false, Duration.ZERO)),
                Optional.empty(),
                new StopMethod(StopSignal.TERM, false, grace, Optional.of("demote"), false),
                Optional.empty(),
                Optional.empty());
    }

    /** Applies a fault to a pod that has work, if there is one. */
    private static void disturb(Simulation simulation, SplittableRandom random) {
        Pod pod = simulation.pods.stream()
                .filter(one -> one.work.goesOn())
                .findFirst()
                .orElse(simulation.pods.get(random.nextInt(simulation.pods.size())));
        long nanos = random.nextLong(World.MILLI, random.nextBoolean() ? World.SECOND : 20 * World.SECOND);
        switch (random.nextInt(7)) {
            case 0 -> pod.agentEnds(random.nextBoolean());
            case 1 -> pod.delete(random.nextInt(1, 6), nanos);
            case 2, 3 -> {
                setDrained(simulation, pod, true);
                simulation.world.after(nanos, () -> setDrained(simulation, pod, false));
            }
            case 4 -> {
                pod.applicationCrashes(nanos);
                simulation.world.after(2 * World.SECOND, () -> pod.agent().repeatJoin());
            }
            default -> pod.applicationCrashes(nanos);
        }
    }

    private static void setDrained(Simulation simulation, Pod pod, boolean drained) {
        simulation.raft.propose(
                simulation.nodes().getFirst(),
                new Command.Amend(
                        pod.group, pod.name, OptionalLong.empty(), List.of(new Command.Amendment.Drained(drained))));
    }

    private static Stream<String> violations(PodRules rules, Parts parts) {
        return IntStream.range(0, SEEDS)
                .mapToObj(seed -> run(seed, rules, parts).map(what -> what + ", with seed " + seed))
                .flatMap(Optional::stream);
    }

    @Test
    void nobodyTakesOverBeforeTheStopCommandHasSucceededOrTheLeaseHasExpired() {
        assertThat(violations(new PodRules(), Parts.PRODUCTION)).isEmpty();
    }

    static Stream<Arguments> mutations() {
        return Stream.of(
                ofPod("the operator reports the end of the container", "two copies", new PodRules() {
                    @Override
                    boolean isReported(SimulatedAgentOptions sidecar) {
                        return true;
                    }
                }),
                ofPod("a restarted container stands by at once", "stop command", new PodRules() {
                    @Override
                    boolean stopsAtRestart() {
                        return false;
                    }
                }),
                ofPod("the launcher gives its promise back first", "two copies", new PodRules() {
                    @Override
                    boolean awaitsStopCommand() {
                        return false;
                    }
                }),
                ofSidecar(
                        "the nodes are made to look at the pod", "two copies", context -> new PodStopCommand(context) {
                            @Override
                            protected boolean isDue(String launcher) {
                                return false;
                            }
                        }),
                ofSidecar("a new sidecar joins without a launcher", "two copies", context -> new PodStopCommand(context) {
                    @Override
                    protected boolean mayBeDueFromEarlier() {
                        return false;
                    }
                }),
                ofSidecar("the promise is not prolonged", "two copies", context -> new PodStopCommand(context) {
                    @Override
                    protected boolean mayRun(long killedNanos) {
                        return false;
                    }
                }),
                ofSidecar("the command gets the whole stop time", "no time", context -> new PodStopCommand(context) {
                    @Override
                    protected StopTime reserveIn(StopTime time) {
                        return time;
                    }
                }));
    }

    private static Arguments ofPod(String mistake, String property, PodRules rules) {
        return Arguments.argumentSet(mistake, property, rules, Parts.PRODUCTION);
    }

    private static Arguments ofSidecar(String mistake, String property, Function<AgentContext, PodStopCommand> create) {
        return Arguments.argumentSet(mistake, property, new PodRules(), new Parts() {
            @Override
            PodStopCommand podStopCommand(AgentContext context) {
                return create.apply(context);
            }
        });
    }

    @ParameterizedTest
    @MethodSource("mutations")
    void aBrokenRuleViolatesItsProperty(String property, PodRules rules, Parts parts) {
        assertThat(violations(rules, parts)
                        .filter(what -> what.startsWith(property))
                        .findFirst())
                .isPresent();
    }
}
