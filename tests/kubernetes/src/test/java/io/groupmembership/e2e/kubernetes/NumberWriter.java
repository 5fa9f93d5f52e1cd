package io.groupmembership.e2e.kubernetes;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * Writes numbers to Redis through a Service, and remembers which were acknowledged. It also writes to each pod
 * directly, to see whether two of them accept writes at once.
 */
final class NumberWriter implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(20);
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration SHORTEST_PAUSE = Duration.ofMillis(300);

    private final InetSocketAddress service;
    private final String key = "numbers-" + UUID.randomUUID();

    /** When each number was acknowledged, by {@link System#nanoTime}. */
    private final ConcurrentNavigableMap<Integer, Long> acknowledged = new ConcurrentSkipListMap<>();

    private final AtomicInteger overlaps = new AtomicInteger();
    private final ExecutorService threads = Executors.newFixedThreadPool(2);
    private volatile boolean isClosed;

    NumberWriter(InetSocketAddress service, List<InetSocketAddress> pods) {
        this.service = service;
        threads.execute(this::writeNumbers);
        threads.execute(() -> writeToEach(pods));
    }

    private void writeNumbers() {
        try (RedisConnection redis = new RedisConnection(service, WRITE_TIMEOUT)) {
            for (int number = 1; !isClosed; number++) {
                if (redis.send("sadd " + key + " " + number).isPresent()) {
                    acknowledged.put(number, System.nanoTime());
                }
                LockSupport.parkNanos(INTERVAL.toNanos());
            }
        }
    }

    /** A handover between two writes is no overlap, so the first pod must still accept one after the second has. */
    private void writeToEach(List<InetSocketAddress> addresses) {
        List<RedisConnection> pods = addresses.stream()
                .map(address -> new RedisConnection(address, WRITE_TIMEOUT))
                .toList();
        while (!isClosed) {
            List<RedisConnection> writable =
                    pods.stream().filter(NumberWriter::accepts).toList();
            if (writable.size() > 1 && accepts(writable.getFirst())) {
                overlaps.incrementAndGet();
            }
            LockSupport.parkNanos(5 * INTERVAL.toNanos());
        }
        pods.forEach(RedisConnection::close);
    }

    private static boolean accepts(RedisConnection pod) {
        return pod.send("set probe 1").isPresent();
    }

    /** The last number that was acknowledged, or 0. */
    int last() {
        return acknowledged.isEmpty() ? 0 : acknowledged.lastKey();
    }

    int count() {
        return acknowledged.size();
    }

    /** How often two pods have accepted writes at once. */
    int overlaps() {
        return overlaps.get();
    }

    /** The acknowledged numbers that the Service's Redis lacks. Call this after {@link #close}. */
    List<Integer> lost() {
        try (RedisConnection redis = new RedisConnection(service, Namespace.TIMEOUT)) {
            Set<String> stored = Set.copyOf(Awaitility.await("the numbers can be read")
                    .pollInSameThread()
                    .until(() -> redis.send("smembers " + key), Optional::isPresent)
                    .orElseThrow());
            return acknowledged.keySet().stream()
                    .filter(number -> !stored.contains(number.toString()))
                    .toList();
        }
    }

    /** The length of each time without writes, in seconds. */
    List<String> pauses() {
        List<Long> times = List.copyOf(acknowledged.values());
        return IntStream.range(1, times.size())
                .mapToLong(index -> times.get(index) - times.get(index - 1))
                .filter(nanos -> nanos >= SHORTEST_PAUSE.toNanos())
                .mapToObj(nanos -> String.format(Locale.ROOT, "%.1f", nanos / 1e9))
                .toList();
    }

    @Override
    public void close() {
        isClosed = true;
        threads.close();
    }
}
