package io.groupmembership.e2e.processes;

import static io.groupmembership.e2e.processes.WorkChecker.DISCONNECTED_MILLIS;
import static io.groupmembership.e2e.processes.WorkChecker.FAILOVER_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.e2e.processes.WorkChecker.Disturbance;
import io.groupmembership.e2e.processes.WorkChecker.Finding;
import io.groupmembership.e2e.processes.WorkChecker.Kind;
import io.groupmembership.e2e.processes.WorkChecker.Setup;
import io.groupmembership.e2e.processes.WorkJournal.Run;
import io.groupmembership.e2e.processes.WorkJournal.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The checker reports what the guarantees forbid, and nothing else. In each case, a's terms end at 10 s. */
class WorkCheckerTest {
    private static final long LOST = 10_000;
    private static final long END = 200_000;
    private static final Setup NO_GRACE = new Setup(0, false);
    private static final Setup GRACE = new Setup(30_000, false);
    private static final Disturbance OUTAGE = new Disturbance(Kind.OUTAGE, "", 6_000, 11_000);

    private static Run first(String work, long stopMillis) {
        return new Run(work, "a", 1, 1, 0, LOST, LOST + stopMillis, LOST + stopMillis, State.STOPPED);
    }

    private static Run next(String work, long token, long afterMillis) {
        return new Run(work, "b", 2, token, LOST + afterMillis, END, END, END, State.WORKING);
    }

    /** Checks the work of the first run. */
    private static List<String> violations(Setup setup, List<Disturbance> disturbances, Run... runs) {
        List<Run> sorted = new ArrayList<>(List.of(runs));
        sorted.sort(Comparator.comparingLong(Run::fromMillis));
        return new WorkChecker(setup, sorted, disturbances)
                .check(runs[0].work(), END).stream()
                        .filter(finding -> !finding.isAllowed())
                        .map(Finding::text)
                        .toList();
    }

    private static List<String> violations(Setup setup, Run... runs) {
        return violations(setup, List.of(), runs);
    }

    @Test
    void twoCopiesWithOneTokenAreNotAllowedEvenAfterAnOutage() {
        Run[] job = {first("report", 14_000), next("report", 1, 2_000)};

        assertThat(violations(GRACE, List.of(OUTAGE), job))
                .singleElement()
                .asString()
                .startsWith("report ran twice for 12000 ms");
    }

    @Test
    void aSlowFunctionMayOverlapOnlyAfterItsGraceTimeOrItsLease() {
        Run[] shard = {first("shard-0", 14_000), next("shard-0", 2, 4_000)};

        assertThat(violations(GRACE, shard)).hasSize(1);
        assertThat(violations(NO_GRACE, shard)).isEmpty();
        assertThat(violations(GRACE, List.of(OUTAGE), shard)).isEmpty();
    }

    @Test
    void aFunctionThatHasNotBeenToldToStopMayNeverOverlap() {
        Run[] shard = {first("shard-0", 0), next("shard-0", 2, -1)};

        assertThat(violations(NO_GRACE, shard)).hasSize(1);
        assertThat(violations(NO_GRACE, List.of(OUTAGE), shard)).hasSize(1);
    }

    @Test
    void aGapJustAboveItsBoundIsReported() {
        Run first = first("lead", 0);
        List<Disturbance> cut = List.of(new Disturbance(Kind.CUT, "b", 0, END));
        long longer = FAILOVER_MILLIS + DISCONNECTED_MILLIS;

        assertThat(violations(GRACE, first, next("lead", 2, FAILOVER_MILLIS))).isEmpty();
        assertThat(violations(GRACE, first, next("lead", 2, FAILOVER_MILLIS + 1)))
                .hasSize(1);
        assertThat(violations(GRACE, cut, first, next("lead", 2, longer))).isEmpty();
        assertThat(violations(GRACE, cut, first, next("lead", 2, longer + 1))).hasSize(1);
        assertThat(violations(GRACE, cut, first))
                .singleElement()
                .asString()
                .startsWith("nobody did lead for 190000 ms");
    }

    @Test
    void aSlowJobDelaysOtherJobsButASlowShardDelaysNoOtherShard() {
        Run[] jobs = {first("lead", 0), first("report", 14_000), next("lead", 2, 14_100)};
        Run[] shards = {first("shard-0", 0), first("shard-1", 14_000), next("shard-0", 2, 14_100)};

        assertThat(violations(GRACE, jobs)).isEmpty();
        assertThat(violations(NO_GRACE, jobs)).hasSize(1);
        assertThat(violations(GRACE, shards)).hasSize(1);
    }

    @Test
    void failingWorkGetsThreeAttemptsOnEachMember() {
        Run[] threeAttempts = {first("report", 0), attempt(0), attempt(1), attempt(2), next("report", 2, 36_000)};
        Run[] fourAttempts = {
            first("report", 0), attempt(0), attempt(1), attempt(2), attempt(3), next("report", 2, 48_000)
        };

        assertThat(violations(GRACE, threeAttempts)).isEmpty();
        assertThat(violations(GRACE, fourAttempts)).hasSize(1);
    }

    private static Run attempt(int number) {
        long from = LOST + 1_000 + number * 12_000L;
        return new Run("report", "a", 1, 1, from, from + 10_000, from, from + 10_000, State.FAILING);
    }
}
