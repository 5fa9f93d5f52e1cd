package io.groupmembership.sidecar.command;

import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.Ownership;
import io.groupmembership.sidecar.member.StatusBoard;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The commands of a member's shards. One that ends by itself starts again after a pause, which doubles while it keeps
 * ending early. Not thread-safe.
 */
final class ShardRuns {
    private static final long SHORTEST_PAUSE_NANOS = 1_000_000_000L;
    private static final long LONGEST_PAUSE_NANOS = 30_000_000_000L;

    /** The last five digits of a mark are the shard. */
    private static final long MARKS = 100_000;

    private static final class Run {
        private final Grant grant;
        private final ChildCommand command;
        private final long startedNanos;

        /** Completes with the processes that have survived SIGKILL. */
        private @Nullable CompletableFuture<Set<ProcessHandle>> stop;

        Run(Grant grant, ChildCommand command, long startedNanos) {
            this.grant = grant;
            this.command = command;
            this.startedNanos = startedNanos;
        }

        boolean hasExited() {
            return !command.processes().first().isAlive();
        }
    }

    private record Pause(long nanos, long endNanos) {}

    private final Launch launch;
    private final StatusBoard board;
    private final long markPrefix = CommandProcesses.newMark() / MARKS;
    private final Map<Integer, Run> runs = new TreeMap<>();
    private final Map<Grant, Pause> pauses = new HashMap<>();

    ShardRuns(Launch launch, StatusBoard board) {
        this.launch = launch;
        this.board = board;
    }

    /** What the marks of all runs begin with. */
    long markPrefix() {
        return markPrefix;
    }

    boolean isEmpty() {
        return runs.isEmpty();
    }

    /** The grants that may still have a process. */
    Set<Grant> grants() {
        return runs.values().stream().map(run -> run.grant).collect(Collectors.toSet());
    }

    /** Starts one, so that the deadline is checked between any two. Returns the time until the next one is due. */
    long startOne(Ownership.Answer answer, long incarnation) throws IOException {
        long dueNanos = Long.MAX_VALUE;
        for (Grant grant : answer.shards()) {
            if (!runs.containsKey(grant.shard())) {
                Pause pause = pauses.get(grant);
                if (pause == null || pause.endNanos - board.nanos() <= 0) {
                    start(grant, answer.count(), incarnation);
                    return 0;
                }
                dueNanos = Math.min(dueNanos, pause.endNanos - board.nanos());
            }
        }
        return dueNanos;
    }

    private void start(Grant grant, int count, long incarnation) throws IOException {
        ChildCommand command = launch.start(
                Map.of(
                        "GM_SHARD", Integer.toString(grant.shard()),
                        "GM_SHARD_COUNT", Integer.toString(count),
                        "GM_FENCING_TOKEN", Long.toString(grant.token()),
                        "GM_INCARNATION", Long.toString(incarnation)),
                markPrefix * MARKS + grant.shard(),
                _ -> board.wake());
        runs.put(grant.shard(), new Run(grant, command, board.nanos()));
        launch.lines().say("started " + name(grant) + " pid " + command.pid());
    }

    private String name(Grant grant) {
        return launch.memberName() + " shard " + grant.shard() + " token " + grant.token();
    }

    void pass(Signals signal) {
        runs.values().forEach(run -> launch.pass(run.command, signal));
    }

    /** Also ends what is left of commands that have exited. Returns at once. */
    void stopAllBut(List<Grant> wanted, boolean wereAsked, long killAtNanos) {
        Set<Grant> kept = Set.copyOf(wanted);
        pauses.keySet().retainAll(kept);
        List<Run> due = runs.values().stream()
                .filter(run -> run.stop == null && (run.hasExited() || !kept.contains(run.grant)))
                .toList();
        if (due.isEmpty()) {
            return;
        }
        CompletableFuture<Set<ProcessHandle>> stop = new CompletableFuture<>();
        for (Run run : due) {
            run.stop = stop;
            if (kept.contains(run.grant)) {
                pause(run);
            }
        }
        List<CommandProcesses> processes =
                due.stream().map(run -> run.command.processes()).toList();
        Thread.ofPlatform().name("stop").daemon().stackSize(512 * 1024).start(() -> {
            try {
                stop.complete(CommandProcesses.end(processes, wereAsked, killAtNanos));
            } catch (InterruptedException | RuntimeException e) {
                stop.completeExceptionally(e);
            }
            board.wake();
        });
    }

    private void pause(Run run) {
        Pause before = pauses.get(run.grant);
        long nanos = before == null || board.nanos() - run.startedNanos > LONGEST_PAUSE_NANOS
                ? SHORTEST_PAUSE_NANOS
                : Math.min(2 * before.nanos, LONGEST_PAUSE_NANOS);
        pauses.put(run.grant, new Pause(nanos, board.nanos() + nanos));
        launch.errors()
                .say("the command of shard " + run.grant.shard() + " has exited with "
                        + run.command.processes().first().exitValue() + ": starting it again in "
                        + Duration.ofNanos(nanos).toSeconds() + " s");
    }

    /** Forgets the runs that have ended. Returns false if a process could not be killed. */
    boolean collect() {
        List<Run> ended = runs.values().stream()
                .filter(run -> run.stop != null && run.stop.isDone())
                .toList();
        boolean allGone = true;
        for (Run run : ended) {
            if (survivors(run).isEmpty()) {
                runs.remove(run.grant.shard());
                launch.lines().say("stopped " + name(run.grant));
            } else {
                allGone = false;
            }
        }
        return allGone;
    }

    /** Call this after all runs were told to stop. Those that remain afterwards can't be killed. */
    void awaitStops() {
        List<Long> pids = runs.values().stream()
                .flatMap(run -> survivors(run).stream())
                .map(ProcessHandle::pid)
                .distinct()
                .sorted()
                .toList();
        if (!collect()) {
            launch.errors()
                    .say("can't kill the processes " + pids + " of the command: they hang, or belong to another user."
                            + " The shards move when the lease has expired");
        }
    }

    /** Waits for its stop, which has a time limit. */
    private static Set<ProcessHandle> survivors(Run run) {
        return Objects.requireNonNull(run.stop).join();
    }
}
