package io.groupmembership.membership.simulation;

import java.util.SplittableRandom;

/** What happens to pods, beside what happens to all agents. */
final class PodFaults extends Faults {
    PodFaults(Simulation simulation, SplittableRandom random) {
        super(simulation, random);
    }

    void begin() {
        Pod pod = new Pod(simulation, PAYMENTS, "pod-" + simulation.pods.size(), new PodRules(), true);
        simulation.pods.add(pod);
        world.after(skewedBetween(World.MILLI, 3 * World.SECOND), pod::applicationStarts);
    }

    void disturb() {
        if (simulation.pods.isEmpty()) {
            return;
        }
        Pod pod = simulation.pods.get(oneOf(simulation.pods.size()));
        long nanos = skewedBetween(World.MILLI, 8 * World.SECOND);
        switch (oneOf(6)) {
            case 0 -> pod.agentEnds(chance(0.5));
            case 1 -> pod.delete(1 + oneOf(5), nanos);
            case 2 -> pod.exec();
            case 3 -> {
                pod.operatorAway = true;
                world.after(nanos, pod::operatorReturns);
            }
            default -> pod.applicationCrashes(nanos);
        }
    }
}
