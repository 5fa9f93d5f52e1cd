package io.groupmembership.node.metrics;

import io.groupmembership.membership.NodeRecord;
import io.groupmembership.membership.state.MembershipState;
import io.groupmembership.node.api.groups.JsonBodyEncoder;
import io.groupmembership.node.identity.NodeIdentity;
import io.groupmembership.node.raft.progress.Subsystem;
import io.groupmembership.node.raft.replica.RaftStatus;
import io.groupmembership.node.raft.replica.Replica;
import io.groupmembership.node.watch.WatchStats;
import io.groupmembership.protocol.Release;
import io.groupmembership.protocol.api.RaftState;
import io.groupmembership.protocol.cluster.PeerId;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Metrics of the node's state, its streams and its Raft group, read on demand.
 *
 * <p>Other packages add metrics with a {@link MeterBinder} bean like this one: all such beans are bound when the node
 * starts. Tags must come from a small fixed set, never from what clients send.
 */
@Singleton
class NodeMetrics implements MeterBinder {
    private final Replica replica;
    private final NodeIdentity identity;
    private final WatchStats watches;
    private final JsonBodyEncoder bodies;

    NodeMetrics(Replica replica, NodeIdentity identity, WatchStats watches, JsonBodyEncoder bodies) {
        this.replica = replica;
        this.identity = identity;
        this.watches = watches;
        this.bodies = bodies;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        stateGauge(registry, "gm.groups", "Groups of the cluster", MembershipState::groupCount);
        stateGauge(registry, "gm.members", "Members of the cluster", MembershipState::memberCount);
        stateGauge(registry, "gm.members.monitored", "Members that this node monitors", this::monitored);
        raftGauge(registry, "gm.raft.term", "The Raft term", RaftState::term);
        raftGauge(registry, "gm.raft.commit.index", "The last entry known to be committed", RaftState::commitIndex);
        raftGauge(registry, "gm.raft.applied.index", "The last applied entry", RaftState::appliedIndex);
        raftGauge(
                registry,
                "gm.nodes",
                "Nodes of the cluster",
                state -> state.peers().size());
        raftGauge(registry, "gm.nodes.live", "Live nodes of the cluster", this::live);
        raftGauge(
                registry,
                "gm.node.warnings",
                "Warnings about this node's settings, files, log and DNS; gm check prints them",
                state -> Objects.requireNonNullElse(state.warnings(), List.of()).size());
        Gauge.builder("gm.node.info", () -> 1)
                .description("Always 1; its label names the release of this node")
                .tag("release", Release.VERSION)
                .register(registry);
        Gauge.builder("gm.raft.is.leader", replica, from -> from.status().isLeader() ? 1 : 0)
                .description("1 if this node leads, else 0")
                .register(registry);
        for (Subsystem part : Subsystem.values()) {
            Gauge.builder("gm.node.stalled", replica, from -> stalledSeconds(from.status(), part))
                    .description(
                            "How long this part has had work and made no progress, if that is 5 s or more. For upgrade: how long old nodes have blocked it")
                    .baseUnit("seconds")
                    .tag("part", part.word())
                    .register(registry);
        }
        for (String name : RaftState.Limit.NAMES) {
            limitGauge(
                    registry, "gm.limit.used", "How much of this limit the cluster uses", name, RaftState.Limit::used);
            limitGauge(registry, "gm.limit.max", "The limit; what exceeds it is refused", name, RaftState.Limit::max);
        }
        Gauge.builder("gm.watchers", watches, WatchStats::watchers)
                .description("Streams of changes that this node serves")
                .register(registry);
        counter(registry, "gm.watch.refused", "Streams refused because all places were taken", WatchStats::refused);
        counter(registry, "gm.watch.events", "Events written to streams", WatchStats::events);
        counter(registry, "gm.watch.resets", "Streams that had to start over", WatchStats::resets);
        counter(registry, "gm.watch.catch.ups", "Catch-ups of streams from the history", WatchStats::catchUps);
        Gauge.builder("gm.answers.encoded", bodies, JsonBodyEncoder::reservedBytes)
                .description("Large answers being sent")
                .baseUnit("bytes")
                .register(registry);
    }

    private void limitGauge(
            MeterRegistry registry,
            String name,
            String description,
            String limit,
            ToDoubleFunction<RaftState.Limit> value) {
        Gauge.builder(
                        name,
                        replica,
                        from -> Stream.ofNullable(from.status().state().limits())
                                .flatMap(List::stream)
                                .filter(one -> one.name().equals(limit))
                                .mapToDouble(value)
                                .findFirst()
                                .orElse(Double.NaN))
                .description(description)
                .tag("limit", limit)
                .register(registry);
    }

    private static double stalledSeconds(RaftStatus status, Subsystem part) {
        RaftState.Stall stall = status.state().stall();
        return stall != null && stall.part().equals(part.word()) ? stall.millis() / 1_000.0 : 0;
    }

    /** Counts the live nodes. Nodes that were removed from the configuration stay in the table, but don't count. */
    private long live(RaftState state) {
        Set<String> live = replica.read(MembershipState::nodes).stream()
                .filter(NodeRecord::live)
                .map(NodeRecord::nodeId)
                .collect(Collectors.toSet());
        return state.peers().stream()
                .filter(peer -> live.contains(PeerId.nodeId(peer.peerId())))
                .count();
    }

    private int monitored(MembershipState state) {
        return state.node(identity.nodeId()).map(NodeRecord::members).orElse(0);
    }

    private void stateGauge(
            MeterRegistry registry, String name, String description, ToDoubleFunction<MembershipState> value) {
        Gauge.builder(name, replica, from -> from.read(value::applyAsDouble))
                .description(description)
                .register(registry);
    }

    private void raftGauge(MeterRegistry registry, String name, String description, ToDoubleFunction<RaftState> value) {
        Gauge.builder(name, replica, from -> value.applyAsDouble(from.status().state()))
                .description(description)
                .register(registry);
    }

    private void counter(MeterRegistry registry, String name, String description, ToDoubleFunction<WatchStats> value) {
        FunctionCounter.builder(name, watches, value).description(description).register(registry);
    }
}
