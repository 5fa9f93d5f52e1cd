package io.groupmembership.sidecar.cluster;

import io.groupmembership.protocol.ServerUrls.ServerUrl;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/** The one connection that the agent keeps for its own requests. */
final class KeepAliveConnection implements ConnectionPool {
    /** Nodes close idle connections after two minutes, and many proxies after one. */
    private static final Duration MAX_IDLE = Duration.ofSeconds(45);

    private Optional<Open> spare = Optional.empty();
    private long keptNanos;

    /** A request that has only come too early is no reason to choose another node. */
    @Override
    public boolean keepsAfter(int status) {
        return status < 300 || status == 425;
    }

    @Override
    public synchronized void keep(Open connection) {
        close();
        spare = Optional.of(connection);
        keptNanos = System.nanoTime();
    }

    @Override
    public synchronized Optional<Open> take(ServerUrl node) {
        // this compares the references first: the first equals of a record generates code, which delays the start
        Optional<Open> usable = spare.filter(
                one -> Objects.equals(one.node(), node) && System.nanoTime() - keptNanos < MAX_IDLE.toNanos());
        if (usable.isEmpty()) {
            close();
        }
        spare = Optional.empty();
        return usable;
    }

    @Override
    public long deadlineOfKept(long endNanos) {
        return endNanos;
    }

    @Override
    public synchronized void close() {
        spare.ifPresent(open -> Closeables.closeQuietly(open.socket()));
        spare = Optional.empty();
    }
}
