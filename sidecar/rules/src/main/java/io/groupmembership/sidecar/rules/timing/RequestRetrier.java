package io.groupmembership.sidecar.rules.timing;

import io.groupmembership.sidecar.rules.output.AgentLog;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Retries a request until its effect is visible, whatever a node answers. A different request is sent without delay.
 */
public final class RequestRetrier<T> {
    /** A request of one incarnation. */
    public record Request<T>(long incarnation, T content) {}

    private static final Duration MAX_DELAY = Duration.ofSeconds(5);

    /** The first timeout is short, because work is waiting and the node may be frozen. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(2);

    private static final int MAX_DOUBLINGS = 2;

    private final WakeupTimer timer;
    private final AgentLog log;
    private final Supplier<Optional<Long>> watchedIncarnation;
    private final Supplier<Optional<T>> wanted;
    private final RequestSlot slot;
    private final Backoff backoff;
    private Optional<Request<T>> last = Optional.empty();
    private boolean failed;

    /** The latest request that has ended, if it failed and some request has been due ever since. */
    private Optional<Request<T>> lastFailed = Optional.empty();

    private long sentNanos;
    private int timeouts;

    public RequestRetrier(
            WakeupTimer timer,
            AgentLog log,
            RandomGenerator random,
            Supplier<Optional<Long>> watchedIncarnation,
            Supplier<Optional<T>> wanted) {
        this.timer = timer;
        this.log = log;
        this.watchedIncarnation = watchedIncarnation;
        this.wanted = wanted;
        this.slot = new RequestSlot(timer);
        this.backoff = Backoff.forRequests(random);
    }

    /** What to send now. Report the result to {@link #onResponse}. */
    public Optional<Request<T>> next() {
        if (slot.isInFlight()) {
            return Optional.empty();
        }
        Optional<Request<T>> request = watchedIncarnation
                .get()
                .flatMap(incarnation -> wanted.get().map(content -> new Request<>(incarnation, content)));
        if (!request.equals(last)) {
            last = request;
            failed = false;
            lastFailed = lastFailed.filter(_ -> request.isPresent());
            timeouts = request.isPresent() ? timeouts : 0;
            backoff.reset();
            slot.cancel();
        }
        sentNanos = timer.now();
        return slot.isFree() ? slot.acquire(request) : Optional.empty();
    }

    /** How long to wait for the answer. It grows after two timeouts, or else slow nodes could never answer in time. */
    public Duration timeout() {
        return Duration.ofMillis(FIRST_TIMEOUT.toMillis() << Math.clamp(timeouts - 1, 0, MAX_DOUBLINGS));
    }

    /** Ends the backoff of a request that has failed. */
    public void skipBackoff() {
        if (failed) {
            backoff.reset();
            slot.delayNext(Duration.ZERO);
        }
    }

    /**
     * Whether the current request is of this kind, and the last attempt was too and has failed. So a request that
     * replaces a failed one does not hide the failure while it is in flight.
     */
    public boolean hasFailed(Predicate<T> kind) {
        return last.map(Request::content).filter(kind).isPresent()
                && lastFailed.map(Request::content).filter(kind).isPresent();
    }

    /** @param failure empty if a node has accepted the request */
    public void onResponse(Optional<String> failure) {
        slot.release();
        failed = failure.isPresent();
        lastFailed = last.filter(_ -> failed);
        // a socket's timer may end a little early
        boolean timedOut = timer.since(sentNanos).plusMillis(10).compareTo(timeout()) >= 0;
        timeouts = failed ? timeouts + (timedOut ? 1 : 0) : 0;
        if (watchedIncarnation.get().isPresent()) {
            failure.ifPresent(log::warnThrottled);
        }
        slot.delayNext(failure.isPresent() ? backoff.next() : MAX_DELAY);
    }
}
