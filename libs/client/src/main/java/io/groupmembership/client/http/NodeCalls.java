package io.groupmembership.client.http;

import io.groupmembership.protocol.StoredResults;
import java.io.IOException;
import java.net.URI;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends a request to the first of several nodes that serves it, within one timeout.
 *
 * <ol>
 *   <li>A round begins with the node that has answered last, so that a dead one delays only one call.
 *   <li>Each node gets an equal share of the time left, so that one that hangs leaves time for the others.
 *   <li>Any response other than 429, 502, 503 or 504 is final. But if an earlier attempt of a write may have arrived,
 *       only a result that the cluster stores under its idempotency key is. Other errors say nothing about that attempt.
 *   <li>After a round without a final response, {@link Retry} decides whether there is another.
 * </ol>
 *
 * <p>A write carries an idempotency key ({@link Request#write}), so repeating it does no harm if a node applied it but
 * its response was lost. Thread-safe.
 */
public final class NodeCalls {
    private static final Duration MIN_ATTEMPT_TIMEOUT = Duration.ofMillis(250);
    private static final Duration MIN_BACKOFF = Duration.ofMillis(200);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(1);
    private static final int MAX_CAUSE_DEPTH = 10;

    /** When to ask all nodes again. */
    public enum Retry {
        /** Never retries. This is for callers with a schedule of their own. */
        NEVER,
        /** Retries only if a node has answered. A person should hear at once that none is running. */
        WHILE_BUSY,
        /** Retries even if no node answers, unless all have a certificate that the caller does not accept. */
        UNTIL_LIMIT
    }

    /** Interprets a response. */
    @FunctionalInterface
    public interface Reader<T> {
        /** @throws IOException to try another node */
        T read(Answer answer) throws IOException;
    }

    private final Transport transport;
    private final Supplier<List<URI>> nodes;
    private final Duration timeout;
    private final Retry retry;
    private final AtomicReference<@Nullable URI> preferred;

    /**
     * @param nodes base URLs, asked before each round
     * @param timeout for one call, with all its attempts
     */
    public NodeCalls(Transport transport, Supplier<List<URI>> nodes, Duration timeout, Retry retry) {
        this(transport, nodes, timeout, retry, new AtomicReference<>());
    }

    private NodeCalls(
            Transport transport,
            Supplier<List<URI>> nodes,
            Duration timeout,
            Retry retry,
            AtomicReference<@Nullable URI> preferred) {
        this.transport = transport;
        this.nodes = nodes;
        this.timeout = timeout;
        this.retry = retry;
        this.preferred = preferred;
    }

    public NodeCalls withLimit(Duration other) {
        return new NodeCalls(transport, nodes, other, retry, preferred);
    }

    /** Returns the final response, success or refusal. */
    public Answer send(Request request) throws NotServedException, InterruptedException {
        return send(request, answer -> {
            if (answer.isTemporary()) {
                throw new IOException(answer.described());
            }
            return answer;
        });
    }

    /** Sends the request, and lets the reader decide which responses are final. */
    public <T> T send(Request request, Reader<T> reader) throws NotServedException, InterruptedException {
        long endNanos = System.nanoTime() + timeout.toNanos();
        List<Failure> failures = new ArrayList<>();
        boolean mayHaveWritten = false;
        for (int rounds = 1; ; rounds++) {
            List<URI> round = new ArrayList<>(nodes.get());
            Collections.rotate(round, -Math.max(0, round.indexOf(preferred.get())));
            for (int i = 0; i < round.size(); i++) {
                URI node = round.get(i);
                Answer answer = null;
                try {
                    answer = transport.send(node, request, share(endNanos - System.nanoTime(), round.size() - i));
                    if (mayHaveWritten && !StoredResults.isStored(answer.status(), answer.code())) {
                        throw new IOException(answer.described());
                    }
                    T result = reader.read(answer);
                    preferred.set(node);
                    return result;
                } catch (IOException e) {
                    Failure failure = answer == null ? Failure.of(node, e) : new Failure.Refused(answer, e);
                    mayHaveWritten |= request.idempotencyKey().isPresent() && mayHaveArrived(failure);
                    failures.removeIf(old -> old.server().equals(node) && old.getClass() == failure.getClass());
                    failures.add(failure);
                }
                if (System.nanoTime() - endNanos >= 0) {
                    break;
                }
            }
            long pauseNanos = backoff(failures).toNanos()
                    + RetryBackoff.after(rounds, MIN_BACKOFF, MAX_BACKOFF).toNanos();
            if (!shouldRetry(failures) || System.nanoTime() + pauseNanos - endNanos >= 0) {
                throw new NotServedException(List.copyOf(failures), mayHaveWritten);
            }
            TimeUnit.NANOSECONDS.sleep(pauseNanos);
        }
    }

    private static boolean mayHaveArrived(Failure failure) {
        return failure instanceof Failure.Refused refused
                ? refused.answer().isOutcomeUnknown()
                : failure instanceof Failure.Broken;
    }

    private boolean shouldRetry(List<Failure> failures) {
        return switch (retry) {
            case NEVER -> false;
            case WHILE_BUSY -> failures.stream().anyMatch(Failure.Refused.class::isInstance);
            // a node need not listen at the other addresses of its name
            case UNTIL_LIMIT ->
                !failures.stream()
                        .filter(failure ->
                                failure.server().getFragment() == null || !(failure instanceof Failure.Unreached))
                        .allMatch(NodeCalls::isUntrusted);
        };
    }

    private static boolean isUntrusted(Failure failure) {
        return Stream.<Throwable>iterate(failure.cause(), cause -> cause != null, Throwable::getCause)
                .limit(MAX_CAUSE_DEPTH)
                .anyMatch(CertificateException.class::isInstance);
    }

    static Duration share(long leftNanos, int nodesLeft) {
        Duration share = Duration.ofNanos(Math.max(0, leftNanos) / nodesLeft);
        return share.compareTo(MIN_ATTEMPT_TIMEOUT) < 0 ? MIN_ATTEMPT_TIMEOUT : share;
    }

    /** Returns the delay that the last response requests, clamped to the range of the backoff. */
    private static Duration backoff(List<Failure> failures) {
        Duration backoff = Duration.ZERO;
        for (Failure failure : failures) {
            if (failure instanceof Failure.Refused refused) {
                String seconds = refused.answer().header("Retry-After").orElse("");
                backoff = seconds.matches("[1-9]\\d*") ? MAX_BACKOFF : Duration.ZERO;
            }
        }
        return backoff;
    }
}
