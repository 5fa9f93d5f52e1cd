package io.groupmembership.protocol.client;

import io.groupmembership.protocol.client.AgentReader.State;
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
 * <p>This process and its agent need Linux, but their clocks may have any offset. Tests can use a {@link FakeAgent}.
 * Thread-safe.
 */
public final class Lease implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Lease.class.getName());

    /** The interval between requests to an agent that has ended its stream. */
    private static final Duration REFRESH_INTERVAL = Duration.ofMillis(500);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /**
     * Receives a call when this process gains or loses the lead. The calls alternate, on one thread that belongs to the
     * lease.
     */
    public interface Listener {
        /**
         * A listener that does nothing, for an application that acts as the leader only inside {@link #runIfLeader}.
         */
        Listener NONE = new Listener() {
            @Override
            public void gained(long token) {}

            @Override
            public void lost(long token) {}
        };

        /**
         * This process leads. Start the leader's work on another thread, and return. If this throws an exception, the
         * process still leads, and {@code gm check} shows the failure.
         */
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

    /** Work for {@link #whileLeader}, or for each of the {@link Shards}. */
    @FunctionalInterface
    public interface Work {
        /**
         * Runs on a thread of its own. Return once the term has ended, and nothing acts with its token any more: the
         * next member then starts at once. After an exception at that point, it waits for the end of the lease.
         *
         * <p>If this ends earlier, it is called again after a pause. After three exceptions in a row, the member
         * resigns, or the shard moves to another member.
         */
        void run(Term term) throws Exception;
    }

    private final AgentReader agent;
    private final Optional<String> job;
    private final Optional<LeaderWork> work;
    private final LeaseClock clock;
    private final Thread refreshThread;
    private final Optional<LeadCallbacks> callbacks;
    private volatile State term = State.NONE;
    /** The term in which this process drained its member. Answers from before that may still be on their way. */
    private volatile State drained = State.NONE;

    /** The last token with which this process has resigned. */
    private volatile long resigned;

    private volatile boolean closed;

    private volatile long closeEndsNanos;
    /** Whether this process has led. Only the refresh thread uses it. */
    private boolean hasLed;
    /** The level at which a failed request was logged, until an answer arrives. Used only by the refreshing thread. */
    private Level logged = Level.OFF;

    private Lease(URI agent, Optional<Listener> listener, Optional<String> job, Optional<Work> work) {
        this(AgentReader.of(agent, false), BootClock.system(), listener, job, work);
    }

    Lease(AgentReader agent, LeaseClock clock, Optional<Listener> listener, Optional<String> job, Optional<Work> work) {
        this.agent = agent;
        this.clock = clock;
        this.job = job;
        this.work = work.map(one -> new LeaderWork(this, one));
        this.refreshThread = new Thread(this::refreshLoop, "lease refresh");
        refreshThread.setDaemon(true);
        this.callbacks =
                listener.or(() -> this.work).map(one -> new LeadCallbacks(one, agent, clock, this::leadingToken));
    }

    /** @param agent the URL of this process's agent, as in {@code http://127.0.0.1:7117} */
    public static Lease of(URI agent) {
        return new Lease(agent, Optional.empty(), Optional.empty(), Optional.empty()).start();
    }

    /**
     * Creates a lease that calls the listener. {@link #leadership} then has a value only between {@code gained} and
     * {@code lost}.
     */
    public static Lease of(URI agent, Listener listener) {
        return new Lease(agent, Optional.of(listener), Optional.empty(), Optional.empty()).start();
    }

    /**
     * Runs the work whenever a {@link FakeAgent} gives this process the lead.
     *
     * @throws IllegalArgumentException for any other agent
     * @deprecated Without a job, the work would run in every process of the leader. Use {@link #whileLeader(URI, String,
     *     Work)}.
     */
    @Deprecated
    public static Lease whileLeader(URI agent, Work work) {
        AgentReader fake = FakeAgent.connect(agent, false)
                .orElseThrow(() -> new IllegalArgumentException("job is required, so that the work runs in only one"
                        + " process of the member: name it, as in whileLeader(\"reports\", work)"));
        return new Lease(fake, BootClock.system(), Optional.empty(), Optional.empty(), Optional.of(work)).start();
    }

    /**
     * Runs the work whenever this process leads. Among the member's processes that name this job, only one leads at a
     * time.
     *
     * @throws IllegalArgumentException unless the name has 1 to 64 letters, digits, dots, hyphens or underscores
     */
    public static Lease whileLeader(URI agent, String job, Work work) {
        if (!job.matches("[A-Za-z0-9._-]{1,64}")) {
            throw new IllegalArgumentException(
                    "job must be 1 to 64 letters, digits, dots, hyphens or underscores, not '" + job + "'");
        }
        return new Lease(agent, Optional.empty(), Optional.of(job), Optional.of(work)).start();
    }

    Lease start() {
        callbacks.ifPresent(LeadCallbacks::start);
        refreshThread.start();
        return this;
    }

    /** Whether this process may act as a member now. */
    public boolean isValid() {
        return term.runs(clock.nanos());
    }

    /** The incarnation of the present lease, which is a fencing token; empty without a lease. */
    public Optional<Long> incarnation() {
        State current = term;
        return current.runs(clock.nanos()) ? Optional.of(current.token()) : Optional.empty();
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
     * only for the rest of the lease, or for the agent's {@code --stop-grace}. Nothing interrupts a task that takes
     * longer: it runs beside the next leader.
     *
     * @return whether the task has run
     * @throws IllegalStateException if this lease has no listener; {@link Listener#NONE} is enough
     */
    public <E extends Throwable> boolean runIfLeader(Task<E> task) throws E {
        LeadCallbacks handover = callbacks.orElseThrow(
                () -> new IllegalStateException("runIfLeader needs a lease with a listener: use Lease.Listener.NONE"));
        // counted before the check, so that a handover sees the task or the task sees the handover
        handover.onTaskStart();
        try {
            Optional<Long> token = leadership();
            if (token.isPresent()) {
                task.run(token.get());
            }
            return token.isPresent();
        } finally {
            handover.onTaskEnd();
        }
    }

    private long leadingToken() {
        State current = term;
        State given = drained;
        long nowNanos = clock.nanos();
        boolean givenUp = current.token() == resigned || (given.token() == current.token() && given.runs(nowNanos));
        return current.leads() && current.runs(nowNanos) && !givenUp ? current.token() : 0;
    }

    /**
     * Ends the term if this process leads. The next member leads once the work has stopped, and this one goes to the
     * back of the line.
     *
     * @throws IOException if the agent has not confirmed it; repeating the call does no harm
     */
    public void resign() throws IOException {
        long token = leadingToken();
        if (token != 0) {
            agent.resign(token);
            resigned = token;
        }
    }

    void resignAsFailing(long token) {
        LOG.log(Level.ERROR, "resigning the lead with token " + token + ", because the work keeps failing");
        agent.reportFailure(token);
        try {
            agent.resign(token);
        } catch (IOException e) {
            LOG.log(Level.ERROR, "can't resign: " + e);
        }
    }

    /**
     * Asks for no more work: the member stays in its group, but can't lead until {@link #undrain}. If this process
     * leads, {@link #leadership} is empty once this has returned.
     *
     * @throws IOException if the nodes have not confirmed it; repeating the call does no harm
     */
    public void drain() throws IOException {
        agent.drain(true);
        State current = term;
        if (current.leads()) {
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

    /**
     * Whether to keep reading the agent's answers. After {@link #close}, the agent must go on renewing the promise
     * until the work has stopped.
     */
    private boolean shouldRefresh() {
        return !closed
                || (callbacks.filter(LeadCallbacks::isRunning).isPresent() && closeEndsNanos - clock.nanos() > 0);
    }

    private void refreshLoop() {
        while (shouldRefresh()) {
            try {
                agent.follow(job, callbacks.isPresent(), this::onAnswer);
            } catch (IOException e) {
                // if the agent does not answer, the lease is neither extended nor ended
                Level level = e instanceof AgentReader.UnsupportedException ? Level.ERROR : Level.WARNING;
                if (level != logged && !closed) {
                    logged = level;
                    LOG.log(level, "can't renew the lease at " + agent + ", trying again: " + e);
                }
            }
            try {
                Thread.sleep(REFRESH_INTERVAL.toMillis());
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    /** Returns whether more answers are wanted. */
    private boolean onAnswer(State next) {
        logged = Level.OFF;
        synchronized (this) {
            hasLed |= next.leads() && !closed;
            term = closed ? State.NONE : next;
        }
        if (closed && next.leads() && !hasLed) {
            // the agent has got this request only after the one to close
            agent.close();
        }
        callbacks.ifPresentOrElse(one -> one.changed(next), () -> agent.handled(leadingToken()));
        return shouldRefresh();
    }

    /**
     * Makes the lease invalid from now on, and tells the agent that this process no longer acts as the leader. So stop
     * the leader's work first, or in {@link Listener#lost}: this waits for that callback, at most until the lease or
     * the agent's grace time would have ended. The member stays in its group.
     */
    @Override
    public void close() {
        Duration timeout;
        synchronized (this) {
            if (closed) {
                return;
            }
            timeout = CLOSE_TIMEOUT.plusNanos(Math.max(term.graceNanos(), term.endsNanos() - clock.nanos()));
            closeEndsNanos = clock.nanos() + timeout.toNanos();
            closed = true;
            term = State.NONE;
        }
        // the work can't wait for its own end
        boolean waits = work.filter(LeaderWork::runsOnThisThread).isEmpty();
        callbacks.ifPresentOrElse(one -> one.close(waits ? timeout : Duration.ZERO), agent::close);
        if (!shouldRefresh()) {
            refreshThread.interrupt();
        }
    }
}
