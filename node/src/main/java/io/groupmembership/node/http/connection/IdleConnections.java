package io.groupmembership.node.http.connection;

import io.groupmembership.node.http.memory.Holdings;
import io.groupmembership.node.http.memory.SlowClients;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/** Decides which connections a full port closes. Pure. */
final class IdleConnections {
    /** A connection is closed only if it has been idle for this long. Before that, its request may be about to arrive. */
    private static final Duration MIN_IDLE_TIME = Duration.ofSeconds(1);

    /**
     * @param idleNanos how long it has had no request in progress, or 0
     * @param stalledNanos how long its client has read nothing although bytes wait for it, or 0
     */
    record Connection<T>(T handle, String namespace, long idleNanos, long stalledNanos) {
        boolean isIdle() {
            return idleNanos > MIN_IDLE_TIME.toNanos();
        }

        boolean isStalled() {
            return stalledNanos > SlowClients.STALL_TIMEOUT.toNanos();
        }
    }

    private IdleConnections() {}

    /**
     * Chooses up to an eighth of the connections, the longest idle first. They are the idle or stalled ones of the
     * namespace that holds the most. Only if it has none are they the idle ones of the next, because a client can open
     * those again.
     */
    static <T> List<T> toClose(List<Connection<T>> all) {
        Holdings counts = new Holdings();
        all.forEach(one -> counts.add(one.namespace(), 1));
        long most =
                all.stream().mapToLong(one -> counts.of(one.namespace())).max().orElse(0);
        List<Connection<T>> expendable = all.stream()
                .filter(one -> one.isIdle() || (one.isStalled() && counts.of(one.namespace()) == most))
                .toList();
        long largest = expendable.stream()
                .mapToLong(one -> counts.of(one.namespace()))
                .max()
                .orElse(0);
        return expendable.stream()
                .filter(one -> counts.of(one.namespace()) == largest)
                .sorted(Comparator.<Connection<T>>comparingLong(Connection::idleNanos)
                        .reversed())
                .limit(all.size() / 8 + 1)
                .map(Connection::handle)
                .toList();
    }
}
