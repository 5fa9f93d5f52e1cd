package io.groupmembership.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.e2e.processes.AgentProcess;
import io.groupmembership.e2e.processes.Listener;
import io.groupmembership.protocol.Limits;
import io.groupmembership.testing.Needs;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Healthy nodes have little bandwidth or slow disks, or open connections slowly. They have host names, TLS and the default timers. */
@ExtendWith(StartedResources.class)
@Isolated
@Tag("long")
@Needs({"root", "ip", "iptables", "cc"})
class SlowLinksIT {
    private static final Duration LOAD_TIME = Duration.ofSeconds(45);
    private static final int MIN_MEGABITS = 5;
    private static final int LARGE_KEYS = 20;

    @TempDir
    static Path parent;

    private final SoftAssertions softly = new SoftAssertions();
    private final List<AgentProcess> agents = new ArrayList<>();
    private Path directory;
    private ChaosCluster rig;

    @BeforeEach
    void start() throws Exception {
        directory = Files.createTempDirectory(parent, "rig");
        rig = ChaosCluster.startWithNames(
                directory, ChaosNode.smallWithDefaultSettings().with("-Dgm.snapshot-entries=2000"));
    }

    @AfterEach
    void end() {
        agents.forEach(AgentProcess::end);
        rig.end();
    }

    @Test
    void aLeaderIsElectedAlthoughEachNewConnectionTakesSeconds() throws Exception {
        List<ChaosNode> nodes = rig.awaitLeaderFirst();
        rig.links.slowNewConnections();

        long beginNanos = System.nanoTime();
        rig.kill(nodes.getFirst());

        RaftStates.awaitAgreement(rig.running());
        System.out.println("a leader after " + GapRecorder.seconds(since(beginNanos)));
        await("a write").until(() -> Nemesis.writeLargeValue(rig));
    }

    @ParameterizedTest
    @CsvSource({"3, 20, 0", "3, 5, 0", "5, 10, 0", "3, 10, 300"})
    void largeValuesCostNoLeaseAndStillGetWritten(int size, int megabits, int syncMillis) throws Exception {
        // given
        List<ChaosNode> nodes = rig.growTo(size);
        Workers workers = new Workers(rig, directory);
        workers.restoreRoles();
        agents.addAll(workers.at(Workers.EXPOSED_PLACE));
        agents.addAll(workers.at(Workers.SAFE_PLACE));
        limitBandwidth(megabits);
        slowDisks(Duration.ofMillis(syncMillis));

        // when
        try (LargeWriters writers = new LargeWriters(rig.apis())) {
            long beginNanos = System.nanoTime();
            joinUntil(nodes, () -> since(beginNanos).compareTo(LOAD_TIME) > 0);
            System.out.println(size + " nodes with " + megabits + " Mbit/s and syncs of " + syncMillis
                    + " ms, large values: " + writers.outcomes());

            // then
            agents.forEach(agent ->
                    softly.assertThat(agent.linesWith("fenced ", "removed ")).isEmpty());
            softly.assertThat(writers.outcomes()).containsKey(LargeWriters.REFUSED);
            softly.assertAll();
            await("large values are written at each node")
                    .until(() -> rig.apis().stream().allMatch(node -> writers.writtenAt(node) > 0));
            agents.getFirst().terminate();
            assertThat(agents.getFirst().outputAfterExit()).containsPattern("(?m)^left ");
            workers.leaders.awaitView(
                    "the handover", view -> view.path("leader").asText().equals("next"));
        }
    }

    @Test
    void largeValuesShareLogEntriesOnSlowDisks() throws Exception {
        // given
        List<ChaosNode> nodes = rig.awaitLeaderFirst();
        slowDisks(Duration.ofMillis(300));

        // when
        try (LargeWriters _ = new LargeWriters(rig.apis(), 24, 128 * 1024)) {
            // then
            for (ChaosNode node : nodes) {
                await(node.nodeId + " has sent more than two values in each batch, on average")
                        .until(() -> hasSentLargeBatches(node));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeCatchesUpWhileTheOthersKeepTheirLeases(boolean needsSnapshot) throws Exception {
        // given
        List<ChaosNode> nodes = rig.awaitLeaderFirst();
        ChaosNode behind = nodes.getLast();
        NodeApi leader = nodes.getFirst().api();
        rig.kill(behind);
        for (int i = 0; i < LARGE_KEYS; i++) {
            String key = WrittenKeys.path("large-" + i);
            await(key)
                    .until(() ->
                            leader.putBytes(key, new byte[Limits.VALUE_BYTES]).status() < 300);
        }
        if (needsSnapshot) {
            assertThat(Backlog.outrun(rig)).isTrue();
        }
        limitBandwidth(MIN_MEGABITS);

        // when
        long beginNanos = System.nanoTime();
        rig.start(behind);
        joinUntil(nodes.subList(0, 2), () -> behind.passesProbe("ready"));

        // then
        System.out.println("caught up after " + GapRecorder.seconds(since(beginNanos)));
        softly.assertAll();
    }

    private void slowDisks(Duration longer) throws IOException {
        for (ChaosNode node : rig.running()) {
            rig.slowDisk(node, longer);
        }
    }

    private void limitBandwidth(int megabits) throws IOException, InterruptedException {
        for (ChaosNode node : rig.running()) {
            await(node.nodeId + " has its lease").until(() -> holdsLease(node));
            rig.network.limitBandwidth(node.place, megabits);
        }
    }

    /** Joins members at each node in turn. No join may fail, no node may lose its lease, and the term must stay. */
    private void joinUntil(List<ChaosNode> nodes, Callable<Boolean> done) throws Exception {
        long term = RaftStates.awaitAgreement(nodes).term();
        Group group = new Group(rig, "joiners");
        List<Duration> times = new ArrayList<>();
        long beginNanos = System.nanoTime();
        try (Listener site = new Listener(InetAddress.getByName(rig.network.here()), 0)) {
            while (!done.call()) {
                assertThat(since(beginNanos)).isLessThan(ChaosCluster.REPAIR_TIMEOUT);
                ChaosNode node = nodes.get(times.size() % nodes.size());
                long sentNanos = System.nanoTime();
                NodeApi.Answer joined =
                        node.api().post(group.members(), Group.joiner("m" + times.size(), site.address(), "tcp"));
                times.add(since(sentNanos));
                softly.assertThat(joined.status()).as("%s", joined).isEqualTo(201);
                softly.assertThat(holdsLease(node))
                        .as("the lease of %s", node.nodeId)
                        .isTrue();
                Thread.sleep(Duration.ofMillis(300));
            }
        }
        long elections = RaftStates.awaitAgreement(nodes).term() - term;
        System.out.println(times.size() + " joins, the slowest in " + GapRecorder.seconds(Collections.max(times)) + "; "
                + elections + " elections");
        softly.assertThat(elections).as("elections").isZero();
    }

    private static boolean hasSentLargeBatches(ChaosNode node) throws IOException, InterruptedException {
        String metrics = node.api().get("/q/metrics").text();
        double batches = metric(metrics, "gm_commit_batches_total");
        return batches >= 10 && metric(metrics, "gm_commit_requests_total") > 2 * batches;
    }

    private static double metric(String metrics, String name) {
        return metrics.lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .sum();
    }

    private static boolean holdsLease(ChaosNode node) throws IOException, InterruptedException {
        return node.api().get("/q/metrics").text().contains("gm_node_lease_held 1");
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
