package io.groupmembership.sidecar.rules.application;

import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.AgentContextSupport;
import io.groupmembership.sidecar.rules.promise.Candidacy;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Takes new work away from a member whose application is shutting down, without stopping the work that it has.
 *
 * <ol>
 *   <li>After SIGTERM, the member reports that it is not ready. Unlike a drain, that ends with the membership. A pod
 *       that is being deleted needs no report, because the operator has marked it.
 *   <li>If the member has published an address, its command gets the signal only once a view shows that report.
 *       Otherwise the report waits briefly, so that a quick exit costs only one view.
 *   <li>The member gives up the lead as soon as no promise is left.
 * </ol>
 */
public class GracefulShutdown extends AgentContextSupport {
    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration QUICK_EXIT = Duration.ofMillis(500);

    private OptionalLong reportAtNanos = OptionalLong.empty();
    private boolean holdsSignal;
    private boolean isPodTerminating;

    public GracefulShutdown(AgentContext context) {
        super(context);
    }

    /**
     * Begins the shutdown after SIGTERM, while a command runs. Returns whether the signal must wait for
     * {@link #releaseSignal}.
     */
    public boolean begin() {
        if (reportAtNanos.isPresent()) {
            return false;
        }
        holdsSignal = settings.hasAddress();
        reportAtNanos = OptionalLong.of(timer.after(holdsSignal ? Duration.ZERO : QUICK_EXIT));
        timer.signalChange();
        return holdsSignal;
    }

    /** Returns true once, when it is time to handle the signal. */
    public final boolean releaseSignal() {
        boolean isDue = holdsSignal
                && (!member.candidacy().isListedAsReady()
                        || timer.isDueElseWake(reportAtNanos.orElseThrow() + REPORT_TIMEOUT.toNanos()));
        holdsSignal &= !isDue;
        return isDue;
    }

    /**
     * Called when the pod is being deleted. A command that runs only on the leader serves until it ends, because no
     * other pod could take its traffic.
     */
    public final void onPodTerminating() {
        isPodTerminating = settings.whileLeader().isEmpty();
    }

    final boolean hasGraceLeft() {
        return reportAtNanos.isPresent()
                && !timer.isDueElseWake(
                        reportAtNanos.getAsLong() + settings.stop().grace().toNanos());
    }

    final boolean hasBegun() {
        return isPodTerminating || reportAtNanos.isPresent();
    }

    /** Reports the member as not ready when that is due, and gives up the lead once no promise is left. */
    public final void onTick(boolean commandRuns) {
        Candidacy candidacy = member.candidacy();
        boolean reports = reportAtNanos.isPresent() && commandRuns && timer.isDueElseWake(reportAtNanos.getAsLong());
        if (reports && candidacy.refuseTraffic()) {
            timer.signalChange();
        }
        if (reports || isPodTerminating) {
            timer.wakeIn(candidacy.promisedNanos(timer.now()));
            if (candidacy.retireIfUnused(timer.now())) {
                member.publish();
            }
        }
    }
}
