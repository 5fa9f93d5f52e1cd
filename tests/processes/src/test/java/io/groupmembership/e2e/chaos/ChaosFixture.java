package io.groupmembership.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.AgedClusterFixture;
import io.groupmembership.e2e.leaders.Candidates;
import io.groupmembership.e2e.processes.Listener;
import io.groupmembership.e2e.processes.NodeMemoryUsage;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * An old cluster with host names, TLS and agents, and what must hold for each run of faults on it: the histories are linearizable, all
 * nodes show the same views, and applications lead one after the other. Writes go on during a single fault that leaves
 * a majority, and work resumes within its documented bound.
 *
 * <p>The nodes have the memory of a default pod. That must suffice, and nothing of the old state may be lost.
 */
final class ChaosFixture implements AutoCloseable {
    /** The round trip between the sites of the nodes during each run. */
    private static final Duration ROUND_TRIP = Duration.ofMillis(Integer.getInteger("gm.round-trip", 0));

    /** How much of the store may be filled. The clients need the rest. */
    private static final double MAX_FILLED = 0.98;

    private final List<GapClassifier.Verdict> gaps = new ArrayList<>();
    private final Path directory;
    private final LinearizabilityChecker judge;
    private final ChaosCluster rig;
    private final NodeMemoryUsage strain;
    private final AgedClusterFixture aged;
    private final List<Candidates> groups;

    /** Where the aged members answer. */
    private final Listener site;

    /** @param share the size of the state, where 1 is a cluster that is nearly full */
    ChaosFixture(Path directory, double share) throws IOException, InterruptedException {
        this.directory = directory;
        judge = LinearizabilityChecker.build();
        rig = ChaosCluster.startAsPods(directory, share >= 1);
        strain = rig.watchStrain();
        site = new Listener(InetAddress.getByName(rig.network.here()), 0);
        aged = new AgedClusterFixture(rig, site.address()).age(share).fill(share * MAX_FILLED);
        await("a new node needs a snapshot").atMost(ChaosCluster.REPAIR_TIMEOUT).until(() -> {
            aged.rewrite();
            return rig.hasPurged(0);
        });
        assertThat(aged.refused()).as("%s", aged).isZero();
        strain.assertMemorySufficed();
        groups = LeadCheck.startGroups(rig, directory);
        System.out.println(ChaosRun.Report.HEAD);
    }

    /** Returns the faults that -Dgm.faults names, or all. No node is moved away if all are far apart already. */
    static List<Fault> chosenFaults() {
        return Selection.of("gm.faults", Fault.class).stream()
                .filter(fault -> fault != Fault.FAR_NODE || ROUND_TRIP.isZero())
                .toList();
    }

    void assertNoViolation(List<Fault> faults, long seed, Duration time) throws Exception {
        int transfers = strain.transfers();
        ChaosRun.Report report = run(new ChaosRun(rig, groups, faults, seed), time);
        System.out.println(report);
        gaps.addAll(report.gaps());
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

    ChaosRun.Report runWithoutBarriers(List<Fault> faults, long seed, Duration time) throws Exception {
        return run(ChaosRun.withoutBarriers(rig, groups, faults, seed), time);
    }

    private ChaosRun.Report run(ChaosRun run, Duration time) throws IOException, InterruptedException {
        if (ROUND_TRIP.isZero()) {
            return run.run(directory, judge, time);
        }
        rig.links.separateSites(ROUND_TRIP);
        try {
            return run.run(directory, judge, time);
        } finally {
            rig.links.joinSites();
        }
    }

    @Override
    public void close() throws IOException {
        System.out.println(GapRecorder.table(gaps));
        site.close();
    }
}
