package io.groupmembership.e2e.processes;

import io.groupmembership.e2e.processes.WorkJournal.Run;
import io.groupmembership.e2e.processes.WorkJournal.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the overlaps and the gaps of one job or shard, and decides whether docs/guarantees.md allows them.
 *
 * @param runs of all work of the group, in the order of their starts
 */
record WorkChecker(Setup setup, List<Run> runs, List<Disturbance> disturbances) {
    private static final long INTERVAL_MILLIS = WorkPlan.INTERVAL.toMillis();
    private static final long LEASE_MILLIS = WorkPlan.MISSES * INTERVAL_MILLIS;
    static final long FAILOVER_MILLIS = LEASE_MILLIS + 2 * INTERVAL_MILLIS + 3_000;
    static final long DISCONNECTED_MILLIS = LEASE_MILLIS + 3 * INTERVAL_MILLIS + 14_000;

    /** The bounds count again from this long after a GM node starts or a member reconnects. */
    static final long RECOVERY_MILLIS = 10_000;

    /** The shortest rest of a lease on which a function can count. */
    private static final long PROMISE_MILLIS = 3_000;

    /** A function learns of the end of its term later than the agent, whose timers are running by then. */
    private static final long NOTICE_MILLIS = 2_000;

    private static final int ATTEMPTS = 3;

    /** @param hasHandler whether one thread stops all shards of a process */
    record Setup(long graceMillis, boolean hasHandler) {}

    enum Kind {
        /** The subject is a member that has lost HTTP. */
        CUT,
        OUTAGE,
        /** The subject is work that no process of the leader can do. */
        IMPOSSIBLE
    }

    record Disturbance(Kind kind, String subject, long fromMillis, long untilMillis) {
        private boolean affects(long from, long until) {
            return fromMillis <= until && from <= untilMillis + RECOVERY_MILLIS;
        }
    }

    record Finding(boolean isGap, long fromMillis, long untilMillis, boolean isAllowed, String text) {
        long lengthMillis() {
            return untilMillis - fromMillis;
        }
    }

    /** A time after which the bound of a gap counts again. */
    private record Delay(long fromMillis, long untilMillis) {}

    /** Checks the work from its first run until that time. */
    List<Finding> check(String work, long endMillis) {
        List<Run> own = runs.stream().filter(run -> run.work().equals(work)).toList();
        List<Finding> findings = new ArrayList<>();
        if (own.isEmpty()) {
            return List.of(new Finding(true, 0, endMillis, false, "nobody ever did " + work));
        }
        for (int i = 0; i < own.size(); i++) {
            for (Run later : own.subList(i + 1, own.size())) {
                if (later.fromMillis() < own.get(i).untilMillis()) {
                    findings.add(overlap(own.get(i), later));
                }
            }
        }
        Run last = own.getFirst();
        for (Run run : own) {
            if (run.workedMillis() > Math.max(run.fromMillis(), last.workedMillis())) {
                if (run.fromMillis() > last.workedMillis()) {
                    findings.add(gap(last, run.fromMillis(), run.token() != last.token()));
                }
                last = run;
            }
        }
        if (endMillis > last.workedMillis()) {
            findings.add(gap(last, endMillis, true));
        }
        return findings;
    }

    private Finding overlap(Run old, Run next) {
        long untilMillis = Math.min(old.untilMillis(), next.untilMillis());
        String text = "%s ran twice for %d ms: on %s, and on %s"
                .formatted(old.work(), untilMillis - next.fromMillis(), old, next);
        return new Finding(false, next.fromMillis(), untilMillis, mayOverlap(old, next), text);
    }

    private boolean mayOverlap(Run old, Run next) {
        Predicate<Disturbance> isRecent = one -> one.affects(old.validMillis(), next.fromMillis());
        boolean hadOutage = disturbances.stream().filter(isRecent).anyMatch(one -> one.kind == Kind.OUTAGE);
        if (next.token() <= old.token()) {
            return false;
        }
        long stopMillis = next.fromMillis() - old.validMillis();
        boolean wasCut = disturbances.stream().filter(isRecent).anyMatch(one -> one.subject.equals(old.member()));
        if (hadOutage || wasCut) {
            // nobody waits beyond a lease that is not renewed, and a handler may be busy with another stop
            return stopMillis >= 0 || (setup.hasHandler && old.isShard());
        }
        return stopMillis >= Math.max(setup.graceMillis, PROMISE_MILLIS) - NOTICE_MILLIS;
    }

    private Finding gap(Run last, long untilMillis, boolean isHandover) {
        long fromMillis = last.workedMillis();
        boolean meetsCut =
                disturbances.stream().anyMatch(one -> one.kind == Kind.CUT && one.affects(fromMillis, untilMillis));
        long boundMillis = FAILOVER_MILLIS + (meetsCut ? DISCONNECTED_MILLIS : 0);
        List<Delay> delays = Stream.of(disturbed(last.work()), stops(last, isHandover), attempts(last))
                .flatMap(some -> some)
                .sorted(Comparator.comparingLong(Delay::fromMillis))
                .toList();
        long deadlineMillis = fromMillis + boundMillis;
        for (Delay delay : delays) {
            if (delay.fromMillis <= deadlineMillis) {
                deadlineMillis = Math.max(deadlineMillis, delay.untilMillis + boundMillis);
            }
        }
        String text = "nobody did %s for %d ms, until %d ms; it was due at %d ms. It last ran on %s"
                .formatted(last.work(), untilMillis - fromMillis, untilMillis, deadlineMillis, last);
        return new Finding(true, fromMillis, untilMillis, untilMillis <= deadlineMillis, text);
    }

    private Stream<Delay> disturbed(String work) {
        return disturbances.stream().flatMap(one -> switch (one.kind) {
            case CUT -> Stream.<Delay>empty();
            case OUTAGE -> Stream.of(new Delay(one.fromMillis, one.untilMillis + RECOVERY_MILLIS));
            case IMPOSSIBLE ->
                one.subject.equals(work) ? Stream.of(new Delay(one.fromMillis, one.untilMillis)) : Stream.empty();
        });
    }

    /**
     * The next leader waits for all jobs. A shard waits for other shards only if one thread stops and starts them.
     */
    private Stream<Delay> stops(Run last, boolean isHandover) {
        Predicate<Run> isAwaited = last.isShard()
                ? run -> run.isShard() && setup.hasHandler
                : run -> !run.isShard() && isHandover && run.token() == last.token();
        long longestMillis = last.isShard() && setup.hasHandler ? WorkPlan.LONG_STOP.toMillis() : setup.graceMillis;
        return runs.stream()
                .filter(isAwaited.and(run -> run.untilMillis() > run.validMillis()))
                .map(run ->
                        new Delay(run.validMillis(), Math.min(run.untilMillis(), run.validMillis() + longestMillis)));
    }

    /** Each member may try three times before the work must reach a healthy one. */
    private Stream<Delay> attempts(Run last) {
        Map<String, Integer> counts = new HashMap<>();
        List<Delay> attempts = new ArrayList<>();
        for (Run run : runs) {
            if (run.work().equals(last.work())
                    && run.state() == State.FAILING
                    && counts.merge(run.member(), 1, Integer::sum) <= ATTEMPTS) {
                attempts.add(new Delay(run.workedMillis(), run.untilMillis()));
            }
        }
        return attempts.stream();
    }
}
