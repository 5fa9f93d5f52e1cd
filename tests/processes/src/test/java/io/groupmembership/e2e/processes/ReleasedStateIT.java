package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.groupmembership.cli.local.LocalPorts;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.Started;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the first release has stored opens whole: src/test/resources/released says how it was made. */
@ExtendWith(Started.class)
class ReleasedStateIT {
    private static final Path RELEASED = Home.PATH.resolve("tests/processes/src/test/resources/released");
    private static final String KEYS = "/v1/namespaces/default/kv/";

    @TempDir
    Path directory;

    private @Nullable ProcessCluster cluster;

    /** All of them have the same ports. */
    @AfterEach
    void end() throws Exception {
        if (cluster != null) {
            cluster.killAll();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "killed"})
    void aClusterStartsFromTheDataOfAReleasedVersion(String how) throws Exception {
        unpack(how);

        cluster = ProcessCluster.open(directory.resolve(how)).startAll();

        Group group = new Group(cluster, "kept");
        JsonNode view = group.view();
        assertThat(view.get("view").asLong()).isEqualTo(5);
        assertThat(Group.incarnations(view)).isEqualTo(Map.of("m-1", 1L, "m-3", 3L, "m-4", 4L));
        assertThat(view.get("members").get(0).get("metadata").get("zone").asText())
                .isEqualTo("z-1");
        assertThat(group.awaitRemoval("m-2").get("reason").asText()).isEqualTo("left");
        assertValues(cluster);
        assertThat(group.join(cluster.apis().getLast(), "m-5", "127.0.0.1:9", "tcp"))
                .isGreaterThan(4);
        assertThat(formatLevel(cluster)).as("after the upgrade alone").isEqualTo(1);

        String admin = "127.0.0.1:" + cluster.place("node-1").adminPort();
        await().atMost(ProcessCluster.LIMIT)
                .untilAsserted(
                        () -> assertThat(GmRun.of(directory, Map.of(), "nodes", "complete-upgrade", "--admin", admin)
                                        .out())
                                .contains("the format level rose from 1"));
        assertThat(formatLevel(cluster)).isGreaterThanOrEqualTo(7);
    }

    @Test
    void aClusterBeginsFromABackup() throws Exception {
        Path to = directory.resolve("restored");
        String base = String.valueOf(LocalPorts.free(3).getFirst().http() - 1);
        GmRun run = GmRun.of(
                directory,
                Map.of(),
                "restore",
                RELEASED.resolve("cluster.gmbackup").toString(),
                "--data",
                to.toString(),
                "--base-port",
                base);
        assertThat(run.status()).as("%s", run).isZero();

        cluster = ProcessCluster.open(to).startAll();

        Group group = new Group(cluster, "kept");
        assertThat(group.view().get("members")).isEmpty();
        assertThat(group.awaitRemoval("m-1").get("reason").asText()).isEqualTo("evicted");
        assertValues(cluster);
        assertThat(formatLevel(cluster)).as("that of the backup").isEqualTo(1);
    }

    private static int formatLevel(ProcessCluster cluster) throws IOException, InterruptedException {
        return cluster.apis()
                .getFirst()
                .get("/v1/nodes")
                .json()
                .get("formatLevel")
                .asInt();
    }

    private void unpack(String name) throws IOException, InterruptedException {
        Path archive = RELEASED.resolve(name + ".tar.gz");
        assertThat(Tool.status("tar", "-xzf", archive.toString(), "-C", directory.toString()))
                .isZero();
        Files.createDirectories(directory.resolve(name).resolve("logs"));
    }

    /** The last of many writes of one key, and a value that is no text. */
    private static void assertValues(ProcessCluster cluster) throws IOException, InterruptedException {
        for (NodeApi node : cluster.apis()) {
            assertThat(node.get(KEYS + "often").text()).isEqualTo("value 100");
            assertThat(node.get(KEYS + "bytes").body()).containsExactly(0, 1, 0xff, 0xfe);
        }
    }
}
