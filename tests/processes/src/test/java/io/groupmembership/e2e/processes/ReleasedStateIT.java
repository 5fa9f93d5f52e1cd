package io.groupmembership.e2e.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.groupmembership.e2e.client.Group;
import io.groupmembership.e2e.client.NodeApi;
import io.groupmembership.e2e.client.StartedResources;
import io.groupmembership.protocol.cluster.RestoreClock;
import io.groupmembership.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.assertj.core.api.ThrowingConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the volumes and backups of earlier releases. The scripts in src/test/resources/released made them. */
@ExtendWith(StartedResources.class)
class ReleasedStateIT {
    private static final Path RELEASED = BuildHome.PATH.resolve("tests/processes/src/test/resources/released");
    private static final String KEYS = "/v1/namespaces/default/kv/";

    /** Fields whose wording may change. */
    private static final Set<String> PROSE = Set.of("why", "detail", "failing");

    @TempDir
    Path directory;

    private @Nullable ProcessCluster cluster;

    /** The ports are part of the stored state, so the next test may need the same ones. */
    @AfterEach
    void end() throws Exception {
        if (cluster != null) {
            cluster.killAll();
        }
    }

    @ParameterizedTest
    @CsvSource({"5302b4e, stopped, false", "5302b4e, killed, false", "378d585c, stopped, true", "378d585c, killed, true"
    })
    void aClusterStartsFromTheVolumesOfTheFirstRelease(String commit, String how, boolean hasDrain) throws Exception {
        unpack(commit, how);

        cluster = startWithOneNodeLate(how, ReleasedStateIT::assertValues);

        Group group = new Group(cluster, "kept");
        JsonNode view = group.view();
        assertThat(view.get("view").asLong()).isEqualTo(hasDrain ? 6 : 5);
        assertThat(view.at("/members/2/drained").asBoolean()).isEqualTo(hasDrain);
        assertThat(Group.incarnations(view)).isEqualTo(Map.of("m-1", 1L, "m-3", 3L, "m-4", 4L));
        assertThat(view.get("members").get(0).get("metadata").get("zone").asText())
                .isEqualTo("z-1");
        assertThat(group.awaitRemoval("m-2").get("reason").asText()).isEqualTo("left");
        assertValues(cluster);
        assertThat(group.join(cluster.apis().getLast(), "m-5", "127.0.0.1:9", "tcp"))
                .isGreaterThan(4);
        assertThat(formatLevel(cluster)).as("after the upgrade alone").isEqualTo(8);

        String admin = "127.0.0.1:" + cluster.place("node-1").adminPort();
        await().atMost(ProcessCluster.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(GmRun.of(directory, Map.of(), "nodes", "complete-upgrade", "--admin", admin)
                                        .out())
                                .contains("the format level rose from 8"));
        assertThat(formatLevel(cluster)).isGreaterThanOrEqualTo(9);
    }

    @ParameterizedTest
    @ValueSource(strings = {"5302b4e", "378d585c"})
    void aClusterStartsFromABackupOfTheFirstRelease(String commit) throws Exception {
        cluster = ProcessCluster.open(restore(commit)).startAll();

        Group group = new Group(cluster, "kept");
        assertThat(group.view().get("members")).isEmpty();
        assertThat(group.awaitRemoval("m-1").get("reason").asText()).isEqualTo("evicted");
        assertValues(cluster);
        assertThat(formatLevel(cluster)).isEqualTo(8);
    }

    @ParameterizedTest
    @CsvSource({"fcad2efe, 8", "e6671448, 8", "940d24bf, 8", "a54b91c6, 8", "bbe56507, 9"})
    void nodesOnTheVolumesOfAReleaseAnswerAsItDid(String commit, int level) throws Exception {
        unpack(commit, "volumes");

        cluster = startWithOneNodeLate(
                "volumes",
                nodes -> assertAnswers(nodes, RELEASED.resolve(commit).resolve("volumes.json")));

        NodeApi node = cluster.apis().getFirst();
        Group web = new Group(cluster, "in-log", "web");
        long newest = Collections.max(Group.incarnations(web.view()).values());
        assertThat(web.join(node, "new", "127.0.0.1:10699", "tcp")).isGreaterThan(newest);
        assertThat(node.putText("/v1/namespaces/in-snapshot/kv/once", "once", "Idempotency-Key", "in-snapshot")
                        .status())
                .as("a repeated request gets its first answer")
                .isEqualTo(201);
        assertThat(formatLevel(cluster)).isEqualTo(level);
    }

