package io.groupmembership.node.metrics;

import io.groupmembership.node.NodeLifecycle;
import io.groupmembership.node.monitor.HeartbeatDetector;
import io.groupmembership.node.monitor.MonitorStats;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import jakarta.inject.Singleton;
import java.util.function.ToDoubleFunction;

/** Metrics of the failure detector; zero until it runs. */
@Singleton
class HeartbeatMetrics implements MeterBinder {
    private final NodeLifecycle node;

    HeartbeatMetrics(NodeLifecycle node) {
        this.node = node;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        counter(registry, "gm.heartbeat.pings", "Pings, connects and requests sent", MonitorStats::pingsSent);
        counter(registry, "gm.heartbeat.acks", "Valid answers", MonitorStats::acksReceived);
        counter(registry, "gm.heartbeat.misses", "Pings that members did not answer", MonitorStats::misses);
        counter(registry, "gm.heartbeat.reports", "Reports of silent members", MonitorStats::reports);
        counter(registry, "gm.heartbeat.malformed", "Invalid datagrams, over UDP or TCP", MonitorStats::malformed);
        counter(registry, "gm.heartbeat.forged", "Datagrams with a wrong seal", MonitorStats::forged);
        counter(registry, "gm.heartbeat.strays", "Acks from unknown members, or out of order", MonitorStats::strayAcks);
        counter(registry, "gm.heartbeat.confirmations", "Acks that were confirmed", MonitorStats::confirmations);
        counter(registry, "gm.heartbeat.probes", "Pings sent on behalf of other nodes", MonitorStats::probesSent);
        counter(registry, "gm.heartbeat.late", "Pings excused because this node was late", MonitorStats::lateTicks);
        counter(
                registry,
                "gm.leases.lapsed",
                "Leases that expired because this node did not renew them",
                MonitorStats::lapsedLeases);
        gauge(
                registry,
                "gm.node.lease.held",
                "1 if this node may renew the leases of its members",
                stats -> stats.holdsLease() ? 1 : 0);
        gauge(registry, "gm.heartbeat.tcp.members", "Agents whose heartbeats use TCP", MonitorStats::carriedByTcp);
        gauge(registry, "gm.heartbeat.tcp.connections", "Connections for heartbeats", MonitorStats::agentConnections);
        Gauge.builder("gm.heartbeat.lag", node, from -> read(from, MonitorStats::maxLoopLagMillis) / 1_000)
                .description("The longest recent delay of a ping")
                .baseUnit("seconds")
                .register(registry);
    }

    private void counter(
            MeterRegistry registry, String name, String description, ToDoubleFunction<MonitorStats> value) {
        FunctionCounter.builder(name, node, from -> read(from, value))
                .description(description)
                .register(registry);
    }

    private void gauge(MeterRegistry registry, String name, String description, ToDoubleFunction<MonitorStats> value) {
        Gauge.builder(name, node, from -> read(from, value))
                .description(description)
                .register(registry);
    }

    private static double read(NodeLifecycle node, ToDoubleFunction<MonitorStats> value) {
        HeartbeatDetector detector = node.detector();
        return detector == null ? 0 : value.applyAsDouble(detector.stats());
    }
}
