package io.groupmembership.sidecar.cluster;

import io.groupmembership.protocol.ServerUrls.ServerUrl;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The connections for the requests that the agent forwards for its application. Each serves for only a short time. So
 * an idle member holds none, and a renewed certificate is soon in use.
 */
final class ApplicationConnections implements ConnectionPool {
    private static final int MAX_KEPT = 4;
    private static final Duration LIFETIME = Duration.ofSeconds(10);

    /** If the node's machine is lost, a connection stays silent. This leaves time to reach another node. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(3);

    private final Deque<Open> kept = new ArrayDeque<>();
    private boolean isTimerSet;

    /** A missing key and a failed condition are ordinary answers. */
    @Override
    public boolean keepsAfter(int status) {
        return status < 400 || status == 404 || status == 412;
    }

    @Override
    public synchronized void keep(Open connection) {
        if (kept.size() == MAX_KEPT) {
            Closeables.closeQuietly(kept.removeFirst().socket());
        }
        kept.addLast(connection);
        if (!isTimerSet) {
            isTimerSet = true;
            CompletableFuture.delayedExecutor(LIFETIME.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
                    .execute(this::onTimer);
        }
    }

    private synchronized void onTimer() {
        isTimerSet = false;
        close();
    }

    @Override
    public synchronized Optional<Open> take(ServerUrl node) {
        for (Open open = kept.pollLast(); open != null; open = kept.pollLast()) {
            if (open.node().equals(node) && System.nanoTime() - open.openedNanos() < LIFETIME.toNanos()) {
                return Optional.of(open);
            }
            Closeables.closeQuietly(open.socket());
        }
        return Optional.empty();
    }

    @Override
    public long deadlineOfKept(long endNanos) {
        long nowNanos = System.nanoTime();
        return nowNanos + Math.min(endNanos - nowNanos, MAX_SILENCE.toNanos());
    }

    @Override
    public synchronized void close() {
        kept.forEach(open -> Closeables.closeQuietly(open.socket()));
        kept.clear();
    }
}
