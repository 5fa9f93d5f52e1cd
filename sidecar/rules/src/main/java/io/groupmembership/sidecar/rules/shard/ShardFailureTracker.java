package io.groupmembership.sidecar.rules.shard;

import io.groupmembership.protocol.api.ShardFailure;
import io.groupmembership.sidecar.rules.timing.WakeupTimer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Keeps track of the shards whose commands end early. The delay before the next start doubles each time. After three
 * ends with an error in a row, a shard is failing, until a run has lasted or succeeded. An application that takes
 * shards through the local API says itself which of them are failing.
 *
 * <p>A member that avoids failing shards goes on reporting them after they have moved, so that they don't come back at
 * once. That time doubles too, in case the fault lasts.
 */
public final class ShardFailureTracker {
    /** A run that lasts this long clears its shard's history. This is also the maximum delay before a restart. */
    private static final Duration STABLE_RUN_TIME = Duration.ofSeconds(30);

    private static final int ERRORS_TO_FAIL = 3;
    private static final Duration MIN_AVOIDANCE = Duration.ofMinutes(1);
    private static final Duration MAX_AVOIDANCE = Duration.ofMinutes(32);

    private record FailureHistory(int earlyEnds, int errors, int exitCode, long delayEndsNanos) {
        boolean isFailing() {
            return errors >= ERRORS_TO_FAIL;
        }
    }

    private final WakeupTimer timer;
    private final BooleanSupplier avoidsFailing;
    private final Map<Integer, FailureHistory> histories = new TreeMap<>();
    private OptionalLong avoidanceEndsNanos = OptionalLong.empty();
    private int avoidances;
    private int count;

    public ShardFailureTracker(WakeupTimer timer, BooleanSupplier avoidsFailing) {
        this.timer = timer;
        this.avoidsFailing = avoidsFailing;
    }

    /** Records an early exit, and returns the delay before the next start. */
    public Duration onExit(int shard, int exitCode) {
        FailureHistory before = histories.getOrDefault(shard, new FailureHistory(0, 0, 0, 0));
        Duration delay = doubled(Duration.ofSeconds(1), before.earlyEnds, STABLE_RUN_TIME);
        int errors = exitCode == 0 ? 0 : before.errors + 1;
        histories.put(shard, new FailureHistory(before.earlyEnds + 1, errors, exitCode, timer.after(delay)));
        return delay;
    }

    private static Duration doubled(Duration first, int times, Duration max) {
        return Duration.ofSeconds(Math.min(first.toSeconds() << Math.min(times, 8), max.toSeconds()));
    }

    public boolean mayStart(int shard) {
        FailureHistory history = histories.get(shard);
        return history == null || timer.isDueElseWake(history.delayEndsNanos);
    }

    public void onRunning(int shard, long startedNanos) {
        if (histories.containsKey(shard) && timer.isDueElseWake(startedNanos + STABLE_RUN_TIME.toNanos())) {
            histories.remove(shard);
        }
    }

    /** Records which of the member's shards are failing, according to its application. */
    void onReported(Set<Integer> held, Set<Integer> failing) {
        histories.keySet().removeIf(held::contains);
        failing.stream()
                .filter(held::contains)
                .forEach(shard ->
                        histories.put(shard, new FailureHistory(0, ERRORS_TO_FAIL, ShardFailure.NO_EXIT_CODE, 0)));
    }

    /**
     * Takes the shards that the member holds and the group's shard count. Returns the failures to report to the nodes.
     */
    public List<ShardFailure> update(Set<Integer> held, int newCount) {
        if (newCount != count) {
            count = newCount;
            histories.clear();
        }
        boolean avoids = avoidsFailing.getAsBoolean();
        histories
                .entrySet()
                .removeIf(one -> !held.contains(one.getKey())
                        && !(avoids && one.getValue().isFailing()));
        if (held.containsAll(histories.keySet())) {
            avoidanceEndsNanos = OptionalLong.empty();
        } else if (pollAvoidanceEnd()) {
            avoidanceEndsNanos = OptionalLong.empty();
            histories.keySet().retainAll(held);
        }
        return histories.entrySet().stream()
                .filter(one -> one.getValue().isFailing())
                .sorted(Comparator.comparing(one -> !held.contains(one.getKey())))
                .limit(ShardFailure.MAX)
                .map(one -> new ShardFailure(one.getKey(), one.getValue().exitCode, avoids))
                .toList();
    }

    /**
     * Returns whether the time to avoid moved shards is over, and begins that time if it is not running. Only a restart
     * of the agent makes it short again.
     */
    private boolean pollAvoidanceEnd() {
        if (avoidanceEndsNanos.isEmpty()) {
            avoidanceEndsNanos = OptionalLong.of(timer.after(doubled(MIN_AVOIDANCE, avoidances++, MAX_AVOIDANCE)));
        }
        return timer.isDueElseWake(avoidanceEndsNanos.getAsLong());
    }
}
