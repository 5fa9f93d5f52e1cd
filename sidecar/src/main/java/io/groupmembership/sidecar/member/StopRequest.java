package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.api.CommandResult;
import io.groupmembership.sidecar.cluster.HttpCall;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The request to end, which can be made once, with a time limit. It ends a {@link #pause} at once, and closes
 * connections that a thread is reading from.
 */
public final class StopRequest {
    private final CountDownLatch requested = new CountDownLatch(1);
    private volatile long deadlineNanos;
    private volatile BooleanSupplier applicationEnded = () -> false;
    private volatile Optional<CommandResult> result = Optional.empty();
    private @Nullable HttpCall endless;

    /** Requests the end within a time limit. Only the first request counts. */
    public void request(Duration limit) {
        HttpCall reading;
        synchronized (this) {
            if (isRequested()) {
                return;
            }
            deadlineNanos = System.nanoTime() + limit.toNanos();
            requested.countDown();
            reading = endless;
        }
        HttpCall.abort(reading);
    }

    /** Sets how to find out whether no process of the application is left. Without this, that is never known. */
    public void knowsApplication(BooleanSupplier hasEnded) {
        applicationEnded = hasEnded;
    }

    boolean hasApplicationEnded() {
        return applicationEnded.getAsBoolean();
    }

    /** The member is about to leave, because its command has ended. */
    public void commandEnded(int exitCode, long startedNanos) {
        result = Optional.of(
                new CommandResult(exitCode, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos)));
    }

    Optional<CommandResult> commandResult() {
        return result;
    }

    public boolean isRequested() {
        return requested.getCount() == 0;
    }

    /** The rest of the time limit; negative if it is over. Undefined before the request. */
    public Duration remaining() {
        return Duration.ofNanos(deadlineNanos - System.nanoTime());
    }

    /** Waits, and returns whether the request was made in the meantime. */
    public boolean pause(Duration time) {
        try {
            return requested.await(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Closes this when the request is made, or at once if it was made already. */
    public void closes(HttpCall reading) {
        boolean late;
        synchronized (this) {
            endless = reading;
            late = isRequested();
        }
        if (late) {
            HttpCall.abort(reading);
        }
    }
}
