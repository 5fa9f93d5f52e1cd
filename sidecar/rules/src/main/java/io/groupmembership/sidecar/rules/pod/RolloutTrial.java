package io.groupmembership.sidecar.rules.pod;

import io.groupmembership.sidecar.rules.application.ApplicationState;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.AgentContextSupport;
import io.groupmembership.sidecar.rules.promise.Candidacy;

/**
 * Decides whether a pod's release is known to work, so that Kubernetes may count the pod as ready. The trial is passed
 * once the pod has led and been ready for the trial's time without a break, and its liveness probes pass. It is also
 * passed once the operator says that another pod of the release has passed it.
 */
public final class RolloutTrial extends AgentContextSupport {
    private final ApplicationState application;
    private final PodProbes probes;
    private boolean passed;

    /** The fencing token of the run that has worked since {@link #sinceNanos}; 0 if none works. */
    private long token;

    private long sinceNanos;

    public RolloutTrial(AgentContext context, ApplicationState application, PodProbes probes) {
        super(context);
        this.application = application;
        this.probes = probes;
        this.passed = settings.trial().isEmpty();
    }

    public void onPassedElsewhere() {
        passed = true;
    }

    /**
     * Returns whether the trial is passed. Until it is, call this after each change, so that no break goes unnoticed.
     */
    public boolean pollPassed() {
        if (passed) {
            return true;
        }
        boolean works = settings.role() == Candidacy.Role.UNCHECKED || application.isPassing();
        long working = works ? application.leaderToken() : 0;
        if (working != token) {
            token = working;
            sinceNanos = timer.now();
        }
        passed = token != 0
                && probes.areLive()
                && timer.isDueElseWake(
                        sinceNanos + settings.trial().orElseThrow().toNanos());
        return passed;
    }
}
