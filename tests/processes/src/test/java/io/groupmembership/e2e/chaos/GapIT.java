package io.groupmembership.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Nodes;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** For how long no write is acknowledged when leaders go and the configuration changes. */
@ExtendWith(StartedResources.class)
@Tag("long")
@Needs({"root", "ip", "iptables", "cc"})
class GapIT {
    private static final boolean SOAK = Boolean.getBoolean("gm.soak");
    private static final int RUNS = SOAK ? 30 : 1;
    private static final int WRITES_PER_SECOND = SOAK ? 500 : 100;
    private static final Duration SETTLED = Duration.ofSeconds(2);

    /** TCP doubles its pause with each try: after a long outage, the next one may be as far away again. */
    private static final Duration OUTAGE = Duration.ofSeconds(SOAK ? 55 : 5);

    /** Nothing here is about speed: a wait so long has another reason. */
    private static final Duration BOUND = Duration.ofSeconds(20);

    @TempDir
    static Path directory;

    private static ChaosCluster rig;
    private static WriteWorkload stream;

    @BeforeAll
    static void start() throws Exception {
        rig = ChaosCluster.start(directory);
        stream = new WriteWorkload(rig, WRITES_PER_SECOND);
    }

    @AfterAll
    static void end() throws Exception {
        stream.stop();
    }

    private interface Step {
        void run() throws Exception;
    }

    /** How long the longest gap was in each of the runs. */
    private static void measure(String what, int runs, Step step) throws Exception {
        List<Duration> gaps = new ArrayList<>();
        for (int i = 0; i < runs; i++) {
            TimeUnit.NANOSECONDS.sleep(SETTLED.toNanos());
            long beginNanos = System.nanoTime();
            step.run();
            TimeUnit.NANOSECONDS.sleep(SETTLED.toNanos());
            int before = stream.acknowledged();
            await("a write").atMost(BOUND).until(() -> stream.acknowledged() > before);
            gaps.add(stream.longestGapSince(beginNanos));
            rig.repairAll();
        }
        report(what, gaps);
    }

    private static void report(String what, List<Duration> gaps) {
        Collections.sort(gaps);
        System.out.printf(
                "%s: no write for %d ms (median of %d), %d ms at worst%n",
                what,
                gaps.get(gaps.size() / 2).toMillis(),
                gaps.size(),
                gaps.getLast().toMillis());
        assertThat(gaps.getLast()).isLessThan(BOUND);
        assertThat(stream.surprises()).isEmpty();
    }

    @Test
    void whileNothingHappens() throws Exception {
        measure("nothing happens", RUNS, () -> {});
    }

    @Test
    void afterTheLeaderWasKilled() throws Exception {
        measure("kill -9 of the leader", RUNS, () -> rig.kill(rig.leader().orElseThrow()));
    }

    @Test
    void whileLeadershipMoves() throws Exception {
        // a node that is too far behind is refused
        measure(
                "transfer of leadership",
                RUNS,
                () -> await("it moves").atMost(Nodes.TIMEOUT).until(GapIT::leadershipMoves));
    }

    private static boolean leadershipMoves() throws IOException, InterruptedException {
        Optional<ChaosNode> leader = rig.leader();
        Optional<ChaosNode> to = rig.usual().stream()
                .filter(node -> !leader.equals(Optional.of(node)))
                .findFirst();
        return leader.isPresent()
                && Configuration.transfer(leader.get(), to.orElseThrow()).status() == 204;
    }

    @Test
    void whileThreeNodesBecomeFiveAndThreeAgain() throws Exception {
        measure("3 -> 5 -> 3", Math.max(1, RUNS / 6), () -> {
            List<ChaosNode> five = new ArrayList<>();
            for (int place = 1; place <= ChaosCluster.PLACES; place++) {
                five.add(rig.node(place));
            }
            assertThat(rig.bringIn(five, ChaosCluster.REPAIR_TIMEOUT)).isEmpty();
            rig.repairAll();
        });
    }

    @Test
    void afterAnOutageOfTheNetworkBetweenTheNodes() throws Exception {
        List<Duration> gaps = new ArrayList<>();
        for (int i = 0; i < Math.max(1, RUNS / 6); i++) {
            // no write waits for so long
            stream.stop();
            assertThat(stream.surprises()).isEmpty();
            rig.network.part(1, 2);
            rig.network.part(2, 3);
            rig.network.part(3, 1);
            TimeUnit.NANOSECONDS.sleep(OUTAGE.toNanos());
            rig.network.heal();
            long backNanos = System.nanoTime();
            stream = new WriteWorkload(rig, WRITES_PER_SECOND);
            await("a write").atMost(BOUND).until(() -> stream.acknowledged() > 0);
            gaps.add(stream.longestGapSince(backNanos));
            rig.repairAll();
        }
        report("the network is back after " + OUTAGE.toSeconds() + " s", gaps);
    }
}
