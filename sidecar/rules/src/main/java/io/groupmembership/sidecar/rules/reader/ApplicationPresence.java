package io.groupmembership.sidecar.rules.reader;

import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.AgentContextSupport;
import io.groupmembership.sidecar.rules.lease.MemberState;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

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
public final class ApplicationPresence extends AgentContextSupport {
    private static final Duration RECONNECT_TIME = Duration.ofSeconds(3);
    private static final Duration MIN_DELAY = Duration.ofSeconds(1);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(3);
    private static final Duration MAX_DELAY = Duration.ofSeconds(30);

    private final Supplier<Optional<Long>> watchedIncarnation;
    private final Runnable joinAsNewInstance;
    private final Runnable repeatJoin;
    private final int launchers;
    private long presentUntilNanos;
    private long nextCheckNanos;
    private boolean needsCheck;
    private boolean isUndecided;
    private boolean isMissing;

    public ApplicationPresence(
            AgentContext context,
            Supplier<Optional<Long>> watchedIncarnation,
            Runnable joinAsNewInstance,
            Runnable repeatJoin) {
        super(context);
        this.watchedIncarnation = watchedIncarnation;
        this.joinAsNewInstance = joinAsNewInstance;
        this.repeatJoin = repeatJoin;
        launchers = settings.launchers();
        nextCheckNanos = timer.now();
    }

    void onAdmitted() {
        isMissing = false;
        needsCheck = false;
        markPresent();
    }

    private void markPresent() {
        presentUntilNanos =
                Math.max(timer.after(RECONNECT_TIME), member.leaseEnd().orElse(Long.MIN_VALUE));
        isUndecided = false;
    }

    /**
     * Called for a request of a process that may use this incarnation. Its last request may arrive after its stream has
     * broken.
     */
    void onRequest() {
        if (launchers == 0) {
            markPresent();
        }
    }

    void onStreamEnded() {
        needsCheck = true;
    }

    /**
     * Called for a request of a process that may belong to a new run of the application, and then must not use this
     * incarnation. The older the process is, the less often the nodes are asked.
     */
    void onRequestOfLaterProcess(long startedNanos, boolean nodesCanTell) {
        if (member.snapshot().state() != MemberState.MEMBER
                || watchedIncarnation.get().isEmpty()) {
            return;
        }
        if (nodesCanTell) {
            long tenthNanos = timer.since(startedNanos).toNanos() / 10;
            check(Math.clamp(tenthNanos, MIN_DELAY.toNanos(), MAX_DELAY.toNanos()));
        } else {
            joinAsNewInstance.run();
        }
    }

    private void check(long delayNanos) {
        if (timer.isDueElseWake(nextCheckNanos)) {
            nextCheckNanos = timer.now() + delayNanos;
            timer.wakeIn(delayNanos);
            repeatJoin.run();
        }
    }

    boolean isMissing() {
        return isMissing;
    }

    /** Takes the HTTP status of the repeated join; 0 if there was no response. */
    public void onCheckResponse(int status) {
        isUndecided = status == 0 || status >= 500;
        needsCheck = isUndecided || status == 429;
        timer.signalChange();
    }

    /** Decides whether the application is missing, and keeps the member from leading while it is. */
    public void onTick(ReaderRegistry readers) {
        if (!settings.isSidecar() || watchedIncarnation.get().isEmpty()) {
            return;
        }
        boolean isConnected = readers.countCurrent(launchers > 0) >= Math.max(1, launchers);
        if (isConnected) {
            needsCheck = false;
            markPresent();
        }
        boolean isPresent = isConnected || !timer.isDueElseWake(presentUntilNanos);
        if (!isPresent && needsCheck) {
            check(RETRY_DELAY.toNanos());
        }
        boolean wasMissing = isMissing;
        isMissing = !isPresent && (launchers > 0 || isUndecided);
        if (isMissing != wasMissing) {
            log.warn(
                    isMissing
                            ? "the application has ended or restarted, so the member can't lead for now"
                            : "the member may lead again");
            member.setLacksApplication(isMissing);
        }
    }
}
