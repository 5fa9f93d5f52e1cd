package io.groupmembership.sidecar.member;

import io.groupmembership.protocol.clock.LeaseClock;
import io.groupmembership.sidecar.rules.AgentState;
import io.groupmembership.sidecar.rules.RuleFactory;
import io.groupmembership.sidecar.rules.lease.MemberSnapshot;
import io.groupmembership.sidecar.rules.output.AgentLog;
import io.groupmembership.sidecar.rules.settings.AgentSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Guards the {@link AgentState} with a lock, and is the only way to reach it. Each access first advances the state to
 * the current time. The functions that it takes must not block.
 */
public final class LockedAgentState {
    private static final long SLEEP_NANOS = Duration.ofMinutes(10).toNanos();

    private final AgentSettings settings;
    private final LeaseClock clock;
    private final AgentState state;

    /** With {@code synchronized}, the load tool's heartbeats would wait until a woken virtual thread is scheduled. */
    private final Lock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();
    private volatile boolean sleepsWhileIdle;

    /** @param lines accepts each line without waiting for its reader */
    public LockedAgentState(
            AgentSettings settings, RuleFactory factory, Consumer<String> lines, AgentLog log, LeaseClock clock) {
        this.settings = settings;
        this.clock = clock;
        this.state = new AgentState(settings, factory, lines, log, clock.nanos());
    }

    public AgentSettings settings() {
        return settings;
    }

    /**
     * Keeps the heartbeats of a member without a stream from waking the waiting threads. This is only for the load
     * tool, whose agents have no application that would miss a renewed lease. They also poll minutes late if their
     * pings stop.
     */
    public void sleepWhileIdle() {
        sleepsWhileIdle = true;
    }

    private boolean isAsleep() {
        return sleepsWhileIdle && state.lifecycle().isSuspended();
    }

    public MemberSnapshot snapshot() {
        return apply(AgentState::snapshot);
    }

    public <T> T apply(Function<AgentState, T> action) {
        lock.lock();
        try {
            return applyLocked(action);
        } finally {
            lock.unlock();
        }
    }

    private <T> T applyLocked(Function<AgentState, T> action) {
        long version = state.version();
        try {
            state.advanceTo(clock.nanos());
            return action.apply(state);
        } finally {
            if (state.version() != version && !isAsleep()) {
                changed.signalAll();
            }
        }
    }

    public void update(Consumer<AgentState> input) {
        boolean _ = apply(present -> {
            input.accept(present);
            return true;
        });
    }

    /**
     * Starts a thread that notices the end of each lease. It sleeps by the lease's clock, because other waits don't
     * count the time while a machine is suspended. It wakes up once per lease, however often that is extended.
     */
    public WorkerThread startLeaseTimer() {
        return new WorkerThread(
                "lease", () -> clock.sleepUntil(await(agent -> agent.member().leaseEnd())));
    }

    /** Runs the query after each change and each wake-up, until it has a result. */
    public <T> T await(Function<AgentState, Optional<T>> query) throws InterruptedException {
        return await(query, Duration.ofDays(36_500)).orElseThrow();
    }

    /** Waits until the query has a result. Returns empty after the timeout. */
    public <T> Optional<T> await(Function<AgentState, Optional<T>> query, Duration timeout)
            throws InterruptedException {
        long endNanos = System.nanoTime() + timeout.toNanos();
        lock.lock();
        try {
            while (!Thread.interrupted()) {
                long version = state.version();
                Optional<T> answer = applyLocked(query);
                long leftNanos = endNanos - System.nanoTime();
                if (answer.isPresent() || leftNanos <= 0) {
                    return answer;
                }
                if (state.version() == version) {
                    long _ = changed.awaitNanos(Math.min(leftNanos, isAsleep() ? SLEEP_NANOS : state.waitNanos()));
                }
            }
            throw new InterruptedException();
        } finally {
            lock.unlock();
        }
    }
}
