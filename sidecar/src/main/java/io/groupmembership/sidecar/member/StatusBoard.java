package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.clock.LeaseClock;
import io.groupmembership.protocol.heartbeat.DatagramPath;
import io.groupmembership.protocol.lease.Candidacy;
import io.groupmembership.protocol.lease.Promises;
import io.groupmembership.protocol.lease.StreamLag;
import io.groupmembership.sidecar.cluster.GroupEvent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The agent's own state. The membership and its heartbeats write it, everybody else reads it. Each change of state is
 * one line of output.
 *
 * <p>The rule for members with leases: readers see {@code fenced} from the very moment when the lease ends, because
 * this is calculated when they ask. The output, the listener and waiting threads are told as soon as a thread checks.
 * Every write checks first, so after a pause the end of the lease is reported before anything else.
 */
public final class StatusBoard {
    /** Called in the order of the output lines. Must not block. */
    public interface Listener {
        /** The membership is confirmed: for the first time under this incarnation, or again. */
        void believes(long incarnation);

        /** The lease has run out, so the application must not act as a member. */
        void fenced(long incarnation);
    }

    /** A change of the state, for waiting threads. The number increases by one each time. */
    public record Change(long number, MemberState state, long incarnation) {}

    private static final int MAX_RECENT = 16;

    private static final Listener NOBODY = new Listener() {
        @Override
        public void believes(long incarnation) {}

        @Override
        public void fenced(long incarnation) {}
    };

    private final Consumer<String> lines;
    private final String memberName;
    private final LeaseClock clock;
    private final boolean leased;
    private Listener listener = NOBODY;
    private final Readers readers = new Readers(this);
    private final OwnShards shards = new OwnShards(this);
    private final ApplicationState application;

    /** {@code MEMBER} from the admission on, whatever the lease says. */
    private MemberState phase = MemberState.JOINING;

    private UUID instance = UUID.randomUUID();
    private long incarnation;
    private long view;
    private String monitor = "";
    private @Nullable Long leaseEndsNanos;
    private @Nullable DatagramPath heartbeatPath;
    private Candidacy candidacy = new Candidacy(0, new Promises());
    private StreamLag lag = new StreamLag(0);

    /** Grows with everything that a waiting thread may care about. */
    private long version;
    /** The token in the last line about the lead, if that said "leading"; otherwise 0. */
    private long toldToken;

    private Change told = new Change(0, MemberState.JOINING, 0);
    private final Deque<Change> recent = new ArrayDeque<>();

    private StatusBoard(String memberName, Consumer<String> lines, LeaseClock clock, boolean leased) {
        this.lines = lines;
        this.memberName = memberName;
        this.clock = clock;
        this.leased = leased;
        this.application = new ApplicationState(this, memberName, lines);
    }

    /**
     * For a member that is confirmed by heartbeats.
     *
     * @param lines accepts each line without waiting for its reader
     */
    public static StatusBoard withLease(String memberName, Consumer<String> lines, LeaseClock clock) {
        return new StatusBoard(memberName, lines, clock, true);
    }

    /** For a member that can't be fenced, because its monitor only checks whether it answers. */
    public static StatusBoard withoutLease(String memberName, Consumer<String> lines) {
        return new StatusBoard(memberName, lines, BootClock.system(), false);
    }

    public synchronized void tells(Listener newListener) {
        listener = newListener;
    }

    /** The state for the agent's own use. What the application is told comes from {@link #readers}. */
    public synchronized Self now() {
        long nowNanos = clock.nanos();
        boolean hasLease = leaseEndsNanos != null && leaseEndsNanos - nowNanos > 0;
        MemberState state = phase;
        if (leased && phase == MemberState.MEMBER && !hasLease) {
            state = leaseEndsNanos == null ? MemberState.JOINING : MemberState.FENCED;
        }
        return new Self(
                state,
                instance,
                incarnation,
                candidacy.token(),
                hasLease && candidacy.leads(),
                view,
                leaseEndsNanos,
                heartbeatPath,
                nowNanos);
    }

    public Readers readers() {
        return readers;
    }

    public OwnShards shards() {
        return shards;
    }

    public ApplicationState application() {
        return application;
    }

    /** The lead of the present incarnation. Use it only with this board's lock. */
    Candidacy candidacy() {
        return candidacy;
    }

    /** The progress of the present incarnation's stream. Use it only with this board's lock. */
    StreamLag lag() {
        return lag;
    }

    public boolean isLeased() {
        return leased;
    }

    public synchronized long version() {
        return version;
    }

