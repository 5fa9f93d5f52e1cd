package io.groupmembership.sidecar.rules.settings;

import io.groupmembership.protocol.lease.StopSignal;
import io.groupmembership.protocol.lease.StopTime;
import java.time.Duration;
import java.util.Optional;

/**
 * How a command that runs on the leader, or for a shard, is stopped.
 *
 * @param onlyFirst whether the other processes get the signal only after the first one has ended
 * @param grace how long a planned stop may take while the lease is renewed; zero for the stop time
 * @param moveGrace the same for a command whose lead or shard is drained or moved
 * @param command a shell command that ends work which lives elsewhere
 * @param sharesCpuLimit whether the launcher in a pod may be held up by the command
 */
public record StopMethod(
        StopSignal signal,
        boolean onlyFirst,
        Duration grace,
        Duration moveGrace,
        Optional<String> command,
        boolean sharesCpuLimit) {
    /** The default grace period of a pod. */
    private static final Duration DEFAULT_MOVE_GRACE = Duration.ofSeconds(30);

    /** How long to wait for a stop command. This is longer than the time after which the launcher kills it. */
    public static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(65);

    public static final StopMethod DEFAULT =
            new StopMethod(StopSignal.TERM, false, Duration.ZERO, Optional.empty(), false);

    /** Creates a method with one grace time for all planned stops. */
    public StopMethod(
            StopSignal signal, boolean onlyFirst, Duration grace, Optional<String> command, boolean sharesCpuLimit) {
        this(signal, onlyFirst, grace, grace, command, sharesCpuLimit);
    }

    /** Returns the method for the agent's own command, which gets time for a move even if no grace time is set. */
    public StopMethod withDefaultMoveGrace() {
        return grace.isZero()
                ? new StopMethod(signal, onlyFirst, grace, DEFAULT_MOVE_GRACE, command, sharesCpuLimit)
                : this;
    }

    /** The part of the stop time that belongs to the stop command. */
    public long reserveNanos(StopTime time) {
        return command.isPresent() ? time.nanos() / 2 : 0;
    }
}
