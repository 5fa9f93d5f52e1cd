package io.groupmembership.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.AgedClusterFixture;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.leaders.Candidates;
import io.groupmembership.e2e.processes.Listener;
import io.groupmembership.e2e.processes.NodeMemoryUsage;
import io.groupmembership.testing.Needs;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every fault alone and all together: the histories are linearizable, all nodes show the same views, and applications
 * lead one after the other. Writes go on during a single fault that leaves a majority, and work resumes within its
 * documented bound.
 *
 * <p>The cluster is old and nearly full, and its nodes have the memory of a default pod. That must suffice, and nothing
 * of that state may be lost.
 */
@ExtendWith(StartedResources.class)
@Isolated
@Tag("long")
@Needs({"root", "ip", "iptables", "cc", "go"})
class ChaosIT {
    /** Of a long run: two fifths for the faults one by one, two for all together, and one for those of members alone. */
    private static final Duration SOAK = Duration.ofMinutes(Integer.getInteger("gm.minutes", 0));

    private static final Duration ALONE =
            SOAK.isZero() ? Duration.ofSeconds(3) : SOAK.multipliedBy(2).dividedBy(5L * Fault.values().length);
    private static final Duration TOGETHER =
            SOAK.isZero() ? Duration.ofSeconds(30) : SOAK.multipliedBy(2).dividedBy(5);
    private static final Duration MEMBERS = SOAK.isZero() ? Duration.ofSeconds(60) : SOAK.dividedBy(5);

    /** A history is judged when it is over, so a long run has several. */
    private static final Duration MAX_DURATION = Duration.ofMinutes(6);

    /** Of the store; the clients need the rest. */
    private static final double FILLED = 0.98;

    private static final List<GapClassifier.Verdict> GAPS = new ArrayList<>();

    @TempDir
    static Path directory;

    private static ChaosCluster rig;
    private static LinearizabilityChecker judge;
    private static List<Candidates> groups;
    private static NodeMemoryUsage strain;
    private static AgedClusterFixture aged;

    /** Where the aged members answer. */
    @AutoClose
    private static @Nullable Listener site;

    @BeforeAll
    static void start() throws Exception {
        judge = LinearizabilityChecker.build();
        rig = ChaosCluster.startAsPods(directory);
        strain = rig.watchStrain();
        site = new Listener(InetAddress.getByName(rig.network.here()), 0);
        aged = new AgedClusterFixture(rig, site.address()).age(1).fill(FILLED);
        await("a new node needs a snapshot").atMost(ChaosCluster.REPAIR_TIMEOUT).until(() -> {
            aged.rewrite();
            return rig.hasPurged(0);
        });
        assertThat(aged.refused()).as("%s", aged).isZero();
        strain.assertMemorySufficed();
        groups = LeadCheck.startGroups(rig, directory);
        System.out.println(ChaosRun.Report.HEAD);
    }

    @AfterAll
    static void printGaps() {
        System.out.println(GapRecorder.table(GAPS));
    }

    private static long seed() {
        return Long.getLong("gm.seed", ThreadLocalRandom.current().nextLong(1_000_000));
    }

    @ParameterizedTest
    @EnumSource
    void eachFaultAlone(Fault fault) throws Exception {
        assertNoViolation(List.of(fault), ALONE);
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
        assertNoViolation(List.of(), time);
    }

    static Stream<Duration> together() {
        return partsOf(TOGETHER);
    }

    @ParameterizedTest
    @MethodSource("together")
    void allFaultsTogether(Duration time) throws Exception {
        assertNoViolation(List.of(Fault.values()), time);
    }

    private static void assertNoViolation(List<Fault> faults, Duration time) throws Exception {
        int transfers = strain.transfers();
        ChaosRun.Report report = new ChaosRun(rig, groups, faults, seed()).run(directory, judge, time);
        System.out.println(report);
        GAPS.addAll(report.gaps());
        System.out.println(strain.lastWords());
        strain.assertMemorySufficed();
        assertThat(report.operations()).isPositive();
        assertThat(report.violations()).as("seed %d", report.seed()).isEmpty();
        assertThat(report.handovers()).isPositive();
        if (faults.stream().anyMatch(Fault::forcesASnapshot)) {
            assertThat(strain.transfers()).as("transferred snapshots").isGreaterThan(transfers);
            aged.assertAllThere();
        }
    }

    @Test
    void readsWithoutABarrierAreFoundOut() throws Exception {
        // given
        Duration timeout = Duration.ofMinutes(3);
        long endNanos = System.nanoTime() + timeout.toNanos();

        // when
        ChaosRun.Report report;
        do {
            ChaosRun run = ChaosRun.withoutBarriers(rig, groups, List.of(Fault.LEADER_CUT_OFF, Fault.PAUSE), seed());
            report = run.run(directory, judge, Duration.ofSeconds(15));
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