    @ParameterizedTest
    @CsvSource({"fcad2efe, 8", "e6671448, 8", "940d24bf, 8", "a54b91c6, 8", "bbe56507, 9"})
    void aBackupOfAReleaseIsRestoredAsThatReleaseRestoredIt(String commit, int level) throws Exception {
        cluster = ProcessCluster.open(restore(commit)).startAll();

        assertAnswers(cluster, RELEASED.resolve(commit).resolve("restored.json"));
        assertThat(formatLevel(cluster)).isEqualTo(level);
    }

    /** Checks the data while one of the three nodes is down, and again with all of them. */
    private ProcessCluster startWithOneNodeLate(String name, ThrowingConsumer<ProcessCluster> check)
            throws IOException {
        ProcessCluster nodes = ProcessCluster.open(directory.resolve(name));
        cluster = nodes;
        for (List<String> started : List.of(List.of("node-1", "node-3"), List.of("node-2"))) {
            for (String nodeId : started) {
                nodes.start(nodeId);
            }
            for (NodeApi node : nodes.apis()) {
                await().atMost(ProcessCluster.TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> node.get("/q/health/ready").status() == 200);
            }
            check.accept(nodes);
        }
        return nodes;
    }

    /** @param file the answers of a release, by path */
    private static void assertAnswers(ProcessCluster cluster, Path file) throws IOException {
        JsonNode answers = new ObjectMapper().readTree(file.toFile());
        assertThat(answers).isNotEmpty();
        for (NodeApi node : cluster.apis()) {
            for (Map.Entry<String, JsonNode> recorded : answers.properties()) {
                NodeApi.Answer answer = await(recorded.getKey())
                        .pollDelay(Duration.ZERO)
                        .atMost(ProcessCluster.TIMEOUT)
                        .until(() -> node.get(recorded.getKey()), one -> one.status() != 503);
                assertThat(answer.status()).as("%s", answer).isEqualTo(200);
                assertIncludes(answer.json(), recorded.getValue(), node.base() + recorded.getKey() + " ");
            }
        }
    }

    /** Later releases may add fields. */
    private static void assertIncludes(JsonNode actual, JsonNode expected, String where) {
        assertThat(actual.getNodeType()).as(where).isEqualTo(expected.getNodeType());
        if (expected.isObject()) {
            expected.properties().stream()
                    .filter(field -> !PROSE.contains(field.getKey()))
                    .forEach(field -> assertIncludes(
                            actual.path(field.getKey()), field.getValue(), where + "." + field.getKey()));
        } else if (expected.isArray()) {
            assertThat(actual).as(where).hasSameSizeAs(expected);
            for (int i = 0; i < expected.size(); i++) {
                assertIncludes(actual.get(i), expected.get(i), where + "[" + i + "]");
            }
        } else if (where.matches(".*\\.(view|version)")
                && expected.asLong() >= 1L << 40
                && actual.asLong() >> 40 > expected.asLong() >> 40) {
            // a restore continues from the clock
            assertThat(actual.asLong() >> 40)
                    .as(where)
                    .isLessThanOrEqualTo(RestoreClock.epoch(System.currentTimeMillis()));
        } else {
            assertThat(actual).as(where).isEqualTo(expected);
        }
    }

    private Path restore(String commit) throws Exception {
        Path to = directory.resolve("restored");
        String base = String.valueOf(FreePorts.clusterBase());
        GmRun run = GmRun.of(
                directory,
                Map.of(),
                "restore",
                RELEASED.resolve(commit).resolve("cluster.gmbackup").toString(),
                "--data",
                to.toString(),
                "--base-port",
                base);
        assertThat(run.status()).as("%s", run).isZero();
        return to;
    }

    private static int formatLevel(ProcessCluster cluster) throws IOException, InterruptedException {
        return cluster.apis()
                .getFirst()
                .get("/v1/nodes")
                .json()
                .get("formatLevel")
                .asInt();
    }

    private void unpack(String commit, String name) throws IOException, InterruptedException {
        Path archive = RELEASED.resolve(commit).resolve(name + ".tar.gz");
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
