package io.groupmembership.membership.simulation;

import io.groupmembership.membership.GroupPolicy;
import io.groupmembership.membership.GroupPolicy.Seats;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * What a simulation is to go through, as data: it is drawn from one seed before anything happens, and can be made
 * smaller, printed, and written into a test.
 *
 * @param seed of all that is left to chance beside the faults, as delays and losses
 * @param clocksDrift whether clocks run apart as fast as is reckoned with; else they all run alike
 * @param policy of the first group, at the start
 */
record Plan(long seed, int nodes, boolean clocksDrift, GroupPolicy policy, Ending ending, List<Fault> faults) {
    /** What is left when all the rest has been put right. */
    enum Ending {
        ALL_IS_WELL,
        ONE_NODE_RESTARTS,
        ONE_NODE_LEFT_OUT,
        ONE_NODE_APPLIES_NOTHING,
        ONE_NODE_COMES_BACK_EMPTY,
        ONE_NODE_KEEPS_RESTARTING,
        ALL_NODES_KEEP_STALLING,
        /** Nothing is put right, and {@link LivenessChecks} is checked all the time. */
        NOTHING_HEALS;

        /** Whether faults go on to the end, so that nobody can be expected to have a lease just then. */
        boolean lasts() {
            return this == ONE_NODE_KEEPS_RESTARTING || this == ALL_NODES_KEEP_STALLING;
        }
    }

    static final long FAULTS_MILLIS = 60_000;

    /** In a plan for liveness, the group has its policy by then. */
    static final long FIRST_JOIN_MILLIS = 8_000;

    /** Each group takes to one of these now and then. The last has the longest lease. */
    static final List<GroupPolicy> POLICIES = List.of(
            new GroupPolicy(1_000, 3, 1_000),
            new GroupPolicy(2_000, 3, 1_000),
            new GroupPolicy(600, 4, 1_000),
            new GroupPolicy(3_000, 2, 1_000),
            new GroupPolicy(1_000, 6, 1_000));

    /** Like {@link #POLICIES}, for current agents. */
    static final List<GroupPolicy> SEAT_POLICIES = List.of(
            new GroupPolicy(500, 3, 1_000, Seats.THREE),
            new GroupPolicy(100, 4, 1_000, Seats.THREE),
            new GroupPolicy(250, 4, 1_000, Seats.THREE),
            new GroupPolicy(1_000, 3, 1_000, Seats.THREE_IF_ROOM),
            new GroupPolicy(2_000, 3, 1_000));

    private static final long ANOTHER_STREAM = 0x5DEECE66DL;

    static Plan of(long seed) {
        SplittableRandom random = new SplittableRandom(seed ^ ANOTHER_STREAM);
        return new Plan(
                seed, someNodes(random), random.nextInt(2) == 0, somePolicy(random), someEnding(random), some(random));
    }

    /** A few members with applications, and faults of the lead beside half of the usual ones. */
    static Plan ofLead(long seed) {
        SplittableRandom random = new SplittableRandom(~seed);
        if (random.nextInt(10) == 0) {
            return ofRecovery(seed);
        }
        Plan usual = of(seed);
        List<Fault> faults = leadFaults(random, Fault.OF_LEADERS);
        int _ = random.nextInt(4); // keeps the schedules of known seeds
        if (random.nextInt(4) == 0) {
            Fault.Kind disaster = random.nextBoolean() ? Fault.Kind.FORCED_RECOVERY : Fault.Kind.RESTORE;
            faults.add(new Fault(disaster, random.nextLong(10_000, 30_000), random.nextLong()));
        }
        usual.faults.stream()
                .filter(fault -> fault.kind() != Fault.Kind.NEW_MEMBER && random.nextBoolean())
                .forEach(faults::add);
        return usual.with(faults).with(random.nextBoolean() ? Ending.ALL_IS_WELL : usual.ending);
    }

    /** Like {@link #of}, {@link #ofLead} or {@link #ofStandbys}, in a cluster whose upgrade is completed at some time. */
    static Plan ofUpgrade(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Plan usual = switch (random.nextInt(3)) {
            case 0 -> of(seed);
            case 1 -> ofLead(seed);
            default -> ofStandbys(seed);
        };
        List<Fault> faults = new ArrayList<>(usual.faults);
        faults.add(new Fault(Fault.Kind.COMPLETE_UPGRADE, random.nextLong(1_000, FAULTS_MILLIS / 2), 0));
        return usual.with(faults);
    }

