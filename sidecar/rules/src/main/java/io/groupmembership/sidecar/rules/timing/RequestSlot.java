package io.groupmembership.sidecar.rules.timing;

import java.time.Duration;
import java.util.Optional;

/** Lets one call be under way at a time, with pauses in between. */
public final class RequestSlot {
    private final WakeupTimer timer;
    private boolean inFlight;
    private boolean cancelled;
    private Runnable abort = () -> {};
    private long delayEndsNanos;

    public RequestSlot(WakeupTimer timer) {
        this.timer = timer;
        this.delayEndsNanos = timer.now();
    }

    public boolean isInFlight() {
        return inFlight;
    }

    public boolean isCancelled() {
        return cancelled;
    }

    public boolean isFree() {
        return !inFlight && timer.isDueElseWake(delayEndsNanos);
    }

    public <T> Optional<T> acquire(Optional<T> call) {
        inFlight = call.isPresent();
        cancelled = false;
        return call;
    }

    /** Sets how to abort the call that is under way. Its end must be reported all the same. */
    public void setAbortAction(Runnable newAbort) {
        abort = newAbort;
        if (cancelled) {
            abort.run();
        }
    }

    /** Ends the call and the pause. */
    public void cancel() {
        if (inFlight && !cancelled) {
            cancelled = true;
            abort.run();
        }
        delayNext(Duration.ZERO);
    }

    /** Frees the slot when the request has ended. {@link #isCancelled} still describes that request afterwards. */
    public void release() {
        inFlight = false;
        abort = () -> {};
        timer.signalChange();
    }

    public void delayNext(Duration time) {
        delayEndsNanos = timer.after(time);
    }
}
