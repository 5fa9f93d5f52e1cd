package io.groupmembership.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every fault alone and all together, with random seeds, on a cluster that is old and nearly full. */
@ExtendWith(StartedResources.class)
@Isolated
@Tag("long")
@Needs({"root", "ip", "iptables", "cc", "go"})
class LongChaosIT {
    private static final List<Fault> FAULTS = ChaosFixture.chosenFaults();

    /** Of a long run: two fifths for the faults one by one, two for all together, and one for those of members alone. */
    private static final Duration SOAK = Duration.ofMinutes(Integer.getInteger("gm.minutes", 0));

    private static final Duration ALONE =
            SOAK.isZero() ? Duration.ofSeconds(3) : SOAK.multipliedBy(2).dividedBy(5L * FAULTS.size());
    private static final Duration TOGETHER =
            SOAK.isZero() ? Duration.ofSeconds(30) : SOAK.multipliedBy(2).dividedBy(5);
    private static final Duration MEMBERS = SOAK.isZero() ? Duration.ofSeconds(60) : SOAK.dividedBy(5);

    /** A history is judged when it is over, so a long run has several. */
    private static final Duration MAX_DURATION = Duration.ofMinutes(6);

    @TempDir
    static Path directory;

    @AutoClose
    private static ChaosFixture chaos;

    @BeforeAll
    static void start() throws Exception {
        chaos = new ChaosFixture(directory, 1);
    }

    private static long seed() {
        return Long.getLong("gm.seed", ThreadLocalRandom.current().nextLong(1_000_000));
    }

    static List<Fault> faults() {
        return FAULTS;
    }

    @ParameterizedTest
    @MethodSource("faults")
    void eachFaultAlone(Fault fault) throws Exception {
        chaos.assertNoViolation(List.of(fault), seed(), ALONE);
    }

    private static Stream<Duration> partsOf(Duration time) {
        long parts = Math.ceilDiv(time.toMillis(), MAX_DURATION.toMillis());
        return Stream.generate(() -> time.dividedBy(parts)).limit(parts);
    }

    static Stream<Duration> members() {
        return partsOf(MEMBERS);
    }

    /** No fault of a node excuses a gap here. */
    @ParameterizedTest
    @MethodSource("members")
    void onlyMembersFail(Duration time) throws Exception {
        chaos.assertNoViolation(List.of(), seed(), time);
    }

    static Stream<Duration> together() {
        return partsOf(TOGETHER);
    }

    @ParameterizedTest
    @MethodSource("together")
    void allFaultsTogether(Duration time) throws Exception {
        chaos.assertNoViolation(FAULTS, seed(), time);
    }

    @Test
    void readsWithoutABarrierAreFoundOut() throws Exception {
        // given
        Duration timeout = Duration.ofMinutes(3);
        long endNanos = System.nanoTime() + timeout.toNanos();

        // when
        ChaosRun.Report report;
        do {
            report = chaos.runWithoutBarriers(
                    List.of(Fault.LEADER_CUT_OFF, Fault.PAUSE), seed(), Duration.ofSeconds(15));
            System.out.println("without barriers: " + report);
        } while (report.violations().isEmpty() && System.nanoTime() - endNanos < 0);

        // then
        assertThat(report.violations())
                .first()
                .asString()
                .endsWith("operations")
                .contains("is not linearizable");
    }
}