    /** Like {@link #ofLead}, with checks, and commands that run only on the leader. */
    static Plan ofCommands(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Plan usual = ofLead(seed);
        List<Fault> faults = new ArrayList<>(List.of(new Fault(Fault.Kind.COMMANDS, 0, 0)));
        usual.faults.stream()
                .filter(fault -> fault.kind() != Fault.Kind.KEEP_TOKENS)
                .forEach(faults::add);
        for (int i = random.nextInt(2, 12); i > 0; i--) {
            Fault.Kind kind = Fault.OF_COMMANDS.get(random.nextInt(Fault.OF_COMMANDS.size()));
            faults.add(new Fault(kind, random.nextLong(7_000, FAULTS_MILLIS), random.nextLong()));
        }
        return usual.with(faults);
    }

    /** Like {@link #ofCommands} or {@link #ofAgents}, with standby checks that often fail. */
    static Plan ofStandbys(long seed) {
        SplittableRandom random = new SplittableRandom(~seed);
        Plan usual = random.nextBoolean() ? ofCommands(seed) : ofAgents(seed);
        List<Fault> faults = new ArrayList<>(List.of(new Fault(Fault.Kind.STANDBY_CHECKS, 0, 0)));
        faults.addAll(usual.faults);
        for (int i = random.nextInt(5, 30); i > 0; i--) {
            faults.add(new Fault(Fault.Kind.FAIL_CHECK, random.nextLong(500, FAULTS_MILLIS), random.nextLong()));
        }
        return usual.with(faults);
    }

    /** Like {@link #ofLead}, with three seats, nodes with the default timing, and long elections. */
    static Plan ofSeats(long seed) {
        SplittableRandom random = new SplittableRandom(seed + ANOTHER_STREAM);
        Plan usual = of(seed);
        List<Fault> faults = new ArrayList<>(
                List.of(new Fault(Fault.Kind.CURRENT_AGENTS, 0, 0), new Fault(Fault.Kind.APPLICATIONS, 0, 0)));
        for (int i = random.nextInt(2, 5); i > 0; i--) {
            faults.add(new Fault(Fault.Kind.NEW_MEMBER, random.nextLong(500, 6_000), random.nextLong()));
        }
        for (int i = random.nextInt(2, 16); i > 0; i--) {
            List<Fault.Kind> kinds = random.nextInt(4) == 0 ? Fault.OF_LEADERS : Fault.OF_SEATS;
            Fault.Kind kind = kinds.get(random.nextInt(kinds.size()));
            faults.add(new Fault(kind, random.nextLong(7_000, FAULTS_MILLIS), random.nextLong()));
        }
        if (random.nextInt(20) == 0) {
            Fault.Kind disaster = random.nextBoolean() ? Fault.Kind.FORCED_RECOVERY : Fault.Kind.RESTORE;
            faults.add(new Fault(disaster, random.nextLong(10_000, 30_000), random.nextLong()));
        }
        usual.faults.stream()
                .filter(fault -> fault.kind() != Fault.Kind.NEW_MEMBER && random.nextBoolean())
                .forEach(faults::add);
        int percent = random.nextInt(100);
        return new Plan(
                seed,
                random.nextInt(20) == 0 ? 2 : usual.nodes,
                usual.clocksDrift,
                SEAT_POLICIES.get(percent < 50 ? 0 : percent < 65 ? 1 : percent < 80 ? 2 : 3),
                random.nextBoolean() ? Ending.ALL_IS_WELL : usual.ending,
                List.copyOf(faults));
    }

    /** Like {@link #ofLead}, or one time in ten like {@link #ofSeats}, with applications that ask for shards. */
    static Plan ofShards(long seed) {
        SplittableRandom random = new SplittableRandom(seed - ANOTHER_STREAM);
        return withShards(random.nextInt(10) == 0 ? ofSeats(seed) : ofLead(seed), random);
    }

