package io.groupmembership.sidecar.rules.health;

import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.AgentContextSupport;
import io.groupmembership.sidecar.rules.timing.RequestSlot;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Lets a standby get the lead only while it is fit, such as a replica that has its primary's data.
 *
 * <ol>
 *   <li>The standby is fit if its last check has passed. It is unfit at first, and after each run of its command.
 *   <li>An unfit standby gives up its place in line, and a fit one asks for one.
 *   <li>The check never runs while the command may run.
 *   <li>The command starts only after a passing check that began when the member had already been chosen. An earlier
 *       result could be older than the last leader's work.
 * </ol>
 */
public class StandbyCheck extends AgentContextSupport implements ScheduledCheck {
    private final BooleanSupplier hasRuns;
    private final RequestSlot slot;

    /** The result of the last check since the last run; empty if there is none. */
    private Optional<Boolean> passed = Optional.empty();

    private Optional<String> lastFailure = Optional.empty();
    private boolean isWorking;
    private long begunNanos;

    /** The token with which the member had been chosen when the last check began; 0 if it had not. */
    private long checkedToken;

    /** @param hasRuns whether a run of the agent's own command, with its stop command, is not over yet */
    public StandbyCheck(AgentContext context, BooleanSupplier hasRuns) {
        super(context);
        this.hasRuns = hasRuns;
        slot = new RequestSlot(timer);
    }

    /** Notices the end of the lead, and then that of the run. */
    public void onTick() {
        if (!isWorking || member.snapshot().leads()) {
            return;
        }
        if (passed.isPresent()) {
            passed = Optional.empty();
            member.setUnfit(true);
        }
        if (!commandMayRun()) {
            isWorking = false;
            slot.delayNext(Duration.ZERO);
            timer.signalChange();
        }
    }

    /** Whether the member works as the leader, or could take over. A member without this check always can. */
    public boolean isFitOrWorking() {
        return settings.standbyCheck().isEmpty() || isWorking || passed.orElse(false);
    }

    protected boolean commandMayRun() {
        // in a pod, a launcher runs the command until it returns its promise, or that expires
        long promisedNanos = settings.isSidecar() ? member.candidacy().promisedNanos(timer.now()) : 0;
        timer.wakeIn(promisedNanos);
        return hasRuns.getAsBoolean() || promisedNanos > 0;
    }

    @Override
    public boolean startIfDue() {
        if (settings.standbyCheck().isEmpty() || isWorking || slot.isInFlight()) {
            return false;
        }
        checkedToken = chosenToken();
        // a chosen member does not wait for the interval, because nobody works until its check has passed
        if (checkedToken == 0 && !slot.isFree()) {
            return false;
        }
        begunNanos = timer.now();
        return slot.acquire(settings.standbyCheck()).isPresent();
    }

    private long chosenToken() {
        return member.isChosen() ? member.candidacy().token() : 0;
    }

    @Override
    public void onResult(Optional<String> failure) {
        slot.release();
        slot.delayNext(settings.standbyCheck().orElseThrow().interval().minus(timer.since(begunNanos)));
        boolean hasChanged = !passed.equals(Optional.of(failure.isEmpty()));
        if (hasChanged || !failure.equals(lastFailure)) {
            lastFailure = failure;
            member.print(
                    failure.isEmpty() ? "fit" : "unfit",
                    failure.map(reason -> ": " + reason).orElse(""));
        }
        if (hasChanged) {
            passed = Optional.of(failure.isEmpty());
            member.setUnfit(failure.isPresent());
        }
        if (failure.isEmpty() && checkedToken != 0 && checkedToken == chosenToken()) {
            approve();
        }
    }

    protected final void approve() {
        isWorking = true;
        member.approve(chosenToken());
    }
}
