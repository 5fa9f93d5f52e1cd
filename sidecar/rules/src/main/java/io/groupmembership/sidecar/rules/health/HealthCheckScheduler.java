package io.groupmembership.sidecar.rules.health;

import io.groupmembership.sidecar.rules.application.ApplicationState;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.AgentContextSupport;
import io.groupmembership.sidecar.rules.pod.PreStopHooks;
import io.groupmembership.sidecar.rules.timing.RequestSlot;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides when to check the application, and what follows from its {@link HealthTracker}. An application that runs only
 * on the leader is checked only then, and its failure ends the member's lead.
 */
public final class HealthCheckScheduler extends AgentContextSupport implements ScheduledCheck {
    private final ApplicationState application;
    private final PreStopHooks hooks;
    private final Optional<HealthTracker> health;
    private final RequestSlot slot;

    /** The run of the application that is being checked; 0 if it does not run. */
    private long run;

    private HealthTracker.State lastState = HealthTracker.State.STARTING;
    private long begunNanos;

    public HealthCheckScheduler(AgentContext context, ApplicationState application, PreStopHooks hooks) {
        super(context);
        this.application = application;
        this.hooks = hooks;
        health = settings.check().map(HealthTracker::new);
        slot = new RequestSlot(timer);
    }

    @Override
    public boolean startIfDue() {
        if (health.isEmpty() || slot.isInFlight()) {
            return false;
        }
        if (currentRun() != run) {
            run = currentRun();
            application.onCheckFailed("it does not lead");
            lastState = HealthTracker.State.STARTING;
            health.get().onStart(timer.now());
            slot.cancel();
        }
        begunNanos = timer.now();
        return run != 0 && slot.isFree() && slot.acquire(health).isPresent();
    }

    private long currentRun() {
        return settings.whileLeader().isPresent() ? hooks.servingToken() : 1;
    }

    @Override
    public void onResult(Optional<String> failure) {
        slot.release();
        if (currentRun() != run) {
            return;
        }
        HealthTracker tracker = health.orElseThrow();
        long nowNanos = timer.now();
        HealthTracker.State state = failure.isEmpty() ? tracker.onPass(nowNanos) : tracker.onFailure(nowNanos);
        if (state == HealthTracker.State.WORKING) {
            application.onCheckPassed();
        } else if (state == HealthTracker.State.FAILED && lastState != state) {
            fail(failure.orElseThrow(), tracker.backoff());
        }
        lastState = state;
        slot.delayNext(tracker.interval(nowNanos).minus(timer.since(begunNanos)));
    }

    private void fail(String reason, Duration delay) {
        application.onCheckFailed(reason);
        if (settings.whileLeader().isPresent()) {
            log.warn("giving up the lead for at least " + delay.toSeconds() + " s, because the check fails: " + reason);
            application.giveUp(run, delay);
        } else if (lastState == HealthTracker.State.STARTING) {
            log.warn("the member is not ready, because the check fails: " + reason);
        }
    }
}
