package io.groupmembership.sidecar.rules;

import java.time.Duration;
import java.util.Optional;

/** Lets one call be under way at a time, with pauses in between. */
public final class Lane {
    private final Agenda agenda;
    private boolean busy;
    private boolean cancelled;
    private Runnable abort = () -> {};
    private long pauseEndsNanos;

    Lane(Agenda agenda) {
        this.agenda = agenda;
        this.pauseEndsNanos = agenda.now();
    }

    boolean isBusy() {
        return busy;
    }

    boolean isCancelled() {
        return cancelled;
    }

    boolean isFree() {
        return !busy && agenda.hasReached(pauseEndsNanos);
    }

    <T> Optional<T> begin(Optional<T> call) {
        busy = call.isPresent();
        cancelled = false;
        return call;
    }

    /** Sets how to abort the call that is under way. Its end must be reported all the same. */
    public void abortsBy(Runnable newAbort) {
        abort = newAbort;
        if (cancelled) {
            abort.run();
        }
    }

    /** Ends the call and the pause. */
    void cancel() {
        if (busy && !cancelled) {
            cancelled = true;
            abort.run();
        }
        pause(Duration.ZERO);
    }

    /** Returns whether the call was cancelled. */
    boolean finish() {
        busy = false;
        abort = () -> {};
        agenda.changed();
        return cancelled;
    }

    void pause(Duration time) {
        pauseEndsNanos = agenda.after(time);
    }
}
