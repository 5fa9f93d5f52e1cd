package io.groupmembership.client.spring;

import io.groupmembership.client.MembershipClient;
import io.groupmembership.protocol.client.Lease;
import java.util.Optional;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes {@link Gained} and {@link Lost} as this application's member gains and loses the lead. The events alternate,
 * on one thread. The first comes after the application has started, and the last before its other beans stop. Without
 * an agent, there are none.
 */
public final class Leadership implements SmartLifecycle {
    /**
     * This application leads. Start the leader's work on another thread, and return.
     *
     * @param token the fencing token
     */
    public record Gained(long token) {}

    /**
     * This application no longer leads. The next member may lead as soon as all listeners have returned, so return only
     * when the work has stopped, and don't listen asynchronously.
     */
    public record Lost(long token) {}

    private final MembershipClient client;
    private final ApplicationEventPublisher events;
    private volatile Optional<Lease> lease = Optional.empty();

    Leadership(MembershipClient client, ApplicationEventPublisher events) {
        this.client = client;
        this.events = events;
    }

    /** The fencing token while this application leads. Does no I/O. */
    public synchronized Optional<Long> token() {
        return lease.flatMap(Lease::leadership);
    }

    /** Synchronized with {@link #token}, because the first event may come before the lease is assigned. */
    @Override
    public synchronized void start() {
        if (lease.isPresent() || client.agent().isEmpty()) {
            return;
        }
        lease = Optional.of(client.lease(new Lease.Listener() {
            @Override
            public void gained(long token) {
                events.publishEvent(new Gained(token));
            }

            @Override
            public void lost(long token) {
                events.publishEvent(new Lost(token));
            }
        }));
    }

    @Override
    public void stop() {
        lease.ifPresent(Lease::close);
        lease = Optional.empty();
    }

    @Override
    public boolean isRunning() {
        return lease.isPresent();
    }
}
