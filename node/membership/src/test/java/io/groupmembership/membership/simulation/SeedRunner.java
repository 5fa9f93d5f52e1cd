package io.groupmembership.membership.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/** Runs many seeds of the rules of production on every core. */
final class SeedRunner {
    private SeedRunner() {}

    /** What they came to; the violations in the order of their seeds. */
    static Tally run(long from, long count, Duration most, List<LongFunction<Plan>> kinds) throws InterruptedException {
        AtomicLong next = new AtomicLong(from);
        long begunNanos = System.nanoTime();
        List<Tally> tallies = new ArrayList<>();
        List<CompletableFuture<Void>> workers = new ArrayList<>();
        for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
            Tally tally = new Tally();
            tallies.add(tally);
            workers.add(CompletableFuture.runAsync(
                    () -> {
                        for (long seed = next.getAndIncrement();
                                seed < from + count && System.nanoTime() - begunNanos < most.toNanos();
                                seed = next.getAndIncrement()) {
                            for (LongFunction<Plan> kind : kinds) {
                                tally.add(Simulation.run(kind.apply(seed), Parts.PRODUCTION));
                            }
                        }
                    },
                    Thread.ofPlatform().daemon()::start));
        }
        // a worker that has crashed must not look like one that has found nothing
        workers.forEach(CompletableFuture::join);
        Tally all = new Tally();
        tallies.forEach(all::add);
        all.violations.sort(Comparator.comparingLong(bad -> bad.plan().seed()));
        return all;
    }

    /** Returns the number of handovers. */
    static long assertNothingBreaks(String kind, LongFunction<Plan> plans, long from, long count)
            throws InterruptedException {
        Tally tally = run(from, count, Duration.ofHours(1), List.of(plans));
        assertThat(tally.violations())
                .as("./gm simulate --only " + kind + " --seed tells the story of one")
                .extracting(bad -> bad.plan().seed() + ": " + bad.violation().orElseThrow())
                .isEmpty();
        return tally.handovers();
    }

    /** Sums over runs. */
    static final class Tally {
        private final List<Simulation.Outcome> violations = new ArrayList<>();
        private long runs;
        private double virtualNanos;
        private long events;
        private long removals;
        private long falseRemovals;
        private long handovers;

        private void add(Simulation.Outcome outcome) {
            runs++;
            virtualNanos += outcome.virtualNanos();
            events += outcome.events();
            removals += outcome.removals();
            falseRemovals += outcome.falseRemovals();
            handovers += outcome.handovers();
            if (outcome.violation().isPresent()) {
                violations.add(outcome);
            }
        }

        private void add(Tally other) {
            runs += other.runs;
            virtualNanos += other.virtualNanos;
            events += other.events;
            removals += other.removals;
            falseRemovals += other.falseRemovals;
            handovers += other.handovers;
            violations.addAll(other.violations);
        }

        List<Simulation.Outcome> violations() {
            return violations;
        }

        long runs() {
            return runs;
        }

        double virtualNanos() {
            return virtualNanos;
        }

        long events() {
            return events;
        }

        long removals() {
            return removals;
        }

        long handovers() {
            return handovers;
        }

        long falseRemovals() {
            return falseRemovals;
        }
    }
}
