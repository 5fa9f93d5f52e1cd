package io.groupmembership.protocol.client;

import io.groupmembership.protocol.clock.BootClock;
import io.groupmembership.protocol.clock.LeaseClock;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/**
 * Tells an application with an agent whether its process may act as a member of its group:
 *
 * <pre>
 * try (Lease lease = Lease.of(URI.create("http://127.0.0.1:7117"))) {
 *     ...
 *     if (lease.isValid()) { store.write(lease.incarnation(), value); }
 * }
 * </pre>
 *
 * <p>The rule: {@link #isValid} compares the boot clock with the end of the lease, which a thread gets from the agent.
 * It does no I/O, never blocks, and detects the end of the lease by itself: a stopped or missing agent, a suspended
 * machine and a broken network all lead to {@code false}. As long as it is {@code true}, every view includes this
 * incarnation, unless its agent has left the group. {@link #leadership} holds even then.
 *
 * <p>If the member has to give up the lead, the next one waits until this process can no longer believe that it leads.
 * That takes the rest of the lease, unless this process says so earlier: by returning from {@link Listener#lost}, or
 * with {@link #close}.
 *
 * <p>The limit: a process may be paused between the check and the action, and act late. If possible, send the
 * fencing token of {@link #leadership}, and make the target of the action refuse any token smaller than the largest
 * it has seen.
 *
 * <p>In a pod each run of the application has an incarnation of its own. This class tells the agent when its container
 * was started, and so never gets the incarnation of a previous run.
 *
 * <p>{@link #isValid} is never true if the agent uses another clock than this process. From Java 23 on, native
 * access ({@code --enable-native-access}) makes the clock exact; without it the lease ends up to a hundredth of a
 * second early. Thread-safe.
 */
