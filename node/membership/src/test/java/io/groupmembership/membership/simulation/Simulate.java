package io.groupmembership.membership.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.LongFunction;

/**
 * Runs many seeds, on every core, and says what came of them: {@code --seeds N} from {@code --from S} on, for
 * {@code --minutes M} at most. With {@code --seed S} it tells the story of one. What breaks a property is made smaller
 * and printed as Java, to be kept as a test.
 */
public final class Simulate {
    private static final String OPTIONS = "there are --seeds N, --from S, --minutes M, --seed S and --only KIND";
    private static final int MAX_SHRUNK = 3;

    private long seeds = 10_000;
    private boolean seedsGiven;
    private long from;
    private long minutes;
    private long tracedSeed = -1;
    private List<LongFunction<Plan>> kinds = List.of(
            Plan::of,
            Plan::ofLead,
            Plan::ofCommands,
            Plan::ofJobs,
            Plan::ofSeats,
            Plan::ofShards,
            Plan::ofMixed,
            Plan::ofAgents,
            Plan::ofStandbys,
            Plan::ofChoices,
            Plan::ofOutlast,
            Plan::ofLiveness,
            Plan::ofIdle,
            Plan::ofUpgrade);

    private Simulate() {}

    public static void main(String[] args) throws InterruptedException {
        Simulate simulate = new Simulate();
        try {
            simulate.parseArguments(args);
        } catch (IllegalArgumentException e) {
            System.err.println("error: " + e.getMessage());
            System.exit(2);
        }
        System.exit((simulate.tracedSeed >= 0 ? simulate.trace() : simulate.run()) ? 0 : 1);
    }

    private void parseArguments(String[] args) {
        for (int i = 0; i < args.length; i += 2) {
            String option = args[i];
            switch (option) {
                case "--seeds" -> {
                    seeds = number(args, i, 1);
                    seedsGiven = true;
                }
                case "--from" -> from = number(args, i, 0);
                case "--minutes" -> minutes = number(args, i, 1);
                case "--seed" -> tracedSeed = number(args, i, 0);
                case "--only" ->
                    kinds = switch (i + 1 < args.length ? args[i + 1] : "") {
                        case "membership" -> List.of(Plan::of);
                        case "lead" -> List.of(Plan::ofLead);
                        case "commands" -> List.of(Plan::ofCommands);
                        case "standbys" -> List.of(Plan::ofStandbys);
                        case "jobs" -> List.of(Plan::ofJobs);
                        case "seats" -> List.of(Plan::ofSeats);
                        case "shards" -> List.of(Plan::ofShards);
                        case "mixed" -> List.of(Plan::ofMixed);
                        case "agents" -> List.of(Plan::ofAgents);
                        case "choices" -> List.of(Plan::ofChoices);
                        case "outlast" -> List.of(Plan::ofOutlast);
                        case "liveness" -> List.of(Plan::ofLiveness);
                        case "idle" -> List.of(Plan::ofIdle);
                        case "upgrade" -> List.of(Plan::ofUpgrade);
                        default ->
                            throw new IllegalArgumentException(
                                    "--only must be membership, lead, commands, standbys, jobs, seats, shards, mixed, agents, choices, outlast, liveness, idle or upgrade");
                    };
                default -> throw new IllegalArgumentException(option + " is no option: " + OPTIONS);
            }
        }
        if (minutes > 0 && !seedsGiven) {
            seeds = Long.MAX_VALUE - from;
        }
        if (tracedSeed >= 0 && args.length > (kinds.size() == 1 ? 4 : 2)) {
            throw new IllegalArgumentException("--seed goes with no other option than --only");
        }
    }

    private static long number(String[] args, int at, long min) {
        String value = at + 1 < args.length ? args[at + 1] : "";
        if (!value.matches("\\d{1,18}") || Long.parseLong(value) < min) {
            throw new IllegalArgumentException(
                    args[at] + " wants a whole number from " + min + " on, not '" + value + "'");
        }
        return Long.parseLong(value);
    }

    private boolean trace() {
        boolean holds = true;
        for (LongFunction<Plan> kind : kinds) {
            holds &= trace(kind.apply(tracedSeed));
        }
        return holds;
    }

    private static boolean trace(Plan plan) {
        Simulation.Outcome outcome = Simulation.run(plan, Parts.PRODUCTION, System.out::println);
        System.out.println(outcome.violation().orElse("no violation"));
        shrink(outcome);
        return outcome.violation().isEmpty();
    }

    private boolean run() throws InterruptedException {
        long begunNanos = System.nanoTime();
        SeedRunner.Tally all =
                SeedRunner.run(from, seeds, minutes > 0 ? Duration.ofMinutes(minutes) : Duration.ofDays(365), kinds);
        for (Simulation.Outcome bad : all.violations()) {
            System.out.println("seed " + bad.plan().seed() + " at " + bad.virtualNanos() / World.MILLI + " ms: "
                    + bad.violation().orElseThrow());
        }
        all.violations().stream().limit(MAX_SHRUNK).forEach(Simulate::shrink);
        System.out.printf(
                Locale.ROOT,
                "%,d schedules, %.1f days of virtual time, %,d events, %,d crashes found, %,d live members removed under"
                        + " faults, %,d handovers, in %.0f s: %d violations%n",
                all.runs(),
                all.virtualNanos() / 86_400e9,
                all.events(),
                all.removals(),
                all.falseRemovals(),
                all.handovers(),
                (System.nanoTime() - begunNanos) / 1e9,
                all.violations().size());
        return all.violations().isEmpty() && all.runs() > 0;
    }

    private static void shrink(Simulation.Outcome outcome) {
        if (outcome.violation().isPresent()) {
            Simulation.Outcome smallest = Shrinker.shrink(outcome, Parts.PRODUCTION);
            System.out.println("seed " + outcome.plan().seed() + ", shrunk from "
                    + outcome.plan().faults().size() + " faults to "
                    + smallest.plan().faults().size() + ": "
                    + smallest.violation().orElseThrow());
            System.out.println(smallest.plan().toJava());
        }
    }
}
