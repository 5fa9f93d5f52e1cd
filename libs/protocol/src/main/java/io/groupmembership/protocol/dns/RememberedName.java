package io.groupmembership.protocol.dns;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A host name that keeps its last addresses while lookups fail or hang. Each use starts a lookup, unless one is in
 * progress, and a fresh answer always wins. Lookups run on a thread of their own, because nothing can interrupt them.
 * Thread-safe.
 */
public final class RememberedName {
    /** How long a lookup may take before the remembered addresses are used. */
    public static final Duration MAX_WAIT = Duration.ofMillis(100);

    private static final long SLOW_NANOS = Duration.ofSeconds(1).toNanos();

    /** @param isRemembered whether the addresses are those of an earlier lookup, and may be somebody else's by now */
    public record Answer(List<InetAddress> addresses, boolean isRemembered) {}

    private final String name;
    private final Callable<List<InetAddress>> lookup;
    private List<InetAddress> addresses = List.of();
    private @Nullable CompletableFuture<List<InetAddress>> latest;
    private long startedNanos;
    private boolean failedOrWasSlow;

    public RememberedName(String name, Callable<List<InetAddress>> lookup) {
        this.name = name;
        this.lookup = lookup;
    }

    /**
     * @param timeout how long to wait if no remembered addresses can be used
     * @param needsFresh whether the caller can't use remembered addresses
     */
    public Answer resolve(Duration timeout, boolean needsFresh) throws UnknownHostException {
        CompletableFuture<List<InetAddress>> fresh;
        List<InetAddress> known;
        long waitNanos;
        synchronized (this) {
            fresh = start(Duration.ZERO);
            known = needsFresh ? List.of() : addresses;
            waitNanos = known.isEmpty() ? timeout.toNanos() : startedNanos + MAX_WAIT.toNanos() - System.nanoTime();
        }
        String problem = name + ": DNS does not answer";
        try {
            return new Answer(fresh.get(waitNanos, TimeUnit.NANOSECONDS), false);
        } catch (ExecutionException e) {
            problem = Objects.requireNonNullElse(e.getCause(), e).getMessage();
        } catch (TimeoutException e) {
            // the lookup goes on, and its answer is remembered
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (known.isEmpty()) {
            throw new UnknownHostException(problem);
        }
        return new Answer(known, true);
    }

    /** Starts a lookup in the background, unless the last one is more recent than this. */
    public void refresh(Duration maxAge) {
        var unused = start(maxAge);
    }

    /** Whether the last lookup has failed, or has taken more than a second. */
    public synchronized boolean isFailing() {
        return failedOrWasSlow || (latest != null && !latest.isDone() && isSlow());
    }

    private boolean isSlow() {
        return System.nanoTime() - startedNanos > SLOW_NANOS;
    }

    private synchronized CompletableFuture<List<InetAddress>> start(Duration maxAge) {
        if (latest == null || (latest.isDone() && System.nanoTime() - startedNanos >= maxAge.toNanos())) {
            CompletableFuture<List<InetAddress>> result = new CompletableFuture<>();
            Thread thread = new Thread(() -> lookUp(result), "dns-lookup");
            thread.setDaemon(true);
            thread.start();
            startedNanos = System.nanoTime();
            latest = result;
        }
        return latest;
    }

    private void lookUp(CompletableFuture<List<InetAddress>> result) {
        try {
            List<InetAddress> found = lookup.call();
            synchronized (this) {
                addresses = found;
                failedOrWasSlow = isSlow();
                result.complete(found);
            }
        } catch (Exception e) {
            synchronized (this) {
                failedOrWasSlow = true;
                result.completeExceptionally(e);
            }
        }
    }
}
