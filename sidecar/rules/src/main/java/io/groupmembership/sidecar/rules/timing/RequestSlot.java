package io.groupmembership.sidecar.rules.timing;

import java.time.Duration;
import java.util.Optional;

/** Allows one request in flight at a time, with a delay before the next one. */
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

    /** Sets how to abort the request in flight. The end of an aborted request must still be reported. */
    public void setAbortAction(Runnable newAbort) {
        abort = newAbort;
        if (cancelled) {
            abort.run();
        }
    }

    /** Aborts the request in flight, and ends the delay before the next one. */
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