    /** Like {@link #ofLead} or {@link #ofShards}, with named jobs, slow stops and slow shutdowns. */
    static Plan ofJobs(long seed) {
        SplittableRandom random = new SplittableRandom(seed + 7 * ANOTHER_STREAM);
        Plan usual = random.nextInt(3) == 0 ? withShards(ofLead(seed), random) : ofLead(seed);
        List<Fault> faults = new ArrayList<>(usual.faults);
        faults.add(1, new Fault(Fault.Kind.JOBS, 0, 0));
        List<Fault.Kind> kinds = List.of(
                Fault.Kind.RECONNECT_APPLICATION,
                Fault.Kind.RECONNECT_APPLICATION,
                Fault.Kind.SLOW_SHUTDOWN,
                Fault.Kind.BREAK_MACHINE);
        for (int i = random.nextInt(2, 8); i > 0; i--) {
            faults.add(new Fault(
                    kinds.get(random.nextInt(kinds.size())), random.nextLong(7_000, FAULTS_MILLIS), random.nextLong()));
        }
        return usual.with(faults);
    }

    private static Plan withShards(Plan usual, SplittableRandom random) {
        List<Fault> faults = new ArrayList<>(usual.faults);
        faults.removeIf(fault -> fault.kind() == Fault.Kind.KEEP_TOKENS);
        faults.add(1, new Fault(Fault.Kind.SHARDS, 0, 0));
        faults.add(new Fault(Fault.Kind.RESIZE, random.nextLong(2_000, 7_000), random.nextLong()));
        for (int i = random.nextInt(4, 20); i > 0; i--) {
            Fault.Kind kind = Fault.OF_SHARDS.get(random.nextInt(Fault.OF_SHARDS.size()));
            faults.add(new Fault(kind, random.nextLong(7_000, FAULTS_MILLIS), random.nextLong()));
        }
        return usual.with(faults);
    }

    /**
     * Like {@link #ofLead}, {@link #ofSeats} or {@link #ofShards}, with several commands in an entry, slow links, long
     * leases that become short, and five nodes half of the time.
     */
    static Plan ofMixed(long seed) {
        SplittableRandom random = new SplittableRandom(seed + 2 * ANOTHER_STREAM);
        Plan usual = switch (random.nextInt(3)) {
            case 0 -> ofLead(seed);
            case 1 -> ofSeats(seed);
            default -> ofShards(seed);
        };
        List<Fault> faults = new ArrayList<>(usual.faults);
        faults.removeIf(fault -> List.of(Fault.Kind.KEEP_TOKENS, Fault.Kind.RESTORE, Fault.Kind.FORCED_RECOVERY)
                .contains(fault.kind()));
        faults.add(new Fault(Fault.Kind.MIXED, 0, 0));
        long _ = random.nextLong(); // keeps the schedules of known seeds
        List<Fault.Kind> large = List.of(
                Fault.Kind.SHRINK_BESIDE_TAKEOVER,
                Fault.Kind.RESTORE_WITH_LONG_LEASES,
                Fault.Kind.FORCED_RECOVERY,
                Fault.Kind.SLOW_LINK);
        faults.add(
                new Fault(large.get(random.nextInt(large.size())), random.nextLong(7_000, 20_000), random.nextLong()));
        for (int i = random.nextInt(1, 8); i > 0; i--) {
            Fault.Kind kind = Fault.OF_MIXED.get(random.nextInt(Fault.OF_MIXED.size()));
            faults.add(new Fault(kind, random.nextLong(7_000, FAULTS_MILLIS), random.nextLong()));
        }
        int nodes = random.nextBoolean() ? 5 : usual.nodes;
        return new Plan(seed, nodes, usual.clocksDrift, usual.policy, Ending.ALL_IS_WELL, List.copyOf(faults));
    }

    /** Like {@link #ofSeats}, or one time in four like {@link #ofLead}, with pods, checks, commands and shards. */
    static Plan ofAgents(long seed) {
        SplittableRandom random = new SplittableRandom(seed + 3 * ANOTHER_STREAM);
        Plan usual = withShards(random.nextInt(4) == 0 ? ofLead(seed) : ofSeats(seed), random);
        List<Fault> faults = new ArrayList<>(usual.faults);
        faults.add(1, new Fault(Fault.Kind.COMMANDS, 0, 0));
        for (int i = random.nextInt(1, 4); i > 0; i--) {
            faults.add(new Fault(Fault.Kind.NEW_POD, random.nextLong(500, 6_000), random.nextLong()));
        }
        for (int i = random.nextInt(4, 16); i > 0; i--) {
            Fault.Kind kind = Fault.OF_AGENTS.get(random.nextInt(Fault.OF_AGENTS.size()));
            faults.add(new Fault(kind, random.nextLong(7_000, FAULTS_MILLIS), random.nextLong()));
        }
        if (random.nextBoolean()) {
            faults.add(new Fault(Fault.Kind.BREAK_MACHINE, random.nextLong(7_000, FAULTS_MILLIS), random.nextLong()));
        }
        // the shortest intervals cost ten times the events, and add nothing here
        GroupPolicy policy =
                usual.hasCurrentAgents() ? SEAT_POLICIES.get(random.nextInt(4) == 0 ? 0 : 3) : usual.policy;
        return new Plan(seed, usual.nodes, usual.clocksDrift, policy, usual.ending, List.copyOf(faults));
    }

