package io.groupmembership.sidecar.command;

import io.groupmembership.protocol.lease.Grant;
import io.groupmembership.protocol.lease.Ownership;
import io.groupmembership.sidecar.member.Self;
import io.groupmembership.sidecar.member.StatusBoard;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The commands of a member's shards. One that ends by itself starts again after a pause, which doubles while it keeps
 * ending early. Not thread-safe.
 */
final class ShardRuns {
    private static final long SHORTEST_PAUSE_NANOS = 1_000_000_000L;
    private static final long LONGEST_PAUSE_NANOS = 30_000_000_000L;

    private record Started(Grant grant, long incarnation, Run run, long startedNanos) {}

    private record Pause(long nanos, long endNanos) {}

    private final Launch launch;
    private final StatusBoard board;
    private final Map<Integer, Started> runs = new TreeMap<>();
    private final Map<Grant, Pause> pauses = new HashMap<>();
    private Set<Grant> wanted = Set.of();
    private boolean failed;

    ShardRuns(Launch launch, StatusBoard board) {
        this.launch = launch;
        this.board = board;
    }

    boolean isEmpty() {
        return runs.isEmpty();
    }

    /** Whether some work could not be stopped. No shard may be released after that. */
    boolean hasFailed() {
        return failed;
    }

    /** The grants that may still have a process. */
    Set<Grant> grants() {
        return runs.values().stream().map(Started::grant).collect(Collectors.toSet());
    }

    /** Starts one, so that the others are looked after in between. Returns the time until the next one is due. */
    long startOne(Ownership.Answer answer, Self self) throws IOException {
        long dueNanos = Long.MAX_VALUE;
        for (Grant grant : answer.shards()) {
            if (!runs.containsKey(grant.shard())) {
                Pause pause = pauses.get(grant);
                if (pause == null || pause.endNanos - board.nanos() <= 0) {
                    start(grant, answer.count(), self);
                    return 0;
                }
                dueNanos = Math.min(dueNanos, pause.endNanos - board.nanos());
            }
        }
        return dueNanos;
    }

    private void start(Grant grant, int count, Self self) throws IOException {
        Map<String, String> variables = Map.of(
                "GM_SHARD", Integer.toString(grant.shard()),
                "GM_SHARD_COUNT", Integer.toString(count),
                "GM_FENCING_TOKEN", Long.toString(grant.token()),
                "GM_INCARNATION", Long.toString(self.incarnation()));
        try {
            Run run = new Run(
                    launch,
                    board,
                    "shard " + grant.shard() + " token " + grant.token(),
                    variables,
                    Objects.requireNonNull(self.leaseEndsNanos()));
            runs.put(grant.shard(), new Started(grant, self.incarnation(), run, board.nanos()));
        } catch (Launched.TooLate e) {
            // it starts with the next lease
        }
    }

    void pass(Signals signal) {
        runs.values().forEach(started -> started.run.pass(signal));
    }

    /** Gives each run the member's lease. After a removal, the next owners may have started. */
    void follow(Self self) {
        Long endsNanos = self.leaseEndsNanos();
        for (Started started : runs.values()) {
            if (endsNanos == null || self.incarnation() != started.incarnation) {
                started.run.kill();
            } else {
                started.run.extend(endsNanos);
            }
        }
    }

    /** Also stops the runs that can't go on. Returns at once. */
    void stopAllBut(List<Grant> grants, Duration grace) {
        wanted = Set.copyOf(grants);
        pauses.keySet().retainAll(wanted);
        if (runs.values().stream().anyMatch(started -> started.run.isOverdue())) {
            launch.errors().say(Launch.TOO_LATE);
        }
        for (Started started : runs.values()) {
            if (started.run.isOver()) {
                started.run.stop(Duration.ZERO);
            } else if (!wanted.contains(started.grant)) {
                started.run.stop(grace);
            }
        }
    }

    long dueNanos() {
        return runs.values().stream()
                .mapToLong(started -> started.run.dueNanos())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Forgets the runs that have ended. */
    void collect() throws InterruptedException {
        for (Started started : List.copyOf(runs.values())) {
            started.run.end().ifPresent(end -> {
                runs.remove(started.grant.shard());
                failed |= end.failure().isPresent();
                if (!failed && started.run.hasExitedByItself() && wanted.contains(started.grant)) {
                    pause(started, end.exitCode());
                }
            });
        }
    }

    private void pause(Started started, int exitCode) {
        Pause before = pauses.get(started.grant);
        long nanos = before == null || board.nanos() - started.startedNanos > LONGEST_PAUSE_NANOS
                ? SHORTEST_PAUSE_NANOS
                : Math.min(2 * before.nanos, LONGEST_PAUSE_NANOS);
        pauses.put(started.grant, new Pause(nanos, board.nanos() + nanos));
        launch.errors()
                .say("the command of shard " + started.grant.shard() + " has exited with " + exitCode
                        + ": starting it again in " + Duration.ofNanos(nanos).toSeconds() + " s");
    }
}
