package io.groupmembership.node.metrics;

import io.groupmembership.node.raft.RaftNode;
import io.groupmembership.node.raft.commit.GroupCommit.CommitStats;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import jakarta.inject.Singleton;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/** Metrics of group commit; zero until the Raft server runs. */
@Singleton
class CommitMetrics implements MeterBinder {
    private final RaftNode raft;

    CommitMetrics(RaftNode raft) {
        this.raft = raft;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        FunctionCounter.builder("gm.commit.batches", raft, from -> read(from, CommitStats::batches))
                .description("Log entries that this node proposed, including empty ones for reads")
                .register(registry);
        FunctionCounter.builder("gm.commit.requests", raft, from -> read(from, CommitStats::requests))
                .description("Requests in these log entries")
                .register(registry);
        FunctionTimer.builder(
                        "gm.commit",
                        raft,
                        from -> (long) read(from, CommitStats::answered),
                        from -> read(from, CommitStats::answeredNanos),
                        TimeUnit.NANOSECONDS)
                .description("The time until this node's log entries were committed or failed")
                .register(registry);
        Gauge.builder("gm.commit.queued", raft, from -> read(from, CommitStats::queued))
                .description("Requests waiting for a batch")
                .register(registry);
        Gauge.builder("gm.commit.under.way", raft, from -> read(from, CommitStats::inFlight))
                .description("Batches waiting for an answer")
                .register(registry);
    }

    private static double read(RaftNode raft, ToDoubleFunction<CommitStats> value) {
        return raft.commitStats().map(value::applyAsDouble).orElse(0.0);
    }
}
