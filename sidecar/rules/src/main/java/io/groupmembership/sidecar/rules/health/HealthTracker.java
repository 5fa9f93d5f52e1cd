package io.groupmembership.sidecar.rules.health;

import io.groupmembership.sidecar.rules.settings.HealthCheckTiming;
import java.time.Duration;

/**
 * Decides from the results of a check whether the application works.
 *
 * <p>The rule: it works from its first pass, and has failed after several failures in a row. Until that pass, failures
 * count only after the time to start. A member that has failed waits before it tries again: 2 s, and twice as long
 * after each relapse, up to a minute. Working for five minutes resets that. An application that keeps running must pass
 * all checks of that wait, so the member does not flap.
 *
 * <p>Not thread-safe.
 */
public final class HealthTracker {
    private static final Duration MIN_BACKOFF = Duration.ofSeconds(2);
    private static final Duration MAX_BACKOFF = Duration.ofMinutes(1);
    private static final Duration STABLE_TIME = Duration.ofMinutes(5);

    /** The interval until the first pass. It is short, because the group may have no leader until then. */
    private static final Duration STARTING_INTERVAL = Duration.ofMillis(250);

    enum State {
        STARTING,
        WORKING,
        FAILED
    }

    private final HealthCheckTiming options;
    private State state = State.STARTING;
    /** When the current state began. After a failure, it is when the checks began to pass again. */
    private long sinceNanos;

    private int failures;
    private Duration backoff = Duration.ZERO;

    HealthTracker(HealthCheckTiming options) {
        this.options = options;
    }

    /** Called when the application is started, or started again. */
    void onStart(long nowNanos) {
        resetBackoffIfStable(nowNanos);
        enter(State.STARTING, nowNanos);
    }

    State onPass(long nowNanos) {
        if (state == State.FAILED && failures > 0) {
            sinceNanos = nowNanos;
        }
        failures = 0;
        if (state == State.STARTING || (state == State.FAILED && nowNanos - sinceNanos >= backoff.toNanos())) {
            enter(State.WORKING, nowNanos);
        }
        return state;
    }

    State onFailure(long nowNanos) {
        if (hasTimeToStart(nowNanos)) {
            return state;
        }
        failures = Math.min(failures + 1, options.failures());
        if (state != State.FAILED && failures == options.failures()) {
            resetBackoffIfStable(nowNanos);
            backoff = Duration.ofMillis(
                    Math.clamp(2 * backoff.toMillis(), MIN_BACKOFF.toMillis(), MAX_BACKOFF.toMillis()));
            state = State.FAILED;
        }
        return state;
    }

    /** Returns the time between the last check and the next. */
    Duration interval(long nowNanos) {
        boolean eager = hasTimeToStart(nowNanos) && STARTING_INTERVAL.compareTo(options.interval()) < 0;
        return eager ? STARTING_INTERVAL : options.interval();
    }

    private boolean hasTimeToStart(long nowNanos) {
        return state == State.STARTING
                && nowNanos - sinceNanos < options.start().toNanos();
    }

    /** The wait after the last failure. */
    Duration backoff() {
        return backoff;
    }

    private void resetBackoffIfStable(long nowNanos) {
        if (state == State.WORKING && nowNanos - sinceNanos >= STABLE_TIME.toNanos()) {
            backoff = Duration.ZERO;
        }
    }

    private void enter(State next, long nowNanos) {
        state = next;
        sinceNanos = nowNanos;
        failures = 0;
    }
}
