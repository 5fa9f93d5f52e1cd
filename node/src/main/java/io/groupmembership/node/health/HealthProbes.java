package io.groupmembership.node.health;

import io.groupmembership.node.NodeSettings;
import io.groupmembership.node.http.ShutdownSignal;
import io.groupmembership.node.identity.NodeIdentity;
import io.netty.util.concurrent.EventExecutor;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.vertx.http.HttpServerStart;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxInternal;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Liveness;
import org.eclipse.microprofile.health.Readiness;

/**
 * Serves the node's checks at the {@link HealthServer}. Those probes don't pass through the clients' event loops, so
 * each also gives the loops an empty task. A busy loop runs it late, and a stuck one never does.
 */
@Singleton
class HealthProbes {
    private static final Duration STUCK_AFTER = Duration.ofSeconds(10);

    /** The loops that have not run their task yet, and when they got it. */
    private final Map<EventExecutor, Long> pending = new ConcurrentHashMap<>();

    private volatile List<EventExecutor> loops = List.of();
    private Optional<HealthServer> server = Optional.empty();

    void open(
            @Observes StartupEvent event,
            NodeSettings settings,
            NodeIdentity identity,
            ShutdownSignal shutdown,
            @Liveness LivenessCheck live,
            @Readiness ReadinessCheck ready) {
        server = settings.healthPort()
                .map(number -> new HealthServer(
                        identity.bind(), number, () -> passes(live), () -> !shutdown.hasBegun() && passes(ready)));
    }

    void onHttpServerStart(@ObservesAsync HttpServerStart event, Vertx vertx) {
        List<EventExecutor> all = new ArrayList<>();
        ((VertxInternal) vertx).getAcceptorEventLoopGroup().forEach(all::add);
        ((VertxInternal) vertx).getEventLoopGroup().forEach(all::add);
        loops = all;
    }

    private boolean passes(HealthCheck check) {
        long nowNanos = System.nanoTime();
        for (EventExecutor loop : loops) {
            if (pending.putIfAbsent(loop, nowNanos) == null) {
                loop.execute(() -> pending.remove(loop));
            }
        }
        return !loops.isEmpty()
                && pending.values().stream().allMatch(since -> nowNanos - since < STUCK_AFTER.toNanos())
                && check.call().getStatus() == HealthCheckResponse.Status.UP;
    }

    void close(@Observes ShutdownEvent event) {
        server.ifPresent(HealthServer::close);
    }
}