    /** Like {@link #ofLead}, {@link #ofCommands} or {@link #ofAgents}, with chosen leaders. */
    static Plan ofChoices(long seed) {
        SplittableRandom random = new SplittableRandom(seed + 4 * ANOTHER_STREAM);
        Plan usual = switch (random.nextInt(8)) {
            case 1 -> ofAgents(seed);
            case 2, 3, 4 -> ofCommands(seed);
            default -> ofLead(seed);
        };
        List<Fault> faults = new ArrayList<>(usual.faults);
        faults.removeIf(fault -> fault.kind() == Fault.Kind.KEEP_TOKENS);
        faults.add(new Fault(Fault.Kind.CHOICES, 0, 0));
        for (int i = random.nextInt(0, 10); i > 0; i--) {
            faults.add(new Fault(Fault.Kind.MOVE_LEAD, random.nextLong(7_000, FAULTS_MILLIS), random.nextLong()));
        }
        for (int i = random.nextBoolean() ? 0 : random.nextInt(1, 6); i > 0; i--) {
            Fault.Kind kind = random.nextInt(3) == 0 ? Fault.Kind.PREEMPT : Fault.Kind.PRIORITY;
            faults.add(new Fault(kind, random.nextLong(7_000, FAULTS_MILLIS - 2_000), random.nextLong()));
        }
        return usual.with(faults);
    }

    /** Like {@link #ofCommands}, with a group that outlasts outages, simpler agents, and often pods or shards. */
    static Plan ofOutlast(long seed) {
        SplittableRandom random = new SplittableRandom(seed + 5 * ANOTHER_STREAM);
        Plan usual = random.nextInt(3) == 0 ? withShards(ofCommands(seed), random) : ofCommands(seed);
        List<Fault> faults = new ArrayList<>(usual.faults);
        if (faults.stream().anyMatch(fault -> fault.kind() == Fault.Kind.RESTORE)) {
            // leases that are longer than the backup knows are the administrator's task
            faults.removeIf(fault -> fault.kind() == Fault.Kind.POLICY || fault.kind() == Fault.Kind.SHRINK_POLICY);
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            faults.add(new Fault(Fault.Kind.NEW_POD, random.nextLong(500, 4_000), random.nextLong()));
        }
        for (int i = random.nextInt(2, 12); i > 0; i--) {
            Fault.Kind kind = Fault.OF_OUTLAST.get(random.nextInt(Fault.OF_OUTLAST.size()));
            faults.add(new Fault(kind, random.nextLong(7_000, FAULTS_MILLIS), random.nextLong()));
        }
        faults.add(new Fault(Fault.Kind.OUTLAST, FAULTS_MILLIS + 3_000, random.nextLong()));
        return new Plan(
                seed, usual.nodes, usual.clocksDrift, OutlastFaults.POLICY, Ending.ALL_IS_WELL, List.copyOf(faults));
    }

