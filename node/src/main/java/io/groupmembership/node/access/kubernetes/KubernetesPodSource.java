package io.groupmembership.node.access.kubernetes;

import io.groupmembership.node.access.PodSource;
import io.vertx.core.Vertx;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Looks up pods at the API server. Results are not cached, because a pod's application may have ended since. It has its
 * own connections, so that many waiting pods don't delay the authentication of callers.
 *
 * <p>A node with open access may run without a reachable API server. If the server has never answered, and has been
 * silent for {@value #SILENCE_TIMEOUT_SECONDS} s, pods join unchecked. One slow response is not enough for that,
 * because it would admit pods whose application is not running.
 */
public final class KubernetesPodSource implements PodSource {
    private static final long SILENCE_TIMEOUT_SECONDS = 30;

    /** How long joins stay unchecked before an unreachable server is tried again. */
    private static final Duration BACKOFF = Duration.ofMinutes(1);

    /** How far this node's clock may be behind the API server's. */
    private static final Duration CLOCK_SKEW = Duration.ofSeconds(5);

    /** The syntax of names. Other characters in a path could turn it into a different request. */
    private static final Pattern NAME = Pattern.compile("[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?");

    private final ApiServerClient server;
    private final boolean required;
    private final LongSupplier clock;
    private volatile boolean answered;
    private volatile long backoffUntilNanos;
    private OptionalLong silentSinceNanos = OptionalLong.empty();

    /**
     * @param credentials a directory with the files token and ca.crt, as in a pod
     * @param required whether the node authenticates callers with the API server, and so must have one
     * @param clock returns the time in nanoseconds
     * @throws io.groupmembership.node.access.PolicyReader.PolicyException if the credentials can't be read
     */
    public KubernetesPodSource(
            Vertx vertx, URI server, Path credentials, ApiServerTimeout timeout, boolean required, LongSupplier clock) {
        this.server = new ApiServerClient(vertx, server, credentials, timeout);
        this.required = required;
        this.clock = clock;
        this.backoffUntilNanos = clock.getAsLong();
    }

    @Override
    public CompletableFuture<PodLookup> lookUp(String namespace, String name) {
        boolean backingOff = !required && !answered && clock.getAsLong() - backoffUntilNanos < 0;
        if (backingOff
                || !NAME.matcher(namespace).matches()
                || !NAME.matcher(name).matches()) {
            return CompletableFuture.completedFuture(new PodLookup.NotAllowed());
        }
        return server.get("/api/v1/namespaces/" + namespace + "/pods/" + name).thenApply(this::read);
    }

    private PodLookup read(ApiServerClient.Response answer) {
        answered |= answer.status() != 0;
        return switch (answer.status()) {
            case 200 ->
                new PodLookup.Found(
                        PodParser.read(answer.json(), serverTime(answer.date(), Instant.now())),
                        PodParser.addresses(answer.json()));
            case 404 -> new PodLookup.NotFound();
            case 401, 403 -> required ? unanswered(answer) : new PodLookup.NotAllowed();
            default -> required || answered || !recordSilenceAndCheckTimeout() ? unanswered(answer) : startBackoff();
        };
    }

    /**
     * Returns the server's time. If it sent none, this errs late, so that a grace period never seems longer than it is.
     */
    static Instant serverTime(Optional<Instant> date, Instant ownTime) {
        return date.orElse(ownTime.plus(CLOCK_SKEW));
    }

    private synchronized boolean recordSilenceAndCheckTimeout() {
        long now = clock.getAsLong();
        if (silentSinceNanos.isEmpty()) {
            silentSinceNanos = OptionalLong.of(now);
        }
        return now - silentSinceNanos.getAsLong() >= TimeUnit.SECONDS.toNanos(SILENCE_TIMEOUT_SECONDS);
    }

    private PodLookup startBackoff() {
        backoffUntilNanos = clock.getAsLong() + BACKOFF.toNanos();
        return new PodLookup.NotAllowed();
    }

    private static PodLookup unanswered(ApiServerClient.Response answer) {
        return new PodLookup.Unavailable(
                answer.status() == 0
                        ? answer.problem()
                        : "the Kubernetes API server answered " + answer.status() + " to a request for a pod");
    }

    @Override
    public void connect() {
        server.connect();
    }

    @Override
    public void refresh() {
        server.refresh();
    }

    @Override
    public Optional<String> warning() {
        return server.warning();
    }

    public long calls() {
        return server.calls();
    }
}
