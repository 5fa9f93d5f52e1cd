package io.groupmembership.sidecar.rules;

import io.groupmembership.protocol.api.ShardFailure;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps track of the shards whose commands end early. The pause before the next start doubles each time. After three
 * such ends in a row, a shard is failing, until a run has lasted.
 *
 * <p>A member that avoids a failing shard goes on reporting it after it has moved, so that it does not come back at
 * once. That time doubles too, in case the shard fails everywhere.
 */
final class FailingShards {
    /** Also the longest pause. */
    private static final Duration LASTING = Duration.ofSeconds(30);

    private static final int ENDS_TO_FAIL = 3;
    private static final Duration FIRST_ABSENCE = Duration.ofMinutes(1);
    private static final Duration LONGEST_ABSENCE = Duration.ofMinutes(32);

    private static final class Trouble {
        private int earlyEnds;
        private int exitCode;
        private int absences;
        private boolean held = true;

        /** Of the pause, or of the absence if it is no longer held. */
        private long endNanos;
    }

    private final AgentState agent;
    private final Map<Integer, Trouble> troubles = new TreeMap<>();

    /** Those that have had an early end since their last absence. */
    private final Map<Integer, Trouble> current = new TreeMap<>();

    private int count;

    FailingShards(AgentState agent) {
        this.agent = agent;
    }

    /** Returns the pause. */
    Duration ended(int shard, int exitCode) {
        Trouble trouble = troubles.computeIfAbsent(shard, _ -> new Trouble());
        current.put(shard, trouble);
        Duration pause = doubled(Duration.ofSeconds(1), trouble.earlyEnds++, LASTING);
        trouble.exitCode = exitCode;
        trouble.endNanos = agent.agenda.after(pause);
        return pause;
    }

    private static Duration doubled(Duration first, int times, Duration most) {
        return Duration.ofSeconds(Math.min(first.toSeconds() << Math.min(times, 8), most.toSeconds()));
    }

    boolean mayStart(int shard) {
        Trouble trouble = current.get(shard);
        return trouble == null || agent.agenda.hasReached(trouble.endNanos);
    }

    void runs(int shard, long startedNanos) {
        if (troubles.containsKey(shard) && agent.agenda.hasReached(startedNanos + LASTING.toNanos())) {
            troubles.remove(shard);
            current.remove(shard);
        }
    }

    /** The member has these shards now, of so many. Returns what the nodes should know. */
    List<ShardFailure> follow(Set<Integer> held, int newCount) {
        if (newCount != count) {
            count = newCount;
            troubles.clear();
            current.clear();
        }
        current.entrySet().removeIf(one -> !remains(one.getValue(), held.contains(one.getKey())));
        return current.entrySet().stream()
                .filter(one -> one.getValue().earlyEnds >= ENDS_TO_FAIL)
                .sorted(Comparator.comparing(one -> !one.getValue().held))
                .limit(ShardFailure.MAX)
                .map(one -> new ShardFailure(one.getKey(), one.getValue().exitCode, agent.settings.movesFailing()))
                .toList();
    }

    private boolean remains(Trouble trouble, boolean held) {
        if (held != trouble.held) {
            boolean avoids = !held && agent.settings.movesFailing() && trouble.earlyEnds >= ENDS_TO_FAIL;
            trouble.held = held;
            trouble.endNanos = agent.agenda.after(
                    avoids ? doubled(FIRST_ABSENCE, trouble.absences++, LONGEST_ABSENCE) : Duration.ZERO);
        }
        if (!held && agent.agenda.hasReached(trouble.endNanos)) {
            trouble.earlyEnds = 0;
            trouble.held = true;
            return false;
        }
        return true;
    }
}
