package io.groupmembership.node.watch;

import io.groupmembership.node.http.auth.AccessGuard;
import io.groupmembership.node.http.response.ResponseCleanup;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;

/** Checks the authorization of streams regularly, and ends a stream if its right was withdrawn. */
@ApplicationScoped
class StreamReauthorizer {
    private static final long DEFAULT_INTERVAL_MILLIS = 30_000;

    /** On Kubernetes, each check is a call to the API server. So a node checks about 20 agents a second. */
    private static final long MILLIS_PER_AGENT = 50;

    private final AccessGuard guard;
    private final MemberWatchers agents;

    StreamReauthorizer(AccessGuard guard, MemberWatchers agents) {
        this.guard = guard;
        this.agents = agents;
    }

    void scheduleForWatcher(RoutingContext http, Runnable end) {
        schedule(http, end, () -> DEFAULT_INTERVAL_MILLIS);
    }

    /**
     * Schedules the checks of an agent's stream. They may be rarer, because the stream shows only the caller's own
     * member, and ends with it.
     */
    void scheduleForAgent(RoutingContext http, Runnable end) {
        schedule(http, end, () -> intervalMillisFor(agents.count()));
    }

    static long intervalMillisFor(int agents) {
        return Math.max(DEFAULT_INTERVAL_MILLIS, agents * MILLIS_PER_AGENT);
    }

    void schedule(RoutingContext http, Runnable end, LongSupplier periodMillis) {
        if (!guard.isOpen()) {
            Timer timer = new Timer(http, end, periodMillis);
            // random, because the streams of a failed node all arrive at once
            long maxMillis = periodMillis.getAsLong();
            timer.set(ThreadLocalRandom.current().nextLong(maxMillis / 2, maxMillis));
            ResponseCleanup.onEnd(http, () -> http.vertx().cancelTimer(timer.id));
        }
    }

    /** The recurring check of one stream. It is used only on the stream's event loop. */
    private final class Timer {
        private final RoutingContext http;
        private final Runnable end;
        private final LongSupplier periodMillis;
        private long id;

        Timer(RoutingContext http, Runnable end, LongSupplier periodMillis) {
            this.http = http;
            this.end = end;
            this.periodMillis = periodMillis;
        }

        void set(long millis) {
            id = http.vertx().setTimer(millis, _ -> {
                set(periodMillis.getAsLong());
                guard.isStillAllowed(http).onSuccess(allowed -> {
                    if (!allowed) {
                        end.run();
                    }
                });
            });
        }
    }
}
