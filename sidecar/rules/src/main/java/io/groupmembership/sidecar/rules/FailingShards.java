package io.groupmembership.sidecar.rules;

import io.groupmembership.protocol.api.ShardFailure;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Keeps track of the shards whose commands end early. The pause before the next start doubles each time. After three
 * ends with an error in a row, a shard is failing, until a run has lasted or succeeded. An application that
 * takes shards through the local API says itself which of them are failing.
 *
 * <p>A member that avoids failing shards goes on reporting them after they have moved, so that they don't come back at
 * once. That absence doubles too, in case the fault lasts.
 */
final class FailingShards {
    /** Also the longest pause. */
    private static final Duration LASTING = Duration.ofSeconds(30);

    private static final int ERRORS_TO_FAIL = 3;
    private static final Duration FIRST_ABSENCE = Duration.ofMinutes(1);
    private static final Duration LONGEST_ABSENCE = Duration.ofMinutes(32);

    private record Trouble(int earlyEnds, int errors, int exitCode, long pauseEndsNanos) {
        boolean isFailing() {
            return errors >= ERRORS_TO_FAIL;
        }
    }

    private final AgentState agent;
    private final BooleanSupplier avoidsFailing;
    private final Map<Integer, Trouble> troubles = new TreeMap<>();
    private OptionalLong absenceEndsNanos = OptionalLong.empty();
    private int absences;
    private int count;

    FailingShards(AgentState agent, BooleanSupplier avoidsFailing) {
        this.avoidsFailing = avoidsFailing;
        this.agent = agent;
    }

    /** Returns the pause. */
    Duration ended(int shard, int exitCode) {
        Trouble before = troubles.getOrDefault(shard, new Trouble(0, 0, 0, 0));
        Duration pause = doubled(Duration.ofSeconds(1), before.earlyEnds, LASTING);
        int errors = exitCode == 0 ? 0 : before.errors + 1;
        troubles.put(shard, new Trouble(before.earlyEnds + 1, errors, exitCode, agent.agenda.after(pause)));
        return pause;
    }

    private static Duration doubled(Duration first, int times, Duration most) {
        return Duration.ofSeconds(Math.min(first.toSeconds() << Math.min(times, 8), most.toSeconds()));
    }

    boolean mayStart(int shard) {
        Trouble trouble = troubles.get(shard);
        return trouble == null || agent.agenda.hasReached(trouble.pauseEndsNanos);
    }

    void runs(int shard, long startedNanos) {
        if (troubles.containsKey(shard) && agent.agenda.hasReached(startedNanos + LASTING.toNanos())) {
            troubles.remove(shard);
        }
    }

    /** Records which of the member's shards are failing, according to its application. */
    void reported(Set<Integer> held, Set<Integer> failing) {
        troubles.keySet().removeIf(held::contains);
        failing.stream()
                .filter(held::contains)
                .forEach(shard -> troubles.put(shard, new Trouble(0, ERRORS_TO_FAIL, ShardFailure.NO_EXIT_CODE, 0)));
    }

    /** The member has these shards now, of so many. Returns what the nodes should know. */
    List<ShardFailure> follow(Set<Integer> held, int newCount) {
        if (newCount != count) {
            count = newCount;
            troubles.clear();
        }
        boolean avoids = avoidsFailing.getAsBoolean();
        troubles.entrySet()
                .removeIf(one -> !held.contains(one.getKey())
                        && !(avoids && one.getValue().isFailing()));
        if (held.containsAll(troubles.keySet())) {
            absenceEndsNanos = OptionalLong.empty();
        } else if (hasAbsenceEnded()) {
            absenceEndsNanos = OptionalLong.empty();
            troubles.keySet().retainAll(held);
        }
        return troubles.entrySet().stream()
                .filter(one -> one.getValue().isFailing())
                .sorted(Comparator.comparing(one -> !held.contains(one.getKey())))
                .limit(ShardFailure.MAX)
                .map(one -> new ShardFailure(one.getKey(), one.getValue().exitCode, avoids))
                .toList();
    }

    /** Begins one if there is none. Only the agent's restart makes it short again. */
    private boolean hasAbsenceEnded() {
        if (absenceEndsNanos.isEmpty()) {
            absenceEndsNanos = OptionalLong.of(agent.agenda.after(doubled(FIRST_ABSENCE, absences++, LONGEST_ABSENCE)));
        }
        return agent.agenda.hasReached(absenceEndsNanos.getAsLong());
    }
}
