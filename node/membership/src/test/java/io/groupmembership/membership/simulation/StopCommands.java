package io.groupmembership.membership.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The stop commands that run or have failed. Their work goes to nobody else until their member's lease is over. */
final class StopCommands {
    private final Simulation simulation;
    private final List<LauncherModel> running = new ArrayList<>();
    private final List<LauncherModel> failed = new ArrayList<>();

    StopCommands(Simulation simulation) {
        this.simulation = simulation;
    }

    /** @param done is told whether it has succeeded */
    void run(LauncherModel launcher, Consumer<Boolean> done) {
        World world = simulation.world;
        running.add(launcher);
        world.after(world.between(0, world.chance(0.5) ? 100 * World.MILLI : 25 * World.SECOND), () -> {
            boolean succeeds = world.chance(0.95);
            running.remove(launcher);
            if (!succeeds) {
                failed.add(launcher);
                launcher.agent().needsItsLease = true;
            }
            if (launcher.agent().needsItsLease) {
                // the bound for a lost member counts from the end of the agent's other commands
                launcher.agent().host.changedNanos = world.now();
            }
            done.accept(succeeds);
        });
    }

    /** After a failure, the work may go on, and the lease is renewed until the agent's other runs have ended. */
    Stream<LauncherModel> running() {
        return Stream.concat(
                running.stream(),
                failed.stream().filter(launcher -> launcher.agent().hasValidLease()));
    }

    private Stream<LauncherModel> unfinished() {
        return Stream.concat(running.stream(), failed.stream())
                .filter(launcher -> !simulation.checks.wasRemoved(launcher.incarnation));
    }

    /** @param job a shard, or {@link LivenessChecks#LEAD} */
    void onWorkStarted(int job) {
        forbid(launcher -> launcher.job == job);
    }

    void onLeave(long incarnation) {
        forbid(launcher -> launcher.incarnation == incarnation);
    }

    private void forbid(Predicate<LauncherModel> which) {
        unfinished().filter(which).findFirst().ifPresent(launcher -> {
            throw new Violation("two copies: " + launcher.agent().name() + " hands "
                    + LivenessChecks.nameOf(launcher.job) + " on before its stop command has succeeded");
        });
    }
}
