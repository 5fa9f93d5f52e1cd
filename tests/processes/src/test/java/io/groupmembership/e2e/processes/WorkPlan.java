package io.groupmembership.e2e.processes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * All that a seed decides: how a group is set up, and what happens to it.
 *
 * @param hasPriorities whether the members a and b have a higher priority than c
 * @param prefersHandler whether Java takes its shards with a handler instead of a function
 */
record WorkPlan(
        long seed, int shards, Duration grace, boolean hasPriorities, boolean prefersHandler, List<Step> steps) {
    /** A lease of 5 s, which a busy machine does not let expire. */
    static final Duration INTERVAL = Duration.ofMillis(500);

    static final int MISSES = 10;

    /** Longer than a handover may take, so that other work that waits for such a function is overdue. */
    static final Duration LONG_STOP = Duration.ofSeconds(14);

    static final Duration SHORT_STOP = Duration.ofSeconds(3);

    /** The work of the first process of a member. Its job is named after the process, so no other competes for it. */
    static final String LEAD = "lead";

    /** The job that only the second process of a member runs. */
    static final String OWN_JOB = "export";

    /** The jobs for which both processes compete. */
    static final List<String> SHARED_JOBS = List.of("report", "billing", "cleanup");

    private static final int STEPS = 3;

    /** Which of the victim's shards are slow to stop. */
    enum SlowShards {
        NONE,
        ONE_LONG,
        ALL_SHORT
    }

    /**
     * @param hitsLeader whether the victim is the leader or the next in line
     * @param jobStop how long the victim's shared jobs need to stop
     * @param delay the time between the two parts of a fault, or until an attempt of failing work times out
     */
    record Step(WorkFault fault, boolean hitsLeader, Duration jobStop, SlowShards slowShards, Duration delay) {}

    static WorkPlan of(long seed, List<WorkFault> faults) {
        RandomGenerator random = new SplittableRandom(seed);
        List<Step> steps = new ArrayList<>();
        while (steps.size() < STEPS
                && (steps.isEmpty() || !steps.getLast().fault.isLast())) {
            steps.add(new Step(
                    pick(random, faults),
                    random.nextInt(4) > 0,
                    pick(random, List.of(Duration.ZERO, SHORT_STOP, LONG_STOP)),
                    pick(random, List.of(SlowShards.values())),
                    Duration.ofSeconds(pick(random, List.of(0, 2, 12)))));
        }
        return new WorkPlan(
                seed,
                pick(random, List.of(6, 24)),
                Duration.ofSeconds(pick(random, List.of(0, 8, 30, 30))),
                random.nextBoolean(),
                random.nextInt(3) == 0,
                List.copyOf(steps));
    }

    private static <T> T pick(RandomGenerator random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** The names of all work in the journal. */
    List<String> works() {
        return Stream.of(
                        Stream.of(LEAD, OWN_JOB),
                        SHARED_JOBS.stream(),
                        IntStream.range(0, shards).mapToObj(shard -> "shard-" + shard))
                .flatMap(names -> names)
                .toList();
    }
}
