package io.groupmembership.membership.simulation;

import io.groupmembership.membership.LeaveReason;
import io.groupmembership.membership.Member;
import io.groupmembership.membership.ViewChange;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One connection on which a node sends a group's views to an agent. */
final class ViewStream {
    private static final long RETRANSMIT_NANOS = 500 * World.MILLI;
    private static final long BARRIER_NANOS = 5 * World.SECOND;
    private static final long SILENCE_NANOS = 45 * World.SECOND;

    /**
     * What an event says to one member.
     *
     * @param own its entry, if the event has one
     * @param gone why it is not in the view; empty if it is
     */
    record Event(long view, boolean leads, Optional<Member> own, Optional<LeaveReason> gone) {}

    final Node node;

    private final World world;
    private final LeadAgent agent;
    private final long incarnation;
    private long position;
    private long lastArrivalNanos;
    private boolean silent;
    private boolean closed;

    ViewStream(Simulation simulation, LeadAgent agent, Node node, long knownView) {
        this.world = simulation.world;
        this.agent = agent;
        this.node = node;
        this.incarnation = agent.heartbeat.incarnation();
        this.position = knownView;
    }

    void open() {
        long limitNanos = node.alive ? 2 * BARRIER_NANOS : World.MILLI;
        world.timer(agent, world.now() + limitNanos, () -> {
            if (!silent && !node.streams.contains(this)) {
                agent.broke(this);
            }
        });
        world.message(agent.place, node.place, node, () -> begin(world.now() + BARRIER_NANOS));
    }

    private void begin(long untilNanos) {
        if (closed) {
            return;
        }
        if (node.isUpToDate()) {
            node.streams.add(this);
            flush();
        } else if (world.now() < untilNanos) {
            world.timer(node, world.now() + 100 * World.MILLI, () -> begin(untilNanos));
        } else {
            arrive(() -> agent.broke(this));
        }
    }

    /** Sends what the node has applied. */
    void flush() {
        long view = node.state.viewNumber(agent.group);
        if (closed || silent || view == position) {
            return;
        }
        if (!world.reaches(node.place, agent.place)) {
            world.timer(node, world.now() + RETRANSMIT_NANOS, this::flush);
            return;
        }
        List<Event> events = node.state
                .changesSince(agent.group, position)
                .map(changes -> changes.stream().map(this::event).toList())
                .orElseGet(() -> List.of(wholeView(view)));
        position = view;
        events.forEach(event -> arrive(() -> agent.received(this, event)));
    }

    private Event event(ViewChange change) {
        return new Event(
                change.view(),
                change.leader().equals(Optional.of(agent.memberId)),
                Stream.concat(change.joined().stream(), change.amended().stream())
                        .filter(this::isOwn)
                        .findFirst(),
                change.left().stream()
                        .filter(left -> isOwn(left.member()))
                        .map(ViewChange.Left::reason)
                        .findFirst());
    }

    private Event wholeView(long view) {
        Optional<Member> own = node.state.member(agent.group, agent.memberId).filter(this::isOwn);
        return new Event(
                view,
                node.state.leader(agent.group).filter(this::isOwn).isPresent(),
                own,
                own.isPresent() ? Optional.empty() : Optional.of(LeaveReason.EVICTED));
    }

    private boolean isOwn(Member member) {
        return member.incarnation() == incarnation;
    }

    private void arrive(Runnable arrival) {
        lastArrivalNanos = Math.max(lastArrivalNanos, world.now() + world.delay());
        world.timer(agent, lastArrivalNanos, arrival);
    }

    /** Nothing arrives any more, and nothing says so. */
    void silence() {
        if (!silent) {
            silent = true;
            world.timer(agent, world.now() + SILENCE_NANOS, () -> agent.broke(this));
        }
    }

    boolean isSilent() {
        return silent;
    }

    /** Its process has ended, or its machine. */
    void nodeEnded() {
        if (world.chance(0.5)) {
            silence();
        } else {
            arrive(() -> agent.broke(this));
        }
    }

    void close() {
        closed = true;
        node.streams.remove(this);
    }
}
