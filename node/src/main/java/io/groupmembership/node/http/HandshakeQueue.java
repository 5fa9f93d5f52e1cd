package io.groupmembership.node.http;

import io.groupmembership.protocol.HelloHint;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;

/**
 * Decides which of the waiting TLS handshakes begins next. Pure, and not thread-safe.
 *
 * <ol>
 *   <li>Newcomers, idle members and all other clients have a line each, and the lines take turns. So a leader or an
 *       administrator does not wait behind a crowd of agents.
 *   <li>In a line the newest comes first, because its client has the most time left.
 *   <li>While the node has processor time to spare, a window of handshakes runs at once. It grows as long as that lasts.
 *   <li>If the node was kept waiting for a processor, the window closes for a moment, and then begins again at one.
 *   <li>Each line may always begin one for each 100 ms of processor time that the node uses, and can save up a few.
 *       It begins at least one a second, so no other load keeps it out for good.
 *   <li>But while the node is late with its own lease, that allowance is one in five seconds for newcomers and for idle
 *       members. What they go on to ask would cost the processor time that the lease needs.
 * </ol>
 */
final class HandshakeQueue<T> {
    private static final int MAX_WINDOW = 32;
    private static final int MAX_SAVED = 3;
    private static final long CLOSED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LONGEST_GAP_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long YIELDING_GAP_NANOS = TimeUnit.SECONDS.toNanos(5);
    static final long CPU_NANOS_EACH = TimeUnit.MILLISECONDS.toNanos(100);

    private final class Line {
        private final SequencedSet<T> waiting = new LinkedHashSet<>();
        private long dueCpuNanos;
        private long lastNanos;
    }

    private final Line newcomers = new Line();
    private final Line idle = new Line();
    private final Line others = new Line();
    private final SequencedSet<Line> turns = new LinkedHashSet<>(List.of(others, idle, newcomers));
    private int window = 1;
    private long opensNanos;

    HandshakeQueue(long nowNanos) {
        opensNanos = nowNanos;
        turns.forEach(line -> line.lastNanos = nowNanos - LONGEST_GAP_NANOS);
    }

    void add(T connection, byte[] hello) {
        Line line = HelloHint.NEWCOMER.isIn(hello) ? newcomers : HelloHint.IDLE.isIn(hello) ? idle : others;
        line.waiting.add(connection);
    }

    void remove(T connection) {
        turns.forEach(line -> line.waiting.remove(connection));
    }

    /** The one to give up if too many wait: the oldest of the longest line. */
    T oldestOfCrowd() {
        return Collections.max(turns, Comparator.comparingInt(line -> line.waiting.size()))
                .waiting
                .getFirst();
    }

    int size() {
        return newcomers.waiting.size() + idle.waiting.size() + others.waiting.size();
    }

    /** A thread of the node has just had to wait for a processor. */
    void starved(long nowNanos) {
        window = 1;
        opensNanos = nowNanos + CLOSED_NANOS;
    }

    /**
     * @param running the handshakes that have begun, and whose first message the node has not answered yet
     * @param cpuNanos the processor time that the node has used so far
     * @param isRenewalLate whether the node is late with its own lease
     */
    Optional<T> next(int running, long nowNanos, long cpuNanos, boolean isRenewalLate) {
        boolean hasRoom = nowNanos - opensNanos >= 0 && running < window;
        for (Line line : turns) {
            boolean yields = isRenewalLate && !line.equals(others);
            boolean isDue = nowNanos - line.lastNanos >= (yields ? YIELDING_GAP_NANOS : LONGEST_GAP_NANOS);
            boolean isPaid = !yields && cpuNanos >= line.dueCpuNanos;
            if (!line.waiting.isEmpty() && (hasRoom || isPaid || isDue)) {
                line.lastNanos = nowNanos;
                if (!hasRoom && isPaid) {
                    line.dueCpuNanos =
                            Math.max(line.dueCpuNanos, cpuNanos - MAX_SAVED * CPU_NANOS_EACH) + CPU_NANOS_EACH;
                }
                turns.addLast(line);
                return Optional.of(line.waiting.removeLast());
            }
        }
        return Optional.empty();
    }

    /** The node has run for a while without waiting for a processor. */
    void keptUp(long nowNanos) {
        window = nowNanos - opensNanos >= 0 ? Math.min(window + 1, MAX_WINDOW) : window;
    }
}
