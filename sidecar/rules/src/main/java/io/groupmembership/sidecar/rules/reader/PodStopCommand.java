package io.groupmembership.sidecar.rules.reader;

import io.groupmembership.protocol.lease.StopTime;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.AgentContextSupport;
import io.groupmembership.sidecar.rules.settings.StopMethod;

/**
 * Keeps the next member from leading before the stop command of a pod has succeeded, or the lease has expired. The
 * launcher runs that command. It gives its promise back only after a success, and a restarted launcher connects only
 * after one.
 *
 * <ol>
 *   <li>The command's processes get SIGKILL earlier, so that the stop command starts before the lease expires.
 *   <li>While the launcher is connected, its promise is prolonged for as long as the stop command may take.
 *   <li>If a launcher has gone without giving its promise back, the stop command may not have run. The nodes would
 *       remove the member at once if a join or a leave made them see that its container has ended. So the member
 *       repeats no join until that promise has expired, and says that its work goes on if it leaves.
 *   <li>For the same reason, a new instance sends its join only while a launcher is connected.
 * </ol>
 */
public class PodStopCommand extends AgentContextSupport {
    private final boolean isSet;

    public PodStopCommand(AgentContext context) {
        super(context);
        isSet = settings.isSidecar() && settings.stop().command().isPresent();
    }

    /** Returns the time for the command's processes, which leaves the stop command its part. */
    protected StopTime reserveIn(StopTime time) {
        long reserveNanos = isSet ? settings.stop().reserveNanos(time) : 0;
        return new StopTime(
                time.nanos() - reserveNanos, time.marginNanos() + reserveNanos, time.roomNanos(), time.fit());
    }

    /** Whether the stop command may still run, if the command's processes were killed by this time. */
    protected boolean mayRun(long killedNanos) {
        return isSet && timer.since(killedNanos).compareTo(StopMethod.COMMAND_TIMEOUT) < 0;
    }

    /** Whether a stop command may be due for an earlier membership, whose promises this sidecar may not know. */
    protected boolean mayBeDueFromEarlier() {
        return isSet;
    }

    /** Whether this launcher has a promise, which stands for work that only its stop command ends. */
    protected boolean isDue(String launcher) {
        long promisedNanos = isSet ? member.candidacy().promisedNanos(launcher, timer.now()) : 0;
        timer.wakeIn(promisedNanos);
        return promisedNanos > 0;
    }
}