    /** One group of machines, pods or both, with a few kinds of faults that may never end. */
    static Plan ofLiveness(long seed) {
        SplittableRandom random = new SplittableRandom(seed + 6 * ANOTHER_STREAM);
        List<Fault> faults = new ArrayList<>(List.of(new Fault(Fault.Kind.CHANGE_POLICY, 5_000, random.nextLong())));
        if (random.nextInt(5) < 2) {
            faults.add(new Fault(Fault.Kind.SHARDS, 0, 0));
            faults.add(new Fault(Fault.Kind.RESIZE, 5_000, random.nextLong()));
            // a stream of its own, so that the other schedules stay as they are
            SplittableRandom firewall = new SplittableRandom(seed + 9 * ANOTHER_STREAM);
            if (firewall.nextInt(4) == 0) {
                faults.add(new Fault(
                        Fault.Kind.BLOCK_NEW_CONNECTIONS, firewall.nextLong(30_000, 60_000), firewall.nextLong()));
            }
        }
        int podsInTwo = random.nextInt(3);
        for (int i = random.nextInt(2, 6); i > 0; i--) {
            Fault.Kind kind = random.nextInt(2) < podsInTwo ? Fault.Kind.NEW_POD : Fault.Kind.NEW_MEMBER;
            faults.add(new Fault(kind, FIRST_JOIN_MILLIS + random.nextLong(5_000), random.nextLong()));
        }
        List<Fault.Kind> kinds = random.ints(random.nextInt(2, 7), 0, Fault.OF_LIVENESS.size())
                .mapToObj(Fault.OF_LIVENESS::get)
                .toList();
        long atMillis = 20_000;
        for (int i = random.nextInt(3, 11); i > 0; i--) {
            atMillis += random.nextLong(random.nextBoolean() ? 8_000 : 70_000);
            faults.add(new Fault(kinds.get(random.nextInt(kinds.size())), atMillis, random.nextLong()));
        }
        return new Plan(
                seed,
                random.nextInt(8) == 0 ? 5 : 3,
                random.nextInt(4) == 0,
                GroupPolicy.DEFAULT,
                Ending.NOTHING_HEALS,
                List.copyOf(faults));
    }

    /** One of the plans with agents, with more members, of which the idle ones have no stream. */
    static Plan ofIdle(long seed) {
        SplittableRandom random = new SplittableRandom(seed + 8 * ANOTHER_STREAM);
        Plan usual = switch (random.nextInt(8)) {
            case 0 -> ofCommands(seed);
            case 1 -> ofAgents(seed);
            case 2 -> ofChoices(seed);
            case 3 -> ofOutlast(seed);
            case 4 -> ofMixed(seed);
            default -> ofLiveness(seed);
        };
        List<Fault> faults = new ArrayList<>(usual.faults);
        long firstMillis = usual.checksLiveness() ? FIRST_JOIN_MILLIS : 2_000;
        for (int i = 0; i < 2; i++) {
            faults.add(new Fault(Fault.Kind.NEW_MEMBER, firstMillis + random.nextLong(4_000), random.nextLong()));
        }
        faults.add(new Fault(Fault.Kind.IDLE_MEMBERS, 0, 0));
        return usual.with(faults);
    }

    boolean hasIdleMembers() {
        return !faults.isEmpty() && faults.getLast().kind() == Fault.Kind.IDLE_MEMBERS;
    }

    boolean checksLiveness() {
        return ending == Ending.NOTHING_HEALS;
    }

    /** Whether it has supervisors, late goodbyes and lasting drains. The other plans keep the schedules that they had. */
    boolean hasAllFeatures() {
        return outlasts() || checksLiveness();
    }

    boolean outlasts() {
        return policy.outlasts();
    }

    boolean isMixed() {
        return faults.stream().anyMatch(fault -> fault.kind() == Fault.Kind.MIXED);
    }

    /** Whether most agents count seats, and name their machines. */
    boolean hasCurrentAgents() {
        return checksLiveness() || (!faults.isEmpty() && faults.getFirst().kind() == Fault.Kind.CURRENT_AGENTS);
    }

    List<GroupPolicy> policies() {
        return hasCurrentAgents() ? SEAT_POLICIES : POLICIES;
    }

    /** A forced recovery that keeps members and their tokens. */
    private static Plan ofRecovery(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Fault> faults = leadFaults(random, Fault.OF_LEADERS);
        faults.add(new Fault(Fault.Kind.KEEP_TOKENS, 0, 0));
        faults.add(new Fault(Fault.Kind.FORCED_RECOVERY, random.nextLong(10_000, 30_000), random.nextLong()));
        return of(seed).with(faults).with(Ending.ALL_IS_WELL);
    }

