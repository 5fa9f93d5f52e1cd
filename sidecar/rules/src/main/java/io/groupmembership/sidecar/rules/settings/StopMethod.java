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
 * @param command a shell command that ends work which lives elsewhere
 * @param sharesCpuLimit whether the launcher in a pod may be held up by the command
 */
public record StopMethod(
        StopSignal signal, boolean onlyFirst, Duration grace, Optional<String> command, boolean sharesCpuLimit) {
    public static final StopMethod DEFAULT =
            new StopMethod(StopSignal.TERM, false, Duration.ZERO, Optional.empty(), false);

    /** The part of the stop time that belongs to the stop command. */
    public long reserveNanos(StopTime time) {
        return command.isPresent() ? time.nanos() / 2 : 0;
    }
}
