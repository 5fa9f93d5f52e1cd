package io.groupmembership.membership.simulation;

import java.util.Arrays;
import java.util.BitSet;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** True time, what is to happen in it, chance, and the network. One seed is one world. */
final class World {
    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;

    private record Event(long atNanos, long order, Actor owner, int generation, boolean packet, Runnable action)
            implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    private static final int ANY_GENERATION = -1;

    final SplittableRandom random;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final int places;
    private final BitSet cut = new BitSet();

    /** By place: how long its datagrams queue, each way. */
    private final long[] queueNanos;

    private int healings;
    private long nowNanos;
    private long order;
    private long eventCount;

    private final @Nullable Consumer<String> tracer;

    double loss;
    double duplicates;

    /** How many of a hundred messages are late, and how late they may be. */
    int latePercent;

    long maxDelayNanos = MILLI;

    /**
     * @param places where processes are: messages between two of them may be cut off, each way for itself
     * @param tracer receives a readable line for each event; null if nobody listens
     */
    World(long seed, int places, @Nullable Consumer<String> tracer) {
        this.tracer = tracer;
        this.random = new SplittableRandom(seed);
        this.places = places;
        this.queueNanos = new long[places];
    }

    void trace(Supplier<String> what) {
        if (tracer != null) {
            tracer.accept("%8.3f s  %s".formatted(nowNanos / 1e9, what.get()));
        }
    }

    long now() {
        return nowNanos;
    }

    long events() {
        return eventCount;
    }

    boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    long between(long low, long high) {
        return random.nextLong(low, high);
    }

    // ---- time

    /** Whatever happens then, it is no process's. */
    void at(long trueNanos, Runnable action) {
        events.add(new Event(Math.max(trueNanos, nowNanos), order++, NOBODY, ANY_GENERATION, false, action));
    }

    void after(long nanos, Runnable action) {
        at(nowNanos + nanos, action);
    }

    /** A timer of a process; gone with its life. */
    void timer(Actor owner, long trueNanos, Runnable action) {
        events.add(new Event(Math.max(trueNanos, nowNanos), order++, owner, owner.generation(), false, action));
    }

    private static final Actor NOBODY = new Actor(-1, new Clock(0, 1, false));

    void runUntil(long trueNanos) {
        Event next = events.peek();
        while (next != null && next.atNanos() <= trueNanos) {
            events.remove();
            nowNanos = next.atNanos();
            eventCount++;
            if (next.generation() == ANY_GENERATION
                    || next.generation() == next.owner().generation()) {
                next.owner().deliver(next.packet(), next.action());
            }
            next = events.peek();
        }
        nowNanos = Math.max(nowNanos, trueNanos);
    }

    // ---- the network

    void cut(int from, int to, boolean isCut) {
        cut.set(from * places + to, isCut);
    }

    void dropMessagesTo(Predicate<Actor> receivers) {
        events.removeIf(event -> event.packet() && receivers.test(event.owner()));
    }

    /** A cut that {@link #healAll} has ended does not end again, because that could end a later one. */
    void cutFor(int from, int to, long nanos) {
        int before = healings;
        cut(from, to, true);
        after(nanos, () -> {
            if (healings == before) {
                cut(from, to, false);
            }
        });
    }

    /** The queue of a link fills within three seconds, so datagrams get later and later without a gap. */
    void slowLinkFor(int place, long eachWayNanos, long nanos) {
        int before = healings;
        int steps = 30;
        for (int step = 1; step <= steps; step++) {
            long queued = eachWayNanos * step / steps;
            after(3 * SECOND * step / steps, () -> queueNanos[place] = healings == before ? queued : 0);
        }
        after(3 * SECOND + nanos, () -> queueNanos[place] = 0);
    }

    void healAll() {
        healings++;
        cut.clear();
        Arrays.fill(queueNanos, 0);
        loss = 0;
        duplicates = 0;
        latePercent = 0;
        maxDelayNanos = MILLI;
    }

    boolean reaches(int from, int to) {
        return !cut.get(from * places + to);
    }

    long delay() {
        long nanos = between(MILLI / 5, 5 * MILLI);
        return random.nextInt(100) < latePercent ? nanos + between(0, maxDelayNanos) : nanos;
    }

    /**
     * A datagram: it may be lost, late, overtaken or doubled.
     *
     * @param toThePlace whether it is for whoever has the receiver's place then, and not for this life of it alone
     */
    void datagram(int from, int to, Actor receiver, boolean toThePlace, Runnable arrival) {
        if (!reaches(from, to) || chance(loss)) {
            return;
        }
        int generation = toThePlace ? ANY_GENERATION : receiver.generation();
        long sentNanos = nowNanos + queueNanos[from] + queueNanos[to];
        events.add(new Event(sentNanos + delay(), order++, receiver, generation, true, arrival));
        if (duplicates > 0 && chance(duplicates)) {
            events.add(new Event(sentNanos + delay(), order++, receiver, generation, true, arrival));
        }
    }

    /** A message over a connection: it is late or, where the way is cut, lost. To whoever has the place then. */
    void message(int from, int to, Actor receiver, Runnable arrival) {
        if (reaches(from, to)) {
            events.add(new Event(nowNanos + delay(), order++, receiver, ANY_GENERATION, true, arrival));
        }
    }
}
