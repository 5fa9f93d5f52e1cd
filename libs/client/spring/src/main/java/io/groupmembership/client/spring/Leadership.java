package io.groupmembership.client.spring;

import io.groupmembership.client.MembershipClient;
import io.groupmembership.protocol.client.Lease;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes {@link Gained} and {@link Lost} as this application's member gains and loses the lead. The events
 * alternate, on one thread. The first comes after the application's runners have finished, or after they have run for
 * {@code groupmembership.leadership.runner-wait}. The last comes before the other beans stop. Without an agent, there
 * are none.
 */
public final class Leadership implements SmartLifecycle {
    static final String RUNNER_WAIT = "groupmembership.leadership.runner-wait";

    private static final Log LOG = LogFactory.getLog(Leadership.class);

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
    private final ConfigurableApplicationContext context;
    private final Duration runnerWait;
    /** Completes with false if the runners take too long. */
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();

    private boolean running;
    private Optional<Lease> lease = Optional.empty();

    Leadership(MembershipClient client, ConfigurableApplicationContext context, Duration runnerWait) {
        this.client = client;
        this.context = context;
        this.runnerWait = runnerWait;
        context.addApplicationListener(event -> {
            // the events of child contexts arrive here too
            if (event instanceof ApplicationReadyEvent done && context.equals(done.getApplicationContext())) {
                ready.complete(true);
            }
        });
        // only SpringApplication registers this bean, and only it reports that an application is ready
        if (!context.containsLocalBean("springApplicationArguments")) {
            ready.complete(true);
        }
    }

    /** The fencing token while this application leads. Does no I/O. */
    public Optional<Long> token() {
        return lease().flatMap(Lease::leadership);
    }

    /**
     * Hands the lead on if this application has it, as {@link Lease#resign} does.
     *
     * @throws IOException if the agent has not confirmed it
     */
    public void resign() throws IOException {
        Optional<Lease> present = lease();
        if (present.isPresent()) {
            present.get().resign();
        }
    }

    /**
     * Returns the lease. This is synchronized with {@link #open}, because the first event may come before the lease is
     * assigned.
     */
    synchronized Optional<Lease> lease() {
        return lease;
    }

    @Override
    public synchronized void start() {
        // without a setting, the agent at the default port may be that of another member
        boolean isGuessed = context.containsBean("groupMembershipClient")
                && !ClusterConfiguredCondition.holdsIn(context.getEnvironment());
        if (client.agent().isEmpty() || isGuessed) {
            LOG.warn(
                    "this application never leads, because it knows no agent: start gm join with --listen, or set"
                            + " GM_AGENT or groupmembership.agent. If it is not a member, set groupmembership.leadership.enabled=false");
            return;
        }
        running = true;
        // some runners never return, and their member leads all the same
        var unused = ready.completeOnTimeout(false, runnerWait.toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(this::open);
    }

    private synchronized void open(boolean isReady) {
        if (!running || lease.isPresent()) {
            return;
        }
        if (!isReady) {
            LOG.info("the application's runners have not finished within " + RUNNER_WAIT + ": it may lead from now on");
        }
        lease = Optional.of(client.lease(new Lease.Listener() {
            @Override
            public void gained(long token) {
                LeadEvents.publish(context, new Gained(token));
            }

            @Override
            public void lost(long token) {
                LeadEvents.publish(context, new Lost(token));
            }
        }));
    }

    @Override
    public void stop() {
        Optional<Lease> last;
        synchronized (this) {
            running = false;
            last = lease;
            lease = Optional.empty();
        }
        // outside the lock: this waits for listeners, which may ask for the token
        last.ifPresent(Lease::close);
    }

    @Override
    public synchronized boolean isRunning() {
        return running;
    }
}
