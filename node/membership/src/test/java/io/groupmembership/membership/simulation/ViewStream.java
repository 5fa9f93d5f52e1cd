package io.groupmembership.membership.simulation;

import io.groupmembership.protocol.lease.OwnState;
import io.groupmembership.protocol.lease.ShardList;
import io.groupmembership.sidecar.rules.membership.LifecycleAction;
import io.groupmembership.sidecar.rules.membership.WatchStage;
import java.util.List;
import java.util.UUID;

/** One connection on which a node sends an agent its member's state. */
final class ViewStream {
    private static final long RETRANSMIT_NANOS = 500 * World.MILLI;
    private static final long BARRIER_NANOS = 5 * World.SECOND;

    final Node node;
    final WatchStage watch;
    final long incarnation;

    private final World world;
    private final Agent agent;
    private final UUID instance;
    private final long openedNanos;
    private final long knownView;
    private boolean isDue = true;
    private List<?> told = List.of();
    private long lastArrivalNanos;
    private boolean silent;
    private boolean closed;

    ViewStream(Simulation simulation, Agent agent, Node node, LifecycleAction.Watch action) {
        this.world = simulation.world;
        this.openedNanos = world.now();
        this.agent = agent;
        this.node = node;
        this.incarnation = action.incarnation();
        this.instance = action.instance();
        this.watch = action.watch();
        this.knownView = agent.state.snapshot().view();
    }

    void open() {
        if (agent.host.http != Host.Http.WORKS || agent.host.requestsTimeOut) {
            long nanos = agent.host.http == Host.Http.DROPPED ? World.SECOND : World.MILLI;
            world.timer(agent, world.now() + nanos, () -> agent.calls.onStreamBroken(this));
            return;
        }
        long timeoutNanos = node.alive ? 2 * BARRIER_NANOS : World.MILLI;
        world.timer(agent, world.now() + timeoutNanos, () -> {
            if (!silent && !node.streams.contains(this)) {
                agent.calls.onStreamBroken(this);
            }
        });
        world.message(agent.place, node.place, node, () -> begin(world.now() + BARRIER_NANOS));
    }

    private void begin(long untilNanos) {
        if (closed) {
            return;
        }
        if (node.isUpToDate() && !lacksTheJoin()) {
            node.streams.add(this);
            flush();
            repeatLater();
            if (!agent.hasLease()) {
                endIfCutOff();
            }
        } else if (world.now() < untilNanos) {
            world.timer(node, world.now() + 100 * World.MILLI, () -> begin(untilNanos));
        } else {
            arrive(() -> agent.calls.onStreamBroken(this));
        }
    }

    /** A real read barrier waits for the member's join, but the simulated one may be an entry behind. */
    private boolean lacksTheJoin() {
        return node.state.viewNumber(agent.group) < knownView && ownState().shards() == null;
    }

    /** A node that has lost the others ends its streams. That is left out if heartbeats can show what the stream misses. */
    private void endIfCutOff() {
        world.timer(node, world.now() + 2 * BARRIER_NANOS, () -> {
            if (!closed && !silent && !node.isUpToDate()) {
                arrive(() -> agent.calls.onStreamBroken(this));
            } else if (!closed) {
                endIfCutOff();
            }
        });
    }

    /** The member's own state has changed. */
    void onOwnStateChanged() {
        if (!isDue) {
            isDue = true;
            world.timer(node, world.now(), this::flush);
        }
    }

    private void repeatLater() {
        if (!closed && !silent) {
            world.timer(node, world.now() + OwnState.REPEAT_NANOS, () -> {
                if (!isDue && !closed && !urgent(ownState()).equals(told)) {
                    throw new Violation("stream: " + node.name() + " has not told " + agent.name() + " " + ownState()
                            + ", but " + told);
                }
                onOwnStateChanged();
                repeatLater();
            });
        }
    }

    private OwnState ownState() {
        return node.state.ownState(agent.group, agent.memberId, incarnation, instance);
    }

    /** What must not wait for a repetition. */
    private static List<?> urgent(OwnState own) {
        ShardList shards = own.shards();
        return shards == null
                ? List.of()
                : List.of(
                        List.of(
                                own.leads(),
                                own.drained(),
                                own.ready(),
                                own.leadOrder(),
                                own.yields(),
                                own.boundToRun(),
                                own.outlasts(),
                                own.revoked()),
                        List.of(shards.capacity(), shards.kept(), shards.recalled()),
                        shards.capacity() == 0 ? 0 : shards.count());
    }

    /** Sends what the node has applied. */
    void flush() {
        if (closed || silent || !isDue) {
            return;
        }
        if (!world.reaches(node.place, agent.place)) {
            world.timer(node, world.now() + RETRANSMIT_NANOS, this::flush);
            return;
        }
        OwnState own = ownState();
        isDue = false;
        told = urgent(own);
        arrive(() -> agent.calls.onReceived(this, own));
    }

    private void arrive(Runnable arrival) {
        lastArrivalNanos = Math.max(lastArrivalNanos, world.now() + world.delay());
        world.timer(agent, lastArrivalNanos, arrival);
    }

    /** Nothing arrives any more, and nothing says so. */
    void silence() {
        if (!silent) {
            silent = true;
            world.timer(agent, world.now() + OwnState.SILENCE_LIMIT_NANOS, () -> agent.calls.onStreamBroken(this));
        }
    }

    /** Whether it has brought the member's own state and is young. */
    boolean wasJustHeard() {
        return !told.isEmpty() && !silent && world.now() - openedNanos < OwnState.REPEAT_NANOS / 2;
    }

    boolean isSilent() {
        return silent;
    }

    /** Its process has ended, or its machine. */
    void onNodeEnded() {
        if (world.chance(0.5)) {
            silence();
        } else {
            arrive(() -> agent.calls.onStreamBroken(this));
        }
    }

    void close() {
        closed = true;
        node.streams.remove(this);
    }
}
