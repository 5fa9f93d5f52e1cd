package io.groupmembership.node.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.sun.management.ThreadMXBean;
import io.groupmembership.node.monitor.TimerQueue.Timer;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class TimerQueueTest {
    private static final long SECOND = 1_000_000_000;

    private final TimerQueue timers = new TimerQueue();
    private final List<String> ran = new ArrayList<>();

    private Timer set(String name, long deadlineNanos, LongSupplier next) {
        Timer timed = new Timer() {
            @Override
            long fire(long nowNanos) {
                ran.add(name);
                return next.getAsLong();
            }
        };
        timers.set(timed, deadlineNanos);
        return timed;
    }

    private Timer once(String name, long deadlineNanos) {
        return set(name, deadlineNanos, () -> Timer.NEVER);
    }

    private Timer once(String name, long deadlineNanos, Supplier<TimerQueue.Priority> priority) {
        Timer timed = new Timer() {
            @Override
            TimerQueue.Priority priority() {
                return priority.get();
            }

            @Override
            long fire(long nowNanos) {
                ran.add(name);
                return NEVER;
            }
        };
        timers.set(timed, deadlineNanos);
        return timed;
    }

    /** All members that a node takes over are due at once. */
    @Test
    void timersThatAreDueTogetherNeedLittleMemory() {
        int count = 10_000;
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        long before = threads.getCurrentThreadAllocatedBytes();

        for (int i = 0; i < count; i++) {
            once("member", SECOND);
        }

        assertThat((threads.getCurrentThreadAllocatedBytes() - before) / count).isBetween(1L, 500L);
        timers.runDue(count, SECOND);
        assertThat(ran).hasSize(count);
    }

    @Test
    void dueTimersRunInOrderAndUpToTheLimit() {
        once("later", 3 * SECOND);
        once("second", 2 * SECOND);
        once("third", 2 * SECOND);
        once("first", SECOND);

        assertThat(timers.runDue(2, 2 * SECOND)).isTrue();
        assertThat(ran).containsExactly("first", "second");
        assertThat(timers.runDue(2, 2 * SECOND)).isFalse();
        assertThat(ran).containsExactly("first", "second", "third");
        assertThat(timers.nextNanos()).isEqualTo(3 * SECOND);
    }

    @Test
    void afterATakeoverMembersWithWorkComeFirst() {
        once("idle", SECOND);
        once("leader", 2 * SECOND, () -> TimerQueue.Priority.WORKING);
        timers.runDue(2, 2 * SECOND);
        assertThat(ran).containsExactly("leader", "idle");
    }

    @Test
    void aMemberThatAnswersOvertakesTheSilentOnes() {
        AtomicReference<TimerQueue.Priority> priority = new AtomicReference<>(TimerQueue.Priority.SILENT);
        once("silent", SECOND, () -> TimerQueue.Priority.SILENT);
        Timer answering = once("answering", 2 * SECOND, priority::get);

        priority.set(TimerQueue.Priority.NORMAL);
        timers.updatePriority(answering);
        timers.runDue(10, 2 * SECOND);

        assertThat(ran).containsExactly("answering", "silent");
    }

    @Test
    void silentMembersGetTurnsWhileOthersKeepTheLoopBusy() {
        once("silent", SECOND, () -> TimerQueue.Priority.SILENT);
        for (int i = 0; i < 100; i++) {
            once("answering", 2 * SECOND);
        }

        timers.runDue(50, 2 * SECOND);

        assertThat(ran).startsWith("answering").contains("silent");
    }

    @Test
    void theLoopMaySkipTicksOnlyWhileAllTimersAreRoutine() {
        timers.set(
                new Timer() {
                    @Override
                    boolean isRoutine() {
                        return !ran.contains("missed");
                    }

                    @Override
                    long fire(long nowNanos) {
                        ran.add("missed");
                        return nowNanos + SECOND;
                    }
                },
                2 * SECOND);
        timers.cancel(once("cancelled", SECOND));
        assertThat(timers.areRoutine()).isTrue();

        once("probe", SECOND);
        assertThat(timers.areRoutine()).isFalse();
        timers.runDue(2, SECOND);
        assertThat(timers.areRoutine()).isTrue();
        timers.runDue(2, 2 * SECOND);
        assertThat(timers.areRoutine()).isFalse();
    }

    @Test
    void aTimerCanBeMovedOrCancelled() {
        timers.set(once("moved", SECOND), 2 * SECOND);
        Timer cancelled = once("cancelled", SECOND);
        timers.cancel(cancelled);
        once("kept", SECOND);
        timers.cancel(cancelled);

        timers.runDue(10, 2 * SECOND);

        assertThat(ran).containsExactly("kept", "moved");
        assertThat(timers.nextNanos()).isEqualTo(Timer.NEVER);
    }

    @Test
    void aTimerRunsAtMostOnceInATick() {
        set("eager", SECOND, () -> 0);

        timers.runDue(10, SECOND);

        assertThat(ran).containsExactly("eager");
        assertThat(timers.nextNanos()).isEqualTo(SECOND + TimerQueue.TICK_NANOS);
    }

    @Test
    void aTimerThatFailsRunsAgain() {
        set("failing", SECOND, () -> {
            throw new IllegalStateException();
        });

        assertThatIllegalStateException().isThrownBy(() -> timers.runDue(10, SECOND));

        assertThat(timers.nextNanos()).isEqualTo(SECOND + TimerQueue.TICK_NANOS);
    }
}
