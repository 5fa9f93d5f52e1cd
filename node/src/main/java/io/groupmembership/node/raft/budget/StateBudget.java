package io.groupmembership.node.raft.budget;

import io.groupmembership.membership.Command;
import io.groupmembership.membership.CommandRequest;
import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.StateSize;
import io.groupmembership.membership.state.StateSizeEstimator;
import io.groupmembership.node.raft.commit.GroupCommit;
import io.groupmembership.node.raft.replica.ClusterFullException;
import io.groupmembership.node.raft.replica.OverloadedException;
import io.groupmembership.node.raft.replica.StateHolder;
import io.groupmembership.protocol.Limits;
import io.groupmembership.protocol.api.RaftState.Limit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * Refuses requests that would make the state larger than the smallest node can hold.
 *
 * <ol>
 *   <li>The node that proposes a request decides, before the log. So applying an entry never depends on a node's
 *       resources, and the budget holds at every format level.
 *   <li>A request that adds nothing always passes.
 *   <li>The last tenth is kept for joins, so that a member that restarts does not lose its place to a key.
 *   <li>If the state is above the budget when this node starts, or when a node is removed, members may still replace
 *       those that leave.
 *   <li>Each node counts its own entries until it has applied them, but not those that others are sending. The state
 *       can exceed the budget by these, which {@link NodeCapacity} leaves room for.
 * </ol>
 */
public final class StateBudget implements GroupCommit.Admission {
    /**
     * How long a measurement of the state is reused. Measuring visits every group, so it is too slow for each log
     * entry.
     */
    private static final long MEASUREMENT_INTERVAL_NANOS = Duration.ofMillis(50).toNanos();

    /** If more than this is still unapplied, the node refuses growth: its copy of the state is too old to judge by. */
    private static final long MAX_UNAPPLIED_BYTES = 32L << 20;

    private final String nodeId;
    private final StateHolder holder;
    private final LongSupplier clockNanos;
    private final Map<String, StateSize> capacities = new ConcurrentHashMap<>();
    private volatile int nodes = 1;
    private volatile StateSize baseline = StateSize.ZERO;
    private volatile List<Limit> limits = List.of();

    // guarded by this object's lock
    private final List<Unapplied> unapplied = new ArrayList<>();
    private StateSize expected = StateSize.ZERO;
    private long measuredNanos;

    private record Unapplied(StateSize growth, CompletableFuture<?> settled) {}

    public StateBudget(String nodeId, StateSize capacity, StateHolder holder, LongSupplier clockNanos) {
        this.nodeId = nodeId;
        this.holder = holder;
        this.clockNanos = clockNanos;
        this.measuredNanos = clockNanos.getAsLong() - MEASUREMENT_INTERVAL_NANOS;
        capacities.put(nodeId, capacity);
    }

    /** Forgets the nodes that are no longer in the cluster. */
    public void setNodes(Set<String> nodeIds) {
        int before = nodes;
        nodes = Math.max(1, nodeIds.size());
        if (nodes < before) {
            // each node may have to monitor more members now, so the same state counts for more
            recordBaseline();
        }
        capacities.keySet().removeIf(known -> !known.equals(nodeId) && !nodeIds.contains(known));
    }

    /** Records a node's capacity. Its last report stays valid while it is down. */
    public void setCapacity(String reporter, StateSize capacity) {
        capacities.put(reporter, capacity);
    }

    public StateSize ownCapacity() {
        return capacities.getOrDefault(nodeId, StateSize.ZERO);
    }

    /**
     * Records the current size of the state, which joins may refill even above the budget. Call it only when this node
     * has caught up.
     */
    public void recordBaseline() {
        baseline = size();
    }

    public StateSize size() {
        return holder.read(state -> new StateSizeEstimator(state, nodes).size());
    }

    /**
     * Returns why a new node can't hold the state. One that is about as large as the others is always accepted: a
     * cluster above its budget must still be able to replace a node.
     */
    public Optional<String> refusalOf(String newNodeId, StateSize capacity) {
        return shortage(newNodeId, capacity, StateSize::memoryBytes, "heap")
                .or(() -> shortage(newNodeId, capacity, StateSize::diskBytes, "volume"));
    }

    private Optional<String> shortage(
            String newNodeId, StateSize capacity, ToLongFunction<StateSize> bytes, String resource) {
        long needed = bytes.applyAsLong(size());
        long room = bytes.applyAsLong(capacity);
        return room >= Math.min(needed, minCapacity(bytes) / 10 * 9)
                ? Optional.empty()
                : Optional.of("the " + resource + " of " + newNodeId + " has room for " + (room >> 20)
                        + " MiB of state, but the cluster has " + (needed >> 20) + " MiB: give it a larger "
                        + resource);
    }

