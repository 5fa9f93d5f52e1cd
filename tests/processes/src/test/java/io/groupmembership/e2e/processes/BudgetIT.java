package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.groupmembership.e2e.client.AgedClusterFixture;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.NodeApi.Answer;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.testing.FreePorts;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with the heap of a pod of 768Mi hold a full store, refuse what does not fit, and start again or are restored when full. */
@ExtendWith(StartedResources.class)
@Tag("long")
class BudgetIT {
    @TempDir
    static Path directory;

    @Test
    void aFullClusterRefusesMoreButLetsMembersLeaveAndSurvivesACrash() throws Exception {
        try (Listener listener = new Listener()) {
            // given
            ProcessCluster cluster = ProcessCluster.create(directory.resolve("cluster"), "-Xmx384m")
                    .startAll();
            NodeApi follower = cluster.api(cluster.followers().getFirst());
            AgedClusterFixture aged =
                    new AgedClusterFixture(cluster, listener.address()).age(0.4).fill(1);
            assertThat(aged.refused())
                    .as("values of a full store that found no room")
                    .isZero();

            // when
            LargeMembers ballast = new LargeMembers(follower, listener.address());
            Answer refusal = ballast.joinUpTo(50_000);

            // then
            assertThat(refusal.status()).isEqualTo(507);
            assertThat(refusal.isProblem("cluster-full")).isTrue();
            assertThat(refusal.text()).contains("of the 192 MiB that the heap of node-");
            await().atMost(ProcessCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(GmRun.of(directory, Map.of(), "check", "--server", cluster.urls())
                                    .out())
                            .containsPattern("warning  the state takes 19\\d of 192 MiB")
                            .contains("warning  the key-value store holds 128 of 128 MiB"));
            assertThat(follower.get("/q/metrics").text()).contains("gm_limit_max{limit=\"memory\"} 2.01326592E8");

            // when
            aged.rewrite();
            cluster.killAll();
            // full nodes take more than a minute if another class shares two cores with them
            cluster.startAll(ProcessCluster.TIMEOUT.multipliedBy(3));

            // then
            assertThat(aged.refused()).as("rewritten values that found no room").isZero();
            aged.assertAllThere();
            assertThat(ballast.joinUpTo(50_000).status()).isEqualTo(507);
            for (int number = 0; number < 200; number++) {
                assertThat(follower.delete(LargeMembers.GROUP + "/members/m-" + number)
                                .status())
                        .isEqualTo(200);
            }
            assertThat(ballast.joinUpTo(0).status())
                    .as("a batch of joins after as many leaves")
                    .isEqualTo(200);

            // when
            String backup = directory.resolve("full.gmbackup").toString();
            Path restored = directory.resolve("restored");
            String basePort = String.valueOf(FreePorts.clusterBase());
            gm("backup", backup, "--server", cluster.urls());
            cluster.killAll();
            gm("restore", backup, "--data", restored.toString(), "--nodes", "1", "--base-port", basePort);

            // then
            aged.assertContentIn(ProcessCluster.open(restored, "-Xmx384m").startAll());
        }
    }

    private static void gm(String... arguments) throws Exception {
        GmRun run = GmRun.of(directory, Map.of(), arguments);
        assertThat(run.status()).as("%s", run).isZero();
    }
}