    private static List<Fault> leadFaults(SplittableRandom random, List<Fault.Kind> kinds) {
        List<Fault> faults = new ArrayList<>(List.of(new Fault(Fault.Kind.APPLICATIONS, 0, 0)));
        for (int i = random.nextInt(2, 6); i > 0; i--) {
            faults.add(new Fault(Fault.Kind.NEW_MEMBER, random.nextLong(2_000, 6_000), random.nextLong()));
        }
        for (int i = random.nextInt(4, 30); i > 0; i--) {
            Fault.Kind kind = kinds.get(random.nextInt(kinds.size()));
            faults.add(new Fault(kind, random.nextLong(7_000, FAULTS_MILLIS), random.nextLong()));
        }
        return faults;
    }

    private static int someNodes(SplittableRandom random) {
        int percent = random.nextInt(100);
        return percent < 75 ? 3 : percent < 88 ? 5 : percent < 92 ? 7 : 1;
    }

    private static GroupPolicy somePolicy(SplittableRandom random) {
        int percent = random.nextInt(100);
        return POLICIES.get(percent < 45 ? 0 : percent < 90 ? 1 : 3);
    }

    private static Ending someEnding(SplittableRandom random) {
        int percent = random.nextInt(100);
        return percent < 10
                ? Ending.ONE_NODE_KEEPS_RESTARTING
                : percent < 20
                        ? Ending.ALL_NODES_KEEP_STALLING
                        : percent < 35
                                ? Ending.ALL_IS_WELL
                                : percent < 70
                                        ? Ending.ONE_NODE_RESTARTS
                                        : percent < 80
                                                ? Ending.ONE_NODE_LEFT_OUT
                                                : percent < 90
                                                        ? Ending.ONE_NODE_APPLIES_NOTHING
                                                        : Ending.ONE_NODE_COMES_BACK_EMPTY;
    }

    /** A few kinds of faults in each plan, so that some plans have many of one kind. */
    private static List<Fault> some(SplittableRandom random) {
        List<Fault> faults = new ArrayList<>();
        // so many that a node has more than eight of them, and may mistrust itself, in one of ten plans
        int members = random.nextInt(10) == 0 ? random.nextInt(24, 40) : random.nextInt(2, 12);
        for (int i = 0; i < members; i++) {
            faults.add(new Fault(Fault.Kind.NEW_MEMBER, random.nextLong(2_000, 6_000), random.nextLong()));
        }
        faults.add(new Fault(Fault.Kind.WEATHER, 4_000, random.nextLong()));
        List<Fault.Kind> kinds = new ArrayList<>();
        for (int i = random.nextInt(2, 9); i > 0; i--) {
            kinds.add(Fault.DRAWN.get(random.nextInt(Fault.DRAWN.size())));
        }
        for (int i = random.nextInt(4, 40); i > 0; i--) {
            Fault.Kind kind = kinds.get(random.nextInt(kinds.size()));
            faults.add(new Fault(kind, random.nextLong(5_000, FAULTS_MILLIS), random.nextLong()));
        }
        return List.copyOf(faults);
    }

    Plan with(List<Fault> otherFaults) {
        return new Plan(seed, nodes, clocksDrift, policy, ending, List.copyOf(otherFaults));
    }

    Plan with(Ending otherEnding) {
        return new Plan(seed, nodes, clocksDrift, policy, otherEnding, faults);
    }

    Plan withoutDrift() {
        return new Plan(seed, nodes, false, policy, ending, faults);
    }

    static LongStream seeds(long from, long count) {
        return LongStream.range(from, from + count);
    }

    /** The same seeds, but first those that found a rare violation before. A stale hint costs only time. */
    static LongStream seedsWithHints(long from, long count, long... hints) {
        return LongStream.concat(LongStream.of(hints), seeds(from, count));
    }

    /** As Java, to be pasted into {@link RegressionTest}. */
    String toJava() {
        String list = faults.stream()
                .map(fault -> "new Fault(Kind.%s, %dL, %dL)".formatted(fault.kind(), fault.atMillis(), fault.seed()))
                .collect(Collectors.joining(",\n                "));
        return """
                new Plan(
                        %dL,
                        %d,
                        %s,
                        %s,
                        Plan.Ending.%s,
                        List.of(
                %s))""".formatted(
                seed,
                nodes,
                clocksDrift,
                outlasts()
                        ? "OutlastFaults.POLICY"
                        : "new GroupPolicy(%d, %d, %d, GroupPolicy.Seats.%s)"
                                .formatted(
                                        policy.intervalMillis(), policy.misses(), policy.maxMembers(), policy.seats()),
                ending,
                list.isEmpty() ? "" : "                " + list);
    }
}