    /** Returns how full each limit was at the last {@link #measureLimits}. Never waits for the state. */
    public List<Limit> limits() {
        return limits;
    }

    public void measureLimits() {
        holder.tryRead(state -> {
                    StateSizeEstimator meter = new StateSizeEstimator(state, nodes);
                    StateSize size = meter.size();
                    return List.of(
                            new Limit(Limit.MEMORY, size.memoryBytes(), minCapacity(StateSize::memoryBytes)),
                            new Limit(Limit.DISK, size.diskBytes(), minCapacity(StateSize::diskBytes)),
                            new Limit(Limit.STORE, meter.storeBytes(), Limits.STORE_BYTES),
                            new Limit(Limit.GROUPS, meter.groups(), Limits.GROUPS),
                            new Limit(Limit.SHARDS, meter.shards(), Limits.CLUSTER_SHARDS),
                            new Limit(Limit.HEARTBEATS, meter.seatHeartbeats(), GroupPolicy.MAX_SEAT_HEARTBEATS));
                })
                .ifPresent(measured -> limits = measured);
    }

    @Override
    public List<Optional<RuntimeException>> admit(List<CommandRequest> batch, CompletableFuture<?> settled) {
        if (batch.stream().map(CommandRequest::command).noneMatch(StateSizeEstimator::mayGrow)) {
            return batch.stream().map(_ -> Optional.<RuntimeException>empty()).toList();
        }
        return admitGrowth(batch, settled);
    }

    private synchronized List<Optional<RuntimeException>> admitGrowth(
            List<CommandRequest> batch, CompletableFuture<?> settled) {
        List<StateSize> growths = holder.read(state ->
                batch.stream().map(new StateSizeEstimator(state, nodes)::growth).toList());
        StateSize budget = new StateSize(minCapacity(StateSize::memoryBytes), minCapacity(StateSize::diskBytes));
        StateSize forJoins = budget.plus(baseline.excessOver(budget));
        StateSize forOthers = new StateSize(budget.memoryBytes() / 10 * 9, budget.diskBytes() / 10 * 9);

        unapplied.removeIf(entry -> entry.settled.isDone());
        StateSize lag = unapplied.stream().map(Unapplied::growth).reduce(StateSize.ZERO, StateSize::plus);
        long now = clockNanos.getAsLong();
        if (now - measuredNanos >= MEASUREMENT_INTERVAL_NANOS
                || !growths.stream().reduce(expected, StateSize::plus).fitsInto(forOthers)) {
            measuredNanos = now;
            expected = size().plus(lag);
        }

        StateSize before = expected;
        List<Optional<RuntimeException>> refusals = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            Command command = batch.get(i).command();
            boolean joins = command instanceof Command.Join || command instanceof Command.Rejoin;
            refusals.add(admit(growths.get(i), joins ? forJoins : forOthers, joins, lag));
        }
        if (!expected.equals(before)) {
            unapplied.add(new Unapplied(expected.excessOver(before), settled));
        }
        return refusals;
    }

    private Optional<RuntimeException> admit(StateSize growth, StateSize room, boolean joins, StateSize lag) {
        if (growth.equals(StateSize.ZERO)) {
            return Optional.empty();
        }
        if (lag.memoryBytes() > MAX_UNAPPLIED_BYTES) {
            return Optional.of(new OverloadedException("this node is behind the others; try again later"));
        }
        StateSize after = expected.plus(growth);
        if (after.fitsInto(room)) {
            expected = after;
            return Optional.empty();
        }
        return Optional.of(
                after.memoryBytes() > room.memoryBytes()
                        ? full(StateSize::memoryBytes, "heap", joins)
                        : full(StateSize::diskBytes, "volume", joins));
    }

    private ClusterFullException full(ToLongFunction<StateSize> bytes, String resource, boolean joins) {
        Map.Entry<String, StateSize> smallestNode = smallestNode(bytes);
        return new ClusterFullException("the cluster is full: its state takes " + (bytes.applyAsLong(expected) >> 20)
                + " of the " + (bytes.applyAsLong(smallestNode.getValue()) >> 20) + " MiB that the " + resource + " of "
                + smallestNode.getKey() + " has room for" + (joins ? "" : ", and the last tenth is kept for joins")
                + ". Delete keys or members, or give each node a larger " + resource);
    }

    private long minCapacity(ToLongFunction<StateSize> bytes) {
        return bytes.applyAsLong(smallestNode(bytes).getValue());
    }

    private Map.Entry<String, StateSize> smallestNode(ToLongFunction<StateSize> bytes) {
        return capacities.entrySet().stream()
                .min(Map.Entry.comparingByValue(Comparator.comparingLong(bytes)))
                .orElseThrow();
    }
}
