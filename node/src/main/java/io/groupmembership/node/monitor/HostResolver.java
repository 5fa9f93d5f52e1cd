package io.groupmembership.node.monitor;

import java.io.Closeable;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Resolves and caches the addresses of members' hosts. Names are resolved on up to {@value #THREADS} separate threads,
 * because a lookup may take seconds and the event loop must not wait. Only {@link #hold} is for other threads.
 *
 * <p>A name is resolved when it is first held, when its first member is monitored, and again, at most once a second, while members with that
 * name miss pings. Known addresses stay in use until others are found, so members that answer are not affected while
 * DNS is down. If no address was ever found for a name, its members miss their pings, because they can't be reached at
 * the address that they gave.
 *
 * <p>Bounded: a name has at most one lookup in progress and is dropped with its last member, so neither the cache nor
 * the queue outgrows the members.
 */
final class HostResolver implements Closeable {
    private static final int THREADS = 8;
    private static final int MAX_ADDRESSES = 8;
    private static final long FRESH_NANOS = Duration.ofSeconds(1).toNanos();

    /** Resolves a name; blocks. */
    @FunctionalInterface
    interface Lookup {
        InetAddress[] addressesOf(String name) throws UnknownHostException;
    }

    /** The host of one or more members. */
    static final class Host {
        private final String name;
        private final boolean literal;
        private List<InetAddress> addresses = List.of();
        private @Nullable String problem;
        private int members;
        private int holders;
        private boolean lookedUp;
        private long lookedUpNanos;
        private boolean inFlight;
        private Runnable lookup = () -> {};

        private Host(String name, boolean literal) {
            this.name = name;
            this.literal = literal;
        }

        /** Returns a host for an invalid address. It never gets an IP address. */
        static Host unusable(String problem) {
            Host host = new Host("", true);
            host.problem = problem;
            return host;
        }

        /** Returns the addresses in the order in which they were found; empty if none was ever found. */
        List<InetAddress> addresses() {
            return addresses;
        }

        /** Returns why the last lookup failed; empty if it succeeded, or while the first one is in progress. */
        Optional<String> problem() {
            return Optional.ofNullable(problem);
        }
    }

    private record LookupResult(Host host, List<InetAddress> addresses, String problem) {}

    private final Lookup lookup;
    private final Map<String, Host> names = new HashMap<>();
    private final ConcurrentLinkedQueue<LookupResult> results = new ConcurrentLinkedQueue<>();
    private final ThreadPoolExecutor threads;
    private long failures;

    HostResolver(Lookup lookup) {
        this.lookup = lookup;
        threads = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                5,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name("monitor-lookup-", 0).factory(),
                new ThreadPoolExecutor.DiscardPolicy());
        threads.allowCoreThreadTimeOut(true);
    }

    /** Returns the host with this name or IP literal, and counts one more member. */
    synchronized Host acquire(String hostText, long nowNanos) {
        Optional<InetAddress> literal = literal(hostText);
        if (literal.isPresent()) {
            Host host = new Host(hostText, true);
            host.addresses = List.of(literal.get());
            return host;
        }
        Host host = names.computeIfAbsent(hostText, name -> new Host(name, false));
        host.members++;
        refresh(host, nowNanos);
        return host;
    }

    /** Resolves a name once, and keeps its addresses until the returned action runs. */
    synchronized Runnable hold(String name) {
        Host host = names.computeIfAbsent(name, _ -> new Host(name, false));
        if (host.holders++ == 0 && !host.lookedUp) {
            refresh(host, 0);
        }
        return () -> {
            synchronized (this) {
                host.holders--;
                dropIfUnused(host);
            }
        };
    }

    private static Optional<InetAddress> literal(String hostText) {
        // avoids an exception for most names: an IP literal has a colon or ends with a digit
        char last = hostText.charAt(hostText.length() - 1);
        if (hostText.indexOf(':') < 0 && !(last >= '0' && last <= '9')) {
            return Optional.empty();
        }
        try {
            return Optional.of(InetAddress.ofLiteral(hostText));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Counts one member fewer, and drops a name without members. */
    synchronized void release(Host host) {
        if (!host.literal) {
            host.members--;
            dropIfUnused(host);
        }
    }

    private void dropIfUnused(Host host) {
        if (host.members == 0 && host.holders == 0) {
            names.remove(host.name);
            threads.remove(host.lookup);
        }
    }

    /**
     * Resolves the name again, unless it is an IP address, a lookup is in progress, or one ended within the last
     * second.
     */
    synchronized void refresh(Host host, long nowNanos) {
        boolean fresh = host.lookedUp && nowNanos - host.lookedUpNanos < FRESH_NANOS;
        if (host.literal || host.inFlight || fresh) {
            return;
        }
        host.inFlight = true;
        host.lookup = () -> results.add(lookUp(host));
        threads.execute(host.lookup);
    }

    private LookupResult lookUp(Host host) {
        try {
            InetAddress[] addresses = lookup.addressesOf(host.name);
            return addresses.length > 0
                    ? new LookupResult(
                            host, Arrays.stream(addresses).limit(MAX_ADDRESSES).toList(), "")
                    : new LookupResult(host, List.of(), "host has no address");
        } catch (UnknownHostException e) {
            return new LookupResult(host, List.of(), "host name can't be resolved");
        } catch (RuntimeException e) {
            return new LookupResult(host, List.of(), "host name can't be resolved: " + e.getMessage());
        }
    }

    /** Applies the results of finished lookups. */
    synchronized void applyResults(long nowNanos) {
        for (LookupResult result = results.poll(); result != null; result = results.poll()) {
            Host host = result.host;
            host.inFlight = false;
            host.lookedUp = true;
            host.lookedUpNanos = nowNanos;
            if (!result.addresses.isEmpty()) {
                host.addresses = result.addresses;
                host.problem = null;
            } else {
                host.problem = result.problem;
                failures++;
            }
        }
    }

    /** Returns the number of failed lookups. */
    long failures() {
        return failures;
    }

    /** Returns the number of cached names. */
    synchronized int size() {
        return names.size();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
