package io.groupmembership.sidecar.rules;

import java.time.Duration;

/**
 * Notices that the application beside a sidecar has ended. The nodes then usually end the membership, but they need the
 * API server for that. So the member also gives up its token, which its heartbeat key allows.
 *
 * <ol>
 *   <li>The application is present while it uses this incarnation, and until the last lease that it knows has ended. If
 *       the pod has launchers, only they count, and all must be connected.
 *   <li>If a launcher is not present, the application is missing.
 *   <li>Any other application may have merely stopped asking. If its stream has broken, or a later process asks, a
 *       repeated join makes the nodes check the pod. It is missing if it is not present, and they can't decide.
 * </ol>
 */
public final class ApplicationPresence {
    private static final Duration RECONNECT_TIME = Duration.ofSeconds(3);
    private static final Duration MIN_DELAY = Duration.ofSeconds(1);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(3);
    private static final Duration MAX_DELAY = Duration.ofSeconds(30);

    private final AgentState agent;
    private int launchers;
    private long presentUntilNanos;
    private long nextCheckNanos;
    private boolean needsCheck;
    private boolean isUndecided;
    private boolean isMissing;

    ApplicationPresence(AgentState agent) {
        this.agent = agent;
        launchers = agent.settings.launchers();
        nextCheckNanos = agent.timer.now();
    }

    void onAdmitted() {
        isMissing = false;
        needsCheck = false;
        markPresent();
    }

    private void markPresent() {
        presentUntilNanos =
                Math.max(agent.timer.after(RECONNECT_TIME), agent.leaseEnd().orElse(Long.MIN_VALUE));
        isUndecided = false;
    }

    /** A process asks that may use this incarnation. Its last request may arrive after its stream has broken. */
    void onRequest() {
        if (launchers == 0) {
            markPresent();
        }
    }

    void onStreamEnded() {
        needsCheck = true;
    }

    /**
     * A process asks that may belong to a new run of the application, which must not use this incarnation. The older the
     * process is, the less often the nodes are asked.
     */
    void onRequestOfLaterProcess(long startedNanos, boolean nodesCanTell) {
        if (nodesCanTell) {
            long tenthNanos = agent.timer.since(startedNanos).toNanos() / 10;
            check(Math.clamp(tenthNanos, MIN_DELAY.toNanos(), MAX_DELAY.toNanos()));
        } else {
            agent.lifecycle().joinAsNewInstance();
        }
    }

    private void check(long delayNanos) {
        if (agent.timer.isDueElseWake(nextCheckNanos)) {
            nextCheckNanos = agent.timer.now() + delayNanos;
            agent.timer.wakeIn(delayNanos);
            agent.lifecycle().repeatJoin();
        }
    }

    boolean isMissing() {
        return isMissing;
    }

    /** @param status of the answer to the repeated join; 0 if there was none */
    public void onCheckResponse(int status) {
        isUndecided = status == 0 || status >= 500;
        needsCheck = isUndecided || status == 429;
        agent.timer.signalChange();
    }

    /** Part of {@link AgentState#advanceTo}. */
    void onTick() {
        if (!agent.settings.isSidecar() || agent.lifecycle().watch().isEmpty()) {
            return;
        }
        // an older operator does not say how many there are
        launchers = launchers == 0 && agent.readers().countCurrent(true) > 0 ? 1 : launchers;
        boolean isConnected = agent.readers().countCurrent(launchers > 0) >= Math.max(1, launchers);
        if (isConnected) {
            needsCheck = false;
            markPresent();
        }
        boolean isPresent = isConnected || !agent.timer.isDueElseWake(presentUntilNanos);
        if (!isPresent && needsCheck) {
            check(RETRY_DELAY.toNanos());
        }
        boolean wasMissing = isMissing;
        isMissing = !isPresent && (launchers > 0 || isUndecided);
        if (isMissing != wasMissing) {
            agent.log.warn(
                    isMissing
                            ? "the application has ended or restarted, so the member can't lead for now"
                            : "the member may lead again");
            agent.candidacy().lacksApplication(isMissing);
            agent.publish();
        }
    }
}
