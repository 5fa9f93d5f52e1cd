package io.groupmembership.membership.simulation;

import io.groupmembership.sidecar.rules.lease.MemberSnapshot;
import io.groupmembership.sidecar.rules.lease.MemberState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The work that a pod's command has started outside its container, and the stop command that ends it. Like the
 * launcher's marker, this outlasts containers and sidecars. Nobody else may start the work before the stop command has
 * succeeded, or the lease has expired.
 */
final class WorkElsewhere {
    private final Simulation simulation;
    private final World world;
    private final Pod pod;
    private final List<Runnable> whenStopped = new ArrayList<>();
    private boolean goesOn;
    private long incarnation;

    /** The end of the last lease that the launcher has heard of without a gap, by the pod's clock. */
    private long leaseEndsNanos;

    /** A stop command ends with its container. */
    private int container;

    private boolean isStopping;

    WorkElsewhere(Simulation simulation, Pod pod) {
        this.simulation = simulation;
        this.world = simulation.world;
        this.pod = pod;
    }

    boolean goesOn() {
        return goesOn;
    }

    void onRunStarted(MemberSnapshot self) {
        if (goesOn) {
            throw new Violation("stop command: " + pod.name + " runs again before it has succeeded");
        }
        simulation.pods.forEach(other -> other.work.checkIsOver());
        goesOn = true;
        incarnation = self.incarnation();
        leaseEndsNanos = Objects.requireNonNull(self.leaseEndsNanos());
    }

    private void checkIsOver() {
        if (goesOn && leaseEndsNanos - pod.clock.at(world.now()) > 0) {
            throw new Violation("two copies: " + pod.name + " hands the lead on before its stop command has succeeded");
        }
    }

    void onAnswer(MemberSnapshot self) {
        Long endsNanos = self.leaseEndsNanos();
        if (endsNanos != null
                && self.state() == MemberState.MEMBER
                && self.incarnation() == incarnation
                && leaseEndsNanos - self.atNanos() > 0) {
            leaseEndsNanos = Math.max(leaseEndsNanos, endsNanos);
        }
    }

    /** Checks that the stop command gets its half of this stop time before the lease expires. */
    void checkTimeIsLeft(long killAtNanos, long stopNanos) {
        if (leaseEndsNanos - killAtNanos < stopNanos / 2) {
            throw new Violation("no time: the stop command of " + pod.name + " would start when the lease expires");
        }
    }

    void onContainerEnded() {
        container++;
        isStopping = false;
        whenStopped.clear();
    }

    /** Runs the stop command, unless it runs already. If it fails, the container ends. */
    void stop() {
        if (isStopping || !goesOn) {
            return;
        }
        isStopping = true;
        int inContainer = container;
        world.after(world.between(0, world.chance(0.7) ? 100 * World.MILLI : 20 * World.SECOND), () -> {
            if (container != inContainer) {
                return;
            }
            if (world.chance(0.1)) {
                pod.applicationCrashes(world.between(World.MILLI, 8 * World.SECOND));
                return;
            }
            isStopping = false;
            goesOn = false;
            List<Runnable> waiting = List.copyOf(whenStopped);
            whenStopped.clear();
            waiting.forEach(Runnable::run);
        });
    }

    void whenStopped(Runnable action) {
        whenStopped.add(action);
    }
}
