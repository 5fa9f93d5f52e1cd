package io.groupmembership.client.http;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lists each address of a name as a node, so that it gets its own turn and timeout. A URL itself stands for its first
 * address. The others follow as its fragment, as in {@code https://gm:7701#10.0.0.2}. Thread-safe.
 */
public final class NodeAddresses implements Supplier<List<URI>> {
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** After this time, callers go on without the other addresses. A later lookup finds them in the JVM's cache. */
    private static final long LOOKUP_TIMEOUT_MILLIS = 200;

    private record Lookup(long startNanos, Thread thread, CompletableFuture<List<URI>> others) {}

    private final List<URI> urls;
    private final Predicate<URI> isDirect;
    private final Map<URI, Lookup> lookups = new HashMap<>();

    /** @param isDirect whether a URL is reached without a proxy, which would resolve the name itself */
    public NodeAddresses(List<URI> urls, Predicate<URI> isDirect) {
        this.urls = List.copyOf(urls);
        this.isDirect = isDirect;
    }

    @Override
    public List<URI> get() {
        List<Lookup> started = urls.stream()
                .filter(url -> url.getHost() != null && !url.getHost().matches("[0-9.]+|\\[.*"))
                .map(this::lookUp)
                .toList();
        return Stream.concat(urls.stream(), started.stream().flatMap(lookup -> lookup.others().join().stream()))
                .toList();
    }

    private synchronized Lookup lookUp(URI url) {
        Lookup last = lookups.get(url);
        if (last == null || (!last.thread().isAlive() && System.nanoTime() - last.startNanos() > MAX_AGE_NANOS)) {
            CompletableFuture<List<URI>> others = new CompletableFuture<List<URI>>()
                    .completeOnTimeout(List.of(), LOOKUP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
            Thread thread = new Thread(() -> others.complete(isDirect.test(url) ? otherAddresses(url) : List.of()));
            thread.setDaemon(true);
            thread.start();
            last = new Lookup(System.nanoTime(), thread, others);
            lookups.put(url, last);
        }
        return last;
    }

    private static List<URI> otherAddresses(URI url) {
        try {
            return Stream.of(InetAddress.getAllByName(url.getHost()))
                    .skip(1)
                    .map(address ->
                            URI.create(url + "#" + address.getHostAddress().replace("%", "%25")))
                    .toList();
        } catch (UnknownHostException e) {
            // the attempt at the URL itself reports this
            return List.of();
        }
    }
}
