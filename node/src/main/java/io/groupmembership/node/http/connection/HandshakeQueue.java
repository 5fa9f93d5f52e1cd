package io.groupmembership.node.http.connection;

import io.groupmembership.protocol.HelloHint;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;

/**
 * Decides which of the waiting TLS handshakes starts next. Pure, and not thread-safe.
 *
 * <ol>
 *   <li>Joining agents, idle members and all other clients have one queue each, served round robin. So a leader or an
 *       administrator does not wait behind a crowd of agents.
 *   <li>Within a queue the newest comes first, because its client is furthest from timing out.
 *   <li>While the node has CPU to spare, a window of handshakes runs concurrently, and the window keeps growing.
 *   <li>If the node had to wait for a CPU, the window closes for a moment, and then restarts at one.
 *   <li>Regardless of the window, each queue earns one handshake for each 100 ms of CPU time that the node uses, and
 *       can save up a few. It gets at least one a second, so other load can't starve it.
 *   <li>While the node is late in renewing its own lease, joining agents and idle members get only one such handshake
 *       in five seconds. Their requests would take the CPU time that the renewal needs.
 * </ol>
 */
final class HandshakeQueue<T> {
    private static final int MAX_WINDOW = 32;
    private static final int MAX_BURST = 3;
    private static final long CLOSED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MAX_GAP_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long YIELDING_GAP_NANOS = TimeUnit.SECONDS.toNanos(5);
    static final long CPU_NANOS_PER_HANDSHAKE = TimeUnit.MILLISECONDS.toNanos(100);

    private final class ClientQueue {
        private final SequencedSet<T> waiting = new LinkedHashSet<>();
        private long dueCpuNanos;
        private long lastNanos;
    }

    private final ClientQueue newcomers = new ClientQueue();
    private final ClientQueue idle = new ClientQueue();
    private final ClientQueue others = new ClientQueue();
    private final SequencedSet<ClientQueue> roundRobin = new LinkedHashSet<>(List.of(others, idle, newcomers));
    private int window = 1;
    private long opensNanos;

    HandshakeQueue(long nowNanos) {
        opensNanos = nowNanos;
        roundRobin.forEach(queue -> queue.lastNanos = nowNanos - MAX_GAP_NANOS);
    }

    void add(T connection, byte[] hello) {
        ClientQueue queue = HelloHint.NEWCOMER.isIn(hello) ? newcomers : HelloHint.IDLE.isIn(hello) ? idle : others;
        queue.waiting.add(connection);
    }

    void remove(T connection) {
        roundRobin.forEach(queue -> queue.waiting.remove(connection));
    }

    /** Returns the connection to drop if too many are waiting. */
    T oldestOfLongestQueue() {
        return Collections.max(roundRobin, Comparator.comparingInt(queue -> queue.waiting.size()))
                .waiting
                .getFirst();
    }

    int size() {
        return newcomers.waiting.size() + idle.waiting.size() + others.waiting.size();
    }

    /** Closes the window, because a thread of the node has just had to wait for a CPU. */
    void onCpuStarved(long nowNanos) {
        window = 1;
        opensNanos = nowNanos + CLOSED_NANOS;
    }

    /**
     * Removes and returns the connection whose handshake may start now, if there is one.
     *
     * @param running the handshakes that have begun, and whose first message the node has not answered yet
     * @param cpuNanos the processor time that the node has used so far
     * @param isRenewalLate whether the node is late with its own lease
     */
    Optional<T> next(int running, long nowNanos, long cpuNanos, boolean isRenewalLate) {
        boolean hasRoom = nowNanos - opensNanos >= 0 && running < window;
        for (ClientQueue queue : roundRobin) {
            boolean yields = isRenewalLate && !queue.equals(others);
            boolean isDue = nowNanos - queue.lastNanos >= (yields ? YIELDING_GAP_NANOS : MAX_GAP_NANOS);
            boolean hasCredit = !yields && cpuNanos >= queue.dueCpuNanos;
            if (!queue.waiting.isEmpty() && (hasRoom || hasCredit || isDue)) {
                queue.lastNanos = nowNanos;
                if (!hasRoom && hasCredit) {
                    queue.dueCpuNanos = Math.max(queue.dueCpuNanos, cpuNanos - MAX_BURST * CPU_NANOS_PER_HANDSHAKE)
                            + CPU_NANOS_PER_HANDSHAKE;
                }
                roundRobin.addLast(queue);
                return Optional.of(queue.waiting.removeLast());
            }
        }
        return Optional.empty();
    }

    /** Widens the window, because the node has run for a while without waiting for a CPU. */
    void onCpuAvailable(long nowNanos) {
        window = nowNanos - opensNanos >= 0 ? Math.min(window + 1, MAX_WINDOW) : window;
    }
}
