package io.groupmembership.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.e2e.chaos.GapClassifier.Kind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** With the default policy, a failover may take 28 s. */
class GapRecorderTest {
    private long nowNanos;
    private final GapRecorder watch =
            new GapRecorder(new GapClassifier(Duration.ofSeconds(5), Duration.ofSeconds(15)), () -> nowNanos);

    private void pass(int seconds, boolean runs) {
        watch.sample("lead", runs);
        nowNanos += TimeUnit.SECONDS.toNanos(seconds);
        watch.sample("lead", runs);
    }

    private void idleFor(int seconds) {
        pass(seconds, false);
    }

    private void workFor(int seconds) {
        pass(seconds, true);
    }

    private void assertOverdueAfter(int seconds) {
        idleFor(seconds);
        assertThat(watch.violations()).isEmpty();
        assertThat(watch.needsQuiet()).isTrue();
        idleFor(1);
        assertThat(watch.violations()).hasSize(1);
        assertThat(watch.needsQuiet()).isFalse();
    }

    @Test
    void aGapMayLastForOneFailover() {
        watch.memberStruck("kill");
        assertOverdueAfter(28);
        workFor(1);

        assertThat(watch.violations())
                .containsExactly(
                        "lead: nobody worked from 0.0 s to 29.0 s, which is 1.0 s too long, after [kill at 0.0 s]");
    }

    @Test
    void aSecondFaultStartsTheTimeAgain() {
        idleFor(20);
        watch.memberStruck("kill");
        assertOverdueAfter(28);
    }

    @Test
    void aLaterFaultDoesNotExcuseAnOverdueGap() {
        idleFor(29);
        watch.begin(Kind.NODES, "node faults");
        idleFor(1);

        assertThat(watch.violations()).hasSize(1);
    }

    @Test
    void theTimeCountsFromTheEndOfTheLastNodeFault() {
        for (int i = 0; i < 2; i++) {
            watch.begin(Kind.NODES, "node faults");
            idleFor(100);
            watch.end(Kind.NODES);
        }
        assertOverdueAfter(28 + 10);
    }

    @Test
    void theTimeCountsWhileAMajorityIsHealthy() {
        watch.begin(Kind.MINORITY, "hanging dns");
        assertOverdueAfter(28 + 10);
    }

    @Test
    void aFaultOfAMinorityAndItsRepairAddTheirTimeOnce() {
        for (Kind kind : List.of(Kind.MINORITY, Kind.NODES)) {
            watch.begin(kind, "node faults");
            idleFor(5);
            watch.end(kind);
        }
        assertOverdueAfter(28 + 10);
    }

    @Test
    void anOldNodeFaultExcusesNothing() {
        watch.begin(Kind.NODES, "node faults");
        watch.end(Kind.NODES);
        workFor(29);
        assertOverdueAfter(28);
    }

    @Test
    void theTimeCountsWhileHttpIsCut() {
        watch.begin(Kind.HTTP_CUT, "cut HTTP");
        workFor(100);
        assertOverdueAfter(28 + 41);
    }

    @Test
    void theTableAddsUpTheGapsOfEachCause() {
        for (int seconds : List.of(2, 5)) {
            watch.memberStruck("kill");
            idleFor(seconds);
            workFor(60);
        }
        idleFor(1);

        assertThat(GapRecorder.table(watch.verdicts()).lines().skip(1))
                .containsExactly(
                        "| lead | kill | 2 | 7.0 s | 5.0 s | 23.0 s |",
                        "| lead | no fault | 1 | 1.0 s | 1.0 s | 27.0 s |");
    }
}
