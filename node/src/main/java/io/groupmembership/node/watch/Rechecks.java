package io.groupmembership.node.watch;

import io.groupmembership.node.http.AccessGuard;
import io.groupmembership.node.http.Answers;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;

/** Checks the authorization of streams regularly, and ends a stream if its right was withdrawn. */
@ApplicationScoped
class Rechecks {
    private static final long USUAL_MILLIS = 30_000;

    /** On Kubernetes, each check is a call to the API server. So a node checks about 20 agents a second. */
    private static final long MILLIS_FOR_EACH_AGENT = 50;

    private final AccessGuard guard;
    private final MemberWatchers agents;

    Rechecks(AccessGuard guard, MemberWatchers agents) {
        this.guard = guard;
        this.agents = agents;
    }

    void ofWatcher(RoutingContext http, Runnable end) {
        begin(http, end, () -> USUAL_MILLIS);
    }

    /** Such a stream shows only the caller's own member, and ends with it. */
    void ofAgent(RoutingContext http, Runnable end) {
        begin(http, end, () -> millisAmong(agents.count()));
    }

    static long millisAmong(int agents) {
        return Math.max(USUAL_MILLIS, agents * MILLIS_FOR_EACH_AGENT);
    }

    void begin(RoutingContext http, Runnable end, LongSupplier periodMillis) {
        if (!guard.isOpen()) {
            Timer timer = new Timer(http, end, periodMillis);
            // random, because the streams of a failed node all arrive at once
            long mostMillis = periodMillis.getAsLong();
            timer.set(ThreadLocalRandom.current().nextLong(mostMillis / 2, mostMillis));
            Answers.whenOver(http, () -> http.vertx().cancelTimer(timer.id));
        }
    }

    /** Confined to the stream's event loop. */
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
                guard.stillAllowed(http).onSuccess(allowed -> {
                    if (!allowed) {
                        end.run();
                    }
                });
            });
        }
    }
}