public final class Lease implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Lease.class.getName());

    /** Between two requests to an agent that is older, or has ended its stream. */
    private static final Duration REFRESH = Duration.ofMillis(500);

    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(2);

    /**
     * Is told when this process gains and loses the lead. The calls alternate, on one thread that belongs to the lease.
     */
    public interface Listener {
        /** For an application that acts as the leader only inside {@link #runIfLeader}. */
        Listener NONE = new Listener() {
            @Override
            public void gained(long token) {}

            @Override
            public void lost(long token) {}
        };

        /** This process leads. Start the leader's work on another thread, and return. */
        void gained(long token);

        /**
         * This process no longer leads, and {@link #leadership} is empty. Return only when nothing acts with the token
         * any more: the next member may lead as soon as this has returned, and at the end of the lease in any case. If
         * this throws an exception, the next member waits for the end of the lease.
         */
        void lost(long token);
    }

    /** Work for {@link #runIfLeader}. */
    @FunctionalInterface
    public interface Task<E extends Throwable> {
        /** @param token the fencing token */
        void run(long token) throws E;
    }

    /** @param endsNanos by the boot clock */
    private record Term(long incarnation, long endsNanos, boolean leads) {
        boolean runs(long nowNanos) {
            return incarnation != 0 && endsNanos - nowNanos > 0;
        }
    }

    private static final Term NONE = new Term(0, 0, false);

    private final AgentCalls agent;
    private final LeaseClock clock;
    private final boolean comparable;
    private final Thread refreshing;
    private final Optional<LeadCallbacks> callbacks;
    private volatile Term term = NONE;
    /** The term in which this process drained its member. Answers from before that may still be on their way. */
    private volatile Term drained = NONE;

    private volatile boolean closed;
    /** Used only by the refreshing thread. */
    private boolean hasLed;
    /** Whether the agent's silence has been logged. Used only by the refreshing thread. */
    private boolean warned;

    private Lease(URI agent, Optional<Listener> listener) {
        BootClock bootClock = BootClock.system();
        this.agent = new AgentCalls(agent);
        this.clock = bootClock;
        this.comparable = bootClock.source().isShared();
        this.refreshing = new Thread(this::refreshAgainAndAgain, "lease refresh");
        refreshing.setDaemon(true);
        this.callbacks = listener.map(one -> new LeadCallbacks(one, this.agent, this::leadingToken));
    }

    /** @param agent the URL of this process's agent, as in {@code http://127.0.0.1:7117} */
    public static Lease of(URI agent) {
        return new Lease(agent, Optional.empty()).start();
    }

    /** The same with callbacks. {@link #leadership} then has a value only between {@code gained} and {@code lost}. */
    public static Lease of(URI agent, Listener listener) {
        return new Lease(agent, Optional.of(listener)).start();
    }

    private Lease start() {
        callbacks.ifPresent(LeadCallbacks::start);
        refreshing.start();
        return this;
    }

    /** Whether this process may act as a member now. */
    public boolean isValid() {
        return term.runs(clock.nanos());
    }

    /** The incarnation of the present lease, which is a fencing token; empty without a lease. */
    public Optional<Long> incarnation() {
        Term current = term;
        return current.runs(clock.nanos()) ? Optional.of(current.incarnation) : Optional.empty();
    }

    /**
     * The fencing token, if this process leads its group. It is larger than that of everybody who led
     * before. While it is present, nobody else leads. It is empty if somebody else may lead.
     */
    public Optional<Long> leadership() {
        long token = leadingToken();
        boolean announced = callbacks.isEmpty() || callbacks.get().hasAnnounced(token);
        return token != 0 && announced ? Optional.of(token) : Optional.empty();
    }

    /**
     * Runs the task on this thread if this process leads. A planned handover and {@link #close} wait for the task, but
     * only for the rest of the lease. Nothing interrupts a task that takes longer: it runs beside the next leader.
     *
     * @return whether the task has run
     * @throws IllegalStateException if this lease has no listener; {@link Listener#NONE} is enough
     */
    public <E extends Throwable> boolean runIfLeader(Task<E> task) throws E {
        LeadCallbacks handover = callbacks.orElseThrow(
                () -> new IllegalStateException("runIfLeader needs a lease with a listener: use Lease.Listener.NONE"));
        // counted before the check, so that a handover sees the task or the task sees the handover
        handover.taskBegins();
        try {
            Optional<Long> token = leadership();
            if (token.isPresent()) {
                task.run(token.get());
            }
            return token.isPresent();
        } finally {
            handover.taskEnds();
        }
    }

    private long leadingToken() {
        Term current = term;
        Term given = drained;
        long nowNanos = clock.nanos();
        boolean givenUp = given.incarnation == current.incarnation && given.runs(nowNanos);
        return current.leads && current.runs(nowNanos) && !givenUp ? current.incarnation : 0;
    }

    /**
     * Asks for no more work: the member stays in its group, but can't lead until {@link #undrain}. If this process
     * leads, {@link #leadership} is empty once this has returned.
     *
     * @throws IOException if the nodes have not confirmed it; repeating the call does no harm
     */
    public void drain() throws IOException {
        agent.drain(true);
        Term current = term;
        if (current.leads) {
            drained = current;
        }
    }

    /**
     * Lets the member work again. It leads after all members that may lead now.
     *
     * @throws IOException if the nodes have not confirmed it; repeating the call does no harm
     */
    public void undrain() throws IOException {
        agent.drain(false);
    }

    private void refreshAgainAndAgain() {
        while (!closed) {
            try {
                agent.follow(this::take);
            } catch (IOException e) {
                // if the agent does not answer, the lease is neither extended nor ended
                if (!warned && !closed) {
                    warned = true;
                    LOG.log(Level.WARNING, "can't renew the lease at " + agent + ", trying again: " + e);
                }
            }
            try {
                Thread.sleep(REFRESH.toMillis());
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    /** Returns whether more answers are wanted. */
    private boolean take(String json) {
        warned = false;
        Term next = SelfAnswer.read(json)
                .filter(SelfAnswer::isMember)
                .filter(self -> comparable && BootClock.Source.isShared(self.clock()))
                .map(self -> new Term(self.incarnation(), self.leaseEndsNanos(), self.leader()))
                .orElse(NONE);
        synchronized (this) {
            hasLed |= next.leads && !closed;
            term = closed ? NONE : next;
        }
        if (closed && next.leads && !hasLed) {
            // the agent has got this request only after the one to close
            agent.close();
        }
        callbacks.ifPresent(one -> one.changed(SelfAnswer.receipt(json)));
        return !closed;
    }

    /**
     * Makes the lease invalid from now on, and tells the agent that this process no longer acts as the leader. So stop
     * the leader's work first, or in {@link Listener#lost}: this waits for that callback, at most until the lease would
     * have ended. The member stays in its group.
     */
    @Override
    public void close() {
        Term last;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            last = term;
            term = NONE;
        }
        refreshing.interrupt();
        if (callbacks.isPresent()) {
            long leftNanos = last.runs(clock.nanos()) ? last.endsNanos - clock.nanos() : 0;
            callbacks.get().close(CLOSE_LIMIT.plusNanos(leftNanos));
            return;
        }
        agent.close();
    }
}