    /** Waits until the {@link #version} is another one, or until the time limit. */
    public synchronized void awaitNews(long seenVersion, long limitNanos) throws InterruptedException {
        long endNanos = System.nanoTime() + limitNanos;
        for (long left = limitNanos; version == seenVersion && left > 0; left = endNanos - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    /** Ends the waits in {@link #awaitNews}, for news that the board does not have. */
    public synchronized void wake() {
        version++;
        notifyAll();
    }

    /** Reports a change of the lead, if there is one, and wakes waiting threads. */
    synchronized void publish() {
        long token = now().leads() ? candidacy.token() : 0;
        if (token != toldToken && toldToken != 0) {
            lines.accept("not-leading " + memberName + " token " + toldToken);
        }
        if (token != toldToken && token != 0) {
            lines.accept("leading " + memberName + " token " + token);
        }
        toldToken = token;
        wake();
    }

    /**
     * Waits until there is a change after the one with this number, or until the time limit.
     *
     * @param number negative to get the last change, whatever it is
     * @return the following changes in order, or only the newest if there are many
     */
    public synchronized List<Change> awaitChanges(long number, Duration limit) throws InterruptedException {
        if (number < 0) {
            return List.of(told);
        }
        long endNanos = System.nanoTime() + limit.toNanos();
        long millis = limit.toMillis();
        while (told.number == number && millis > 0) {
            wait(millis);
            millis = (endNanos - System.nanoTime()) / 1_000_000;
        }
        return recent.stream().filter(change -> change.number > number).toList();
    }

    synchronized void joining(UUID newInstance) {
        endLease(MemberState.JOINING);
        instance = newInstance;
        change(MemberState.JOINING, "");
    }

    synchronized void admitted(long newIncarnation, long firstView, String newMonitor) {
        endLease(MemberState.MEMBER);
        incarnation = newIncarnation;
        view = firstView;
        monitor = newMonitor;
        candidacy = application.newCandidacy(newIncarnation);
        shards.admitted();
        lag = new StreamLag(clock.nanos());
        if (leased) {
            line("admitted", admission());
        } else {
            believe();
        }
    }

    /**
     * @param leads whether the view names this member as its leader
     * @param own the member's entry; null if it has not changed
     */
    synchronized void view(long number, boolean leads, GroupEvent.@Nullable Lead own) {
        fenceIfOver();
        view = number;
        if (own != null) {
            candidacy.listed(own.drained(), own.ready(), own.order());
        }
        candidacy.saw(number, leads);
        application.saw(leads);
        lag.reached(number);
        publish();
    }

    /** Ends the lead for the present token, without waiting for a view. */
    public synchronized void stepDown() {
        fenceIfOver();
        candidacy.stepDown();
        publish();
    }

    public long nanos() {
        return clock.nanos();
    }

    synchronized void removed(long number, String reason) {
        endLease(MemberState.REMOVED);
        view = number;
        change(MemberState.REMOVED, " view " + number + " reason " + reason);
    }

    synchronized void left() {
        endLease(MemberState.LEFT);
        change(MemberState.LEFT, "");
    }

    private void endLease(MemberState next) {
        shards.end();
        stepDown();
        phase = next;
        leaseEndsNanos = null;
        heartbeatPath = null;
    }

    /**
     * Notes the view number in a heartbeat. Call this before {@link #confirmed}, because the number may show that the
     * agent's beliefs are void.
     *
     * @param intervalNanos between heartbeats; 0 if this one does not say
     */
    public synchronized void heardOf(long ofIncarnation, long number, long intervalNanos) {
        fenceIfOver();
        if (ofIncarnation == incarnation) {
            candidacy.heardOf(number);
            application.pinged(intervalNanos);
            lag.heardOf(number, intervalNanos, clock.nanos());
            publish();
        }
    }

    /** Extends the lease of this incarnation after a confirmation that arrived by this path. */
    public synchronized void confirmed(long ofIncarnation, long endsNanos, DatagramPath path) {
        fenceIfOver();
        boolean current = phase == MemberState.MEMBER && incarnation == ofIncarnation;
        if (!current || endsNanos - clock.nanos() <= 0) {
            return;
        }
        leaseEndsNanos = endsNanos;
        heartbeatPath = path;
        lag.leaseEndsAt(endsNanos, clock.nanos());
        if (told.state != MemberState.MEMBER) {
            believe();
        }
        publish();
    }

    /**
     * Reports the end of the lease, if it has run out and this has not been reported. Thread-safe and fast: call this
     * whenever time may have passed.
     */
    public synchronized void fenceIfOver() {
        Long ends = leaseEndsNanos;
        if (told.state == MemberState.MEMBER && ends != null && ends - clock.nanos() <= 0) {
            change(MemberState.FENCED, "");
            listener.fenced(incarnation);
        }
    }

    /** Waits until there is a running lease, and returns the time at which it ends. */
    public synchronized long awaitLease() throws InterruptedException {
        Long ends = leaseEndsNanos;
        while (told.state != MemberState.MEMBER || ends == null) {
            wait();
            ends = leaseEndsNanos;
        }
        return ends;
    }

    private void believe() {
        change(MemberState.MEMBER, admission());
        listener.believes(incarnation);
    }

    private String admission() {
        return " view " + view + " monitor " + monitor;
    }

    private void change(MemberState state, String more) {
        told = new Change(told.number + 1, state, incarnation);
        recent.add(told);
        if (recent.size() > MAX_RECENT) {
            recent.remove();
        }
        line(state.word(), state == MemberState.JOINING ? "" : more);
        publish();
    }

    private void line(String word, String more) {
        boolean named = incarnation != 0 && !word.equals(MemberState.JOINING.word());
        lines.accept(word + " " + memberName + (named ? " incarnation " + incarnation : "") + more);
    }
}
