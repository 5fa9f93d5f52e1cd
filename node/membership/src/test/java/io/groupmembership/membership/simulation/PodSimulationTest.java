package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.GroupKey;
import io.groupmembership.membership.detection.ClusterTiming;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Pods whose applications and agents end and come back each for itself, while kubelets report late and the operator is
 * away at times. The properties speak of the application: no view leaves one out that believes to be in, and no run has
 * the incarnation of another.
 */
@Tag("slow")
class PodSimulationTest {
    private static final int SEEDS = 300;
    private static final int PODS = 4;
    private static final int MAX_AGENTS = 256;
    private static final long FAULTS_NANOS = 60 * World.SECOND;

    /** What breaks, if anything does. */
    private static Optional<String> run(long seed, PodRules rules) {
        Plan plan = new Plan(seed, 3, false, Plan.POLICIES.getFirst(), Plan.Ending.ALL_IS_WELL, List.of());
        Simulation simulation = new Simulation(plan, Parts.PRODUCTION, null, ClusterTiming.FAST, MAX_AGENTS);
        SplittableRandom random = new SplittableRandom(seed);
        World world = simulation.world;
        List<Pod> pods = new ArrayList<>();
        try {
            simulation.start();
            GroupKey group = new GroupKey("default", "payments");
            world.runUntil(World.SECOND);
            simulation.raft.propose(simulation.nodes().getFirst(), new Command.PutPolicy(group, plan.policy()));
            world.runUntil(2 * World.SECOND);
            for (int i = 0; i < PODS; i++) {
                Pod pod = new Pod(simulation, group, "pod-" + i, rules, i > 0);
                pods.add(pod);
                world.after(random.nextLong(10 * World.SECOND), pod::applicationStarts);
            }
            for (int i = 0; i < 25; i++) {
                Pod pod = pods.get(random.nextInt(PODS));
                long at = random.nextLong(10 * World.SECOND, FAULTS_NANOS);
                long again = random.nextLong(World.MILLI, random.nextBoolean() ? World.SECOND : 8 * World.SECOND);
                int graceSeconds = random.nextInt(1, 6);
                switch (random.nextInt(6)) {
                    case 2 -> world.at(at, () -> pod.delete(graceSeconds, again));
                    case 3 -> world.at(at, pod::exec);
                    case 0 -> world.at(at, () -> pod.agentEnds(random.nextBoolean()));
                    case 1 -> world.at(at, () -> pod.operatorAway = !pod.operatorAway);
                    default -> world.at(at, () -> pod.applicationCrashes(again));
                }
            }
            // the copy has the label for a while, and another pod lacks it for a while
            for (Pod pod : pods.subList(0, 2)) {
                boolean isCopy = pod == pods.getFirst();
                long at = random.nextLong(10 * World.SECOND, 40 * World.SECOND);
                world.at(at, () -> pod.label(isCopy));
                world.at(at + random.nextLong(World.MILLI, 28 * World.SECOND), () -> pod.label(!isCopy));
            }
            world.runUntil(FAULTS_NANOS + 10 * World.SECOND);
            pods.forEach(Pod::operatorReturns);
            world.runUntil(FAULTS_NANOS + 60 * World.SECOND);
            check(simulation, pods);
            checkExec(world, pods.getLast());
            return Optional.empty();
        } catch (Violation broken) {
            return Optional.of(broken.what());
        }
    }

    private static void checkExec(World world, Pod pod) {
        long before = pod.incarnation();
        pod.exec();
        world.runUntil(world.now() + 5 * World.SECOND);
        if (!pod.believesItIsMember(before)) {
            throw new Violation("accuracy: kubectl exec has ended the membership of " + pod.name);
        }
    }

    private static void check(Simulation simulation, List<Pod> pods) {
        for (Pod pod : pods) {
            Optional<Long> incarnation = simulation
                    .mostRecent()
                    .orElseThrow()
                    .state
                    .member(pod.group, pod.name)
                    .map(member -> member.incarnation());
            boolean isCopy = pod == pods.getFirst();
            if (isCopy && incarnation.isPresent()) {
                throw new Violation("validity: " + pod.name + " is a copy without a label, and a member");
            }
            if (!isCopy && !incarnation.map(pod::believesItIsMember).orElse(false)) {
                throw new Violation("completeness: the application of " + pod.name + " runs, and is no member");
            }
        }
    }

    @Test
    void noTwoRunsShareATokenAndNoRunIsRemovedWhileItHoldsALease() {
        assertThat(IntStream.range(0, SEEDS)
                        .parallel()
                        .mapToObj(seed -> run(seed, new PodRules()).map(what -> seed + ": " + what))
                        .flatMap(Optional::stream))
                .isEmpty();
    }

    static Stream<PodRules> brokenRules() {
        return Stream.of(
                new PodRules.LendsToAll(),
                new PodRules.EndsAtOnce(),
                new PodRules.DropsUnlabelledAtOnce(),
                new PodRules.KeepsUnlabelled(),
                new PodRules.SpeaksForAll(),
                new PodRules.TrustsDeletion(),
                new PodRules.JoinsAnewForAnyProcess(),
                new PodRules.NeverChecksPod());
    }

    @ParameterizedTest
    @MethodSource("brokenRules")
    void breakingAnyRuleCausesAViolation(PodRules broken) {
        assertThat(IntStream.range(0, SEEDS)
                        .parallel()
                        .mapToObj(seed -> run(seed, broken))
                        .anyMatch(Optional::isPresent))
                .isTrue();
    }
}
