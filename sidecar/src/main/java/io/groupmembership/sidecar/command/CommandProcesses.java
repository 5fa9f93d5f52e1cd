package io.groupmembership.sidecar.command;

import io.groupmembership.protocol.clock.BootClock;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A command with the processes that it starts, directly or indirectly. Times are those of the boot clock. */
public final class CommandProcesses {
    /** Contains the marks of all agents above a process, because a command may itself be an agent. */
    static final String VARIABLE = "GM_COMMAND_MARK";

    private static final long SMALLEST_MARK = 100_000_000_000_000_000L;
    private static final long SOONEST_LOOK_NANOS = 2_000_000;
    private static final long LATEST_LOOK_NANOS = 50_000_000;
    private static final Duration KILL_LIMIT = Duration.ofSeconds(2);

    private final Process first;
    private final long mark;

    private CommandProcesses(Process first, long mark) {
        this.first = first;
        this.mark = mark;
    }

    /** A random number of 18 digits. */
    public static long newMark() {
        return SMALLEST_MARK + Math.floorMod(UUID.randomUUID().getLeastSignificantBits(), 9 * SMALLEST_MARK);
    }

    /** Whether this system lets the agent find processes whose parent has ended. */
    public static boolean areAllFound() {
        return ProcessSearch.findsOrphans();
    }

    public static CommandProcesses start(ProcessBuilder builder, long mark) throws IOException {
        builder.environment().merge(VARIABLE, Long.toString(mark), (outer, own) -> outer + " " + own);
        return new CommandProcesses(LimitMark.start(builder, mark), mark);
    }

    public Process first() {
        return first;
    }

    /** Thread-safe. */
    boolean haveEnded() {
        return search(List.of(this)).alive().isEmpty();
    }

    private static ProcessSearch search(List<CommandProcesses> commands) {
        return new ProcessSearch(
                commands.stream().map(command -> command.first.toHandle()).toList(),
                commands.stream().map(command -> command.mark).toList());
    }

    /** Asks all processes to end, and kills those that remain at the given time. Returns those that survive even that. */
    Set<ProcessHandle> end(long killAtNanos) throws InterruptedException {
        return end(List.of(this), false, killAtNanos);
    }

    /** Like {@link #end(long)}, for processes that were asked already: many programs abort at a second signal. */
    Set<ProcessHandle> awaitEnd(long killAtNanos) throws InterruptedException {
        return end(List.of(this), true, killAtNanos);
    }

    /** Kills all processes at once. */
    public void kill() throws InterruptedException {
        Set<ProcessHandle> _ = awaitEnd(BootClock.system().nanos());
    }

    /** Ends several commands with one search, which is what takes the time. */
    static Set<ProcessHandle> end(List<CommandProcesses> commands, boolean wereAsked, long killAtNanos)
            throws InterruptedException {
        Consumer<ProcessHandle> request = wereAsked ? _ -> {} : ProcessHandle::destroy;
        ProcessSearch search = search(commands);
        Set<ProcessHandle> left = search.alive();
        // ending processes may start others, as in a shell's trap. Those are asked when the first ones have ended
        while (!left.isEmpty() && nanosUntil(killAtNanos) > 0) {
            left.forEach(request);
            left = awaitOthers(search, left, killAtNanos);
        }
        long limitNanos = BootClock.system().nanos() + KILL_LIMIT.toNanos();
        while (!left.isEmpty() && nanosUntil(limitNanos) > 0) {
            left.forEach(ProcessHandle::destroyForcibly);
            TimeUnit.NANOSECONDS.sleep(SOONEST_LOOK_NANOS);
            left = search.alive();
        }
        return left;
    }

    /** Waits until these have ended, or until the given time, and returns the living processes. */
    private static Set<ProcessHandle> awaitOthers(ProcessSearch search, Set<ProcessHandle> these, long endNanos)
            throws InterruptedException {
        Set<ProcessHandle> left = these;
        long pauseNanos = SOONEST_LOOK_NANOS;
        while (!Collections.disjoint(left, these) && nanosUntil(endNanos) > 0) {
            TimeUnit.NANOSECONDS.sleep(Math.min(pauseNanos, nanosUntil(endNanos)));
            pauseNanos = Math.min(pauseNanos + pauseNanos / 4, LATEST_LOOK_NANOS);
            left = search.alive();
        }
        return left;
    }

    private static long nanosUntil(long nanos) {
        return nanos - BootClock.system().nanos();
    }
}
